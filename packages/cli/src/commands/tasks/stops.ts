/**
 * `triad stops`: shows and answers the tasks that have stopped because their changed code no longer
 * fits their recorded calls. Tasks that stopped for the same reason form one group.
 */

import type { TriadClient } from "@triad/client";
import type { DiffLine } from "@triad/protocol/internal";
import {
  answerEach,
  describeRedo,
  describeStopQuestion,
  diffStop,
  NO_RECORDED_DIFFERENCE,
  type OpenQuestion,
  plural,
  readAllQuestions,
  TriadError,
  type WaitingView,
} from "@triad/protocol/words";
import { diffArrays } from "diff";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { listStopAnswers } from "../../tasks/standstill.ts";
import { confirmInTerminal } from "../../terminal/confirm.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { clip, data, json, note, styled } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";

interface StopFlags extends ClusterFlags {
  readonly json?: boolean;
  readonly yes?: boolean;
}

const PAGE = 100;
/** Before a "redo", the calls of this many tasks of each group are shown. */
const REDOS_SHOWN = 10;
const CALL_COLUMNS = 300;

function readStops(client: TriadClient, stop: string): Promise<readonly OpenQuestion[]> {
  return readAllQuestions((after) =>
    client.questions({ stop, limit: PAGE, ...(after && { after }) }),
  );
}

export async function runStopsList(flags: StopFlags): Promise<number> {
  const client = await connectCluster(flags);
  const stops = await readStops(client, "all");
  const groups = [...Map.groupBy(stops, ({ waiting }) => waiting.stop ?? "")].map(
    ([group, equal]) => {
      const { agent, question = "", choices = [] } = equal[0]!.waiting;
      return { group, agent, question, choices, tasks: equal.map(({ task }) => task) };
    },
  );
  if (flags.json === true) {
    json({ groups });
    return EXIT.done;
  }

  if (groups.length === 0) note("no task has stopped");
  for (const { group, agent, question, tasks } of groups) {
    data(
      `${styled("bold", group)}  ${plural(tasks.length, "task")} of ${agent}, such as ${tasks[0]}`,
    );
    const { reason, advice } = describeStopQuestion(question);
    const change = await readChange(client, tasks[0] ?? "", group);
    const lines = [
      ...reason.split(/\n+/),
      ...(change === undefined ? [] : ["", ...formatDiff(diffStop(change, diffArrays)), ""]),
      ...listStopAnswers(advice),
    ];
    for (const line of lines) data(`  ${line}`.trimEnd());
    data(`  → triad stops answer ${group} ANSWER\n`);
  }
  return EXIT.done;
}

/**
 * Reads what has changed at a stop from its task, because the list of questions leaves that out.
 * Undefined if no change is recorded, or the stop was answered in the meantime.
 */
async function readChange(
  client: TriadClient,
  task: string,
  group: string,
): Promise<WaitingView["change"]> {
  const { waitingFor } = await client.task(task);
  return waitingFor?.find(({ stop }) => stop === group)?.change;
}

const SIGNS = { same: " ", removed: "-", added: "+" } as const;
const COLOURS = { same: "dim", removed: "red", added: "green" } as const;

function formatDiff(lines: readonly DiffLine[]): readonly string[] {
  if (lines.length === 0) return [NO_RECORDED_DIFFERENCE];
  const formatted = lines.map(({ kind, field, parts }) => {
    const texts = parts.map(({ text, isChanged }) => (isChanged ? styled("bold", text) : text));
    return styled(COLOURS[kind], `${SIGNS[kind]} ${field && `${field}: `}${texts.join("")}`);
  });
  return [`${styled("red", "- recorded")}  ${styled("green", "+ now")}`, ...formatted];
}

/** "redo" makes new calls although the recorded ones have happened, so it may pay twice. */
async function confirmRedo(stops: readonly OpenQuestion[], { yes }: StopFlags): Promise<void> {
  for (const [group, equal] of Map.groupBy(stops, ({ waiting }) => waiting.stop ?? "")) {
    const { agent, question = "" } = equal[0]!.waiting;
    note(`${group}  ${plural(equal.length, "task")} of ${agent}`);
    for (const line of describeStopQuestion(question).reason.split(/\n+/)) note(`  ${line}`);
    for (const { task, waiting } of equal.slice(0, REDOS_SHOWN)) {
      note(`  ${task}`);
      for (const [label, call] of describeRedo(waiting.question ?? ""))
        note(`    ${label}: ${clip(call, CALL_COLUMNS)}`);
    }
    if (equal.length > REDOS_SHOWN)
      note(`  and ${plural(equal.length - REDOS_SHOWN, "more task")}`);
  }

  const count = plural(stops.length, "task");
  const question = `Run the new code of ${count} although the recorded calls have happened, and are not undone?`;
  if (yes !== true && !(await confirmInTerminal(question)))
    throw new TriadError("TRIAD_USAGE", "nothing was answered");
}

export async function runStopsAnswer(
  group: string,
  answer: string,
  flags: StopFlags,
): Promise<number> {
  const client = await connectCluster(flags);
  const stops = await readStops(client, group);
  if (stops.length === 0 && group !== "all") {
    throw new TriadError(
      "TRIAD_EFFECT_NOT_WAITING",
      `no stop has the group ${group}; \`triad stops\` shows the groups`,
    );
  }
  const unfit = stops.find(({ waiting }) => !waiting.choices?.includes(answer));
  if (unfit !== undefined) {
    throw new TriadError(
      "TRIAD_USAGE",
      `the stops of group ${unfit.waiting.stop} don't offer "${answer}"; nothing was answered`,
    );
  }

  if (answer === "redo" && stops.length > 0) await confirmRedo(stops, flags);

  const send = ({
    task,
    waiting: { n, step, member, questionId = "" },
  }: OpenQuestion): Promise<unknown> =>
    client.resolveEffect(task, n, { answer, step, member, questionId });
  const answered = await withProgress("answering", (say) =>
    answerEach(stops, send, (count) => say(`${count} of ${stops.length}`)),
  );

  if (flags.json === true) json({ answered });
  else data(`${plural(answered, "stop")} got the answer "${answer}"`);
  return EXIT.done;
}
