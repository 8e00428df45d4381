/**
 * Rejects an answer that may be meant for another question. Whoever has read an earlier question of
 * the task, or clicks twice, must not approve a call that they have never seen.
 */
import { limits, TriadError } from "@triad/protocol";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { listDetachedQuestions } from "../../rules/state/store/detached-questions.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

interface Position {
  readonly step: number;
  readonly member: number;
  readonly n: number;
}

/**
 * For an answer without a `questionId`. With `step`, it names a position, at which a retry may have
 * asked again. Without, it may be meant for any question of the task.
 * @throws TriadError TRIAD_QUESTION_REQUIRED
 */
export function checkOnlyQuestion(
  state: StateReader,
  task: TaskRecord,
  target: Partial<Position>,
): void {
  const asked = listAskedPositions(state, task).filter(
    ({ step, member, n }) =>
      target.step === undefined ||
      (target.step === step && target.n === n && (target.member ?? member) === member),
  );
  if (asked.length <= 1) return;
  const message = `Task ${task.id} has asked ${asked.length} questions, so this answer may be meant for another one. Send the \`questionId\` of the question that you have read.`;
  throw new TriadError("TRIAD_QUESTION_REQUIRED", message);
}

/** A question that was asked twice is listed twice. Those of subagents are answered at their tasks. */
function listAskedPositions(state: StateReader, task: TaskRecord): readonly Position[] {
  const announced: Position[] = [];
  for (let at = 1; at <= task.events; at++) {
    const event = state.taskEvent(task.id, at);
    if (event?.event !== "waiting" || event.effect === undefined) continue;
    if (event.called === undefined && event.text !== limits.SLEEP)
      announced.push({ step: event.step, member: event.member, n: event.effect });
  }
  const unannounced = listDetachedQuestions(state, task).filter(
    ({ step, member, n }) =>
      !announced.some((one) => one.step === step && one.member === member && one.n === n),
  );
  return [...announced, ...unannounced];
}
