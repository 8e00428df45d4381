/**
 * In a team with input guardrails, a task begins with an extra step that runs them: its check. The
 * user's message enters the conversation only after it has passed. These functions tell other rules
 * and views how far a task has come. message-check.ts applies the verdict.
 */
import { CHECK_STEP } from "@triad/protocol";
import type { TaskRecord } from "../records/records.ts";
import type { StateReader } from "./state-reader.ts";

/** Whether the team has input guardrails. While no worker is up, the newest worker decides. */
export function hasInputGuardrails(tx: StateReader): boolean {
  const workers = tx.workers();
  if (!workers.some((worker) => worker.checksMessages === true)) return false;
  const up = workers.filter(({ state }) => state === "up");
  const reportingWorkers =
    up.length > 0 ? up : workers.toSorted((a, b) => b.token - a.token).slice(0, 1);
  return reportingWorkers.some((worker) => worker.checksMessages === true);
}

/** Whether the open step runs the guardrails, or undoes their calls. */
export const isInGuardrailStep = ({ step }: TaskRecord): boolean => step?.n === CHECK_STEP;

/** Whether the message needs a check by the guardrails, and has not passed it. */
export const isUnchecked = ({ check }: TaskRecord): boolean => check?.state === "open";

/** Whether the message has a check, and is not in the conversation. */
export const isHeldByGuardrail = ({ check }: TaskRecord): boolean =>
  check !== undefined && check.state !== "entered";

/** Whether the task has ended before any agent saw its message. */
export const endedBeforeAnyAgent = (task: TaskRecord): boolean =>
  task.refusal === "input" || (task.phase === "ended" && isHeldByGuardrail(task));

/**
 * The journals that belong to a step. Views show the calls of the check with those of the first
 * step.
 */
export const listJournalSteps = ({ check }: TaskRecord, step: number): readonly number[] =>
  step === 1 && check !== undefined ? [CHECK_STEP, step] : [step];
