/** Adds the questions of background tasks (background-questions.ts) to the end of a chat's answer. */
import { type AnyPart, approvedCall, changedArguments } from "@triad/protocol";
import { shownValue } from "../../api/views/shown-value.ts";
import { NO_USAGE } from "../../rules/state/store/usage.ts";
import type { PartPorts } from "../parts/task-parts.ts";
import type { UiPart } from "../parts/ui-parts.ts";
import {
  type BackgroundQuestion,
  createBackgroundId,
  loadBackgroundQuestions,
  PASSED_ON,
} from "./background-questions.ts";

interface Reader {
  readonly task: string;
  /** A chat UI gets an approval with its call, and any other reader as a text. */
  readonly isChatUi: boolean;
  /** The ids of the questions whose answers the user has typed. A text confirms each of them. */
  readonly typed: readonly (string | undefined)[];
  /** When the chat's next answer ended. That one shows the questions that were still open then. */
  readonly until?: number | undefined;
}

interface TimedParts {
  readonly at: number;
  readonly parts: readonly UiPart[];
}

export async function* withBackgroundQuestions(
  ports: PartPorts,
  parts: AsyncIterable<AnyPart>,
  reader: Reader,
): AsyncGenerator<AnyPart, void> {
  const { typed, until } = reader;
  for await (const part of parts) {
    const task = part.type === "end" ? ports.state.task(reader.task) : undefined;
    if (part.type !== "end" || task === undefined) {
      yield part;
      continue;
    }
    const added = (await loadBackgroundQuestions(ports, task))
      .filter(({ question, effect }) => question.isOpen || effect.outcome !== null)
      .filter(
        ({ question, closedAt }) =>
          until === undefined || closedAt < until || typed.includes(question.id),
      )
      .flatMap((one) => toParts(one, task.steps, reader))
      .sort((a, b) => a.at - b.at)
      .flatMap((timed) => timed.parts);
    yield* added;
    yield added.some(({ type }) => type === "text") ? { ...part, output: PASSED_ON } : part;
  }
}

function toParts(
  { question: { isOpen: _, ...question }, effect, closedAt }: BackgroundQuestion,
  step: number,
  { isChatUi, typed }: Reader,
): readonly TimedParts[] {
  const { id } = question;
  const { outcome, startedAt = 0 } = effect;
  const approved = isChatUi ? approvedCall(effect) : undefined;
  const call = createBackgroundId(id);
  const asked = { type: "question", step, ...question, sharedId: id } as const;
  const asking: UiPart[] = [];
  if (approved === undefined) asking.push(asked);
  else {
    const text = effect.answer?.tool?.arguments ?? approved.arguments ?? "null";
    const fields = { tool: approved.name, input: shownValue(text) ?? text, sharedId: call };
    asking.push({ type: "call", step, id: call, ...fields, needsApproval: true });
    asking.push({ ...asked, call });
  }
  if (outcome === null) return [{ at: startedAt, parts: asking }];

  const answer = outcome.kind === "returned" ? shownValue(outcome.value) : undefined;
  const closing: UiPart[] = [
    { type: "answer", step, id, ...(answer !== undefined && { answer }), usage: NO_USAGE },
  ];
  // The call runs in the background, and its output stays private to its agent.
  const isAllowed = answer === "yes" || changedArguments(answer) !== undefined;
  const end = isAllowed ? { output: PASSED_ON } : { refused: true as const };
  if (approved !== undefined) closing.push({ type: "result", step, id: call, ...end });
  if (typed.includes(id)) closing.push({ type: "text", step, text: PASSED_ON });
  return [
    { at: startedAt, parts: asking },
    { at: closedAt, parts: closing },
  ];
}
