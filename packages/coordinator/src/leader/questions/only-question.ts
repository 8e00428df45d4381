/**
 * Rejects an answer that may be meant for another question. Whoever has read an earlier question of
 * the task, or clicks twice, must not approve a call that they have never seen.
 */
import { limits, TriadError } from "@triad/protocol";
import { formatQuestionId } from "../../rules/state/records/question-id.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { listDetachedQuestions } from "../../rules/state/store/detached-questions.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

interface Position {
  readonly step: number;
  readonly member: number;
  readonly n: number;
}

/**
 * For an answer without a `questionId`. Later steps and retries use the same numbers again, so what
 * it names must fit only one of all questions that the task has ever asked.
 * @param named empty if the sender has not even named the number
 * @throws TriadError TRIAD_QUESTION_REQUIRED
 */
export function checkOnlyQuestion(
  state: StateReader,
  task: TaskRecord,
  named: Partial<Position>,
): void {
  const asked = listAskedPositions(state, task).filter(
    ({ step, member, n }) =>
      (named.n ?? n) === n && (named.step ?? step) === step && (named.member ?? member) === member,
  );
  if (asked.length <= 1) return;
  const message = `This answer fits ${asked.length} questions that task ${task.id} has asked. Send the \`questionId\` that \`waitingFor\` had for the question that you have read.`;
  throw new TriadError("TRIAD_QUESTION_REQUIRED", message);
}

/**
 * For an answer that has a `questionId`, but no number. Questions that a step asks at the same
 * moment share their id.
 * @param found the open question with this id
 * @throws TriadError TRIAD_QUESTION_REQUIRED
 */
export function checkUnsharedId(
  state: StateReader,
  task: TaskRecord,
  found: Omit<Position, "member">,
  questionId: string,
): void {
  const isShared = listAskedPositions(state, task).some(({ step, member, n }) => {
    if (step !== found.step || n === found.n) return false;
    const effect = state.effect(task.id, step, member, n);
    return effect !== undefined && formatQuestionId(effect) === questionId;
  });
  if (!isShared) return;
  const message = `Task ${task.id} has asked several questions at once, which share this \`questionId\`. Also send the number \`n\` of the question that you have read.`;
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
