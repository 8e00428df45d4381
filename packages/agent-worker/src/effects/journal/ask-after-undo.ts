/**
 * In the retry of an undone task, a write that came after an undone call may have lost its work
 * with that undo. But it may also be a payment that must not be made twice. Only a person knows.
 */
import { ASK_AGAIN, type QuestionCall } from "../call.ts";
import { orderedCall } from "../order/call-order.ts";
import { never } from "../order/phase.ts";
import type { StepJournal } from "./ports.ts";

/** One answer holds for all calls of a name, so that a loop over many rows asks once. */
const answers = new WeakMap<object, Map<string, Promise<unknown>>>();

/** Returns whether the call is to be repeated. @param undoneAt identifies the undo */
export async function askAfterUndo(
  journal: Pick<StepJournal, "run">,
  name: string,
  undoneAt: number,
): Promise<boolean> {
  const id = `${name} after the undo at ${undoneAt}`;
  const call: QuestionCall = {
    kind: "question",
    name: ASK_AGAIN,
    id,
    input: id,
    onDoubt: "ask",
    question: `The step called "${name}" after a call that has since been undone. "${name}" has no undo, but its work may have been lost too. Answer "repeat" to make these calls of "${name}" again with new idempotency keys, or "keep" to continue with their recorded results.`,
    answer: { choices: ["keep", "repeat"], answeredBy: "staff" },
  };
  // A call that waits for a person must not hold up the other calls of its round.
  orderedCall.getStore()?.stopBlocking();
  const answersById = answers.get(journal) ?? new Map();
  answers.set(journal, answersById);
  if (!answersById.has(id)) answersById.set(id, journal.run(call, never));
  return (await answersById.get(id)) === "repeat";
}
