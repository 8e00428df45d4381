/**
 * `triad tasks resolve --all`: gives one decision to several calls whose outcome is unknown, or runs
 * several failed undos again. Only the questions that the operator has seen get the answer.
 */
import {
  answerEach,
  type OpenQuestion,
  plural,
  readAllQuestions,
  TriadError,
  type WaitingView,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { confirm } from "../../terminal/confirm.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, note } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";
import { userName } from "./change.ts";

export interface ResolveAllFlags extends ClusterFlags {
  readonly json?: boolean;
  readonly by?: string;
  readonly undos?: boolean;
  readonly agent?: string;
  readonly match?: string;
  readonly yes?: boolean;
}

type Decision = { readonly repeat: true } | { readonly failed: true };

const PAGE = 100;

/** @param task only this task and its subagents */
export async function resolveAll(
  task: string | undefined,
  decision: Decision,
  flags: ResolveAllFlags,
): Promise<number> {
  const { agent, undos = false, by = userName() } = flags;
  const client = await connectCluster(flags);
  const filter = { limit: PAGE, ...(task && { task }), ...(agent && { agent }) };
  const open = await withProgress("reading the open questions", () =>
    readAllQuestions((after) => client.questions({ ...filter, ...(after && { after }) })),
  );
  const matching = open.filter(({ waiting }) => matchesFlags(waiting, flags));
  const repeatsCalls = "repeat" in decision && !undos;
  const chosen = matching.filter(
    ({ isUndoing, waiting }) => !(repeatsCalls && (isUndoing || waiting.detached)),
  );
  const noun = undos ? "failed undo" : "call";

  for (const question of chosen) note(describeQuestion(question));
  if (chosen.length < matching.length) {
    const count = plural(matching.length - chosen.length, "call");
    note(`left out: ${count} of tasks that undo their work, or no longer wait for the answer`);
  }
  if (matching.length === 0) {
    const hint = "no call with an unknown outcome matches; for failed undos, add --undos";
    note(undos ? "no failed undo matches" : hint);
  }
  if (chosen.length > 0 && flags.yes !== true) {
    const proposal = describeDecision(decision, plural(chosen.length, noun), undos);
    if (!(await confirm(`${proposal}?`))) {
      const message = `nothing was answered; check the ${plural(chosen.length, noun)} above, and answer yes in a terminal, or add --yes`;
      throw new TriadError("TRIAD_USAGE", message);
    }
  }

  const send = ({ task: id, waiting }: OpenQuestion): Promise<unknown> => {
    const { n, step, member, questionId = "" } = waiting;
    const questionFields = { step, member, questionId, ...(by && { by }) };
    return client.resolveEffect(id, n, { ...decision, ...questionFields });
  };
  const answered = await withProgress("answering", (say) =>
    answerEach(chosen, send, (count) => say(`${count} of ${chosen.length}`)),
  );
  if (answered < chosen.length) note(`${chosen.length - answered} had been answered meanwhile`);
  if (flags.json === true) json({ answered });
  else data(`${plural(answered, noun)} answered`);
  return EXIT.done;
}

function matchesFlags(waiting: WaitingView, { undos, match = "" }: ResolveAllFlags): boolean {
  const { name, question, error = "", undo } = waiting;
  const isOfKind = undos === true ? undo === true : question === undefined;
  const text = question ?? `${name}\n${error}`;
  return isOfKind && text.toLowerCase().includes(match.toLowerCase());
}

function describeQuestion({ task, waiting }: OpenQuestion): string {
  const { n, agent, name, question, input = "", error = "none, it was interrupted" } = waiting;
  const lines = question?.split("\n") ?? [`Call: ${name} ${input}`, `Error: ${error}`];
  return [`${task}, effect ${n} of ${agent}`, ...lines].join("\n  ");
}

function describeDecision(decision: Decision, count: string, areUndos: boolean): string {
  if (areUndos) return `Run ${count} again`;
  return "failed" in decision
    ? `Mark ${count} as failed`
    : `Make ${count} again, although each may have happened`;
}
