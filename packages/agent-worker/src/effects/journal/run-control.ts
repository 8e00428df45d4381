/**
 * What the step runner does with a run of a step that does not simply return: it has thrown, it only
 * undoes its work, it moves to another worker, or it stays in memory while it waits.
 */

import type { Dispatch } from "@triad/protocol";
import { isNonRetryable } from "../../authoring/non-retryable-error.ts";
import type { EffectCall, Invoke } from "../call.ts";
import { toStepFailure } from "../errors/step-failure.ts";
import type { FailedAttempt } from "../retry/attempt-end.ts";
import type { StepRunState } from "./step-run.ts";

/**
 * A step with this many effects stays in memory while it waits. A loop would otherwise replay them
 * all each time. The approval of an actor's message comes before any, so its handler always gets the
 * current state.
 */
const LONG_STEP_EFFECTS = 64;

/** The step's code has thrown. Waits for pending calls and starts no new ones. */
export async function closeAfterThrow(stepRun: StepRunState, thrown: unknown): Promise<void> {
  const { phase, attemptEnd, replay } = stepRun;
  if (phase.gate !== undefined) await phase.gate;
  if (replay?.loading !== undefined) await replay.loading;
  // If the code only passes on a call's failure, that is no sign of changed code, and another
  // attempt may succeed.
  if (!attemptEnd.hasJustFailed || isNonRetryable(thrown))
    replay?.checkThrow(toStepFailure(thrown).error);
  replay?.check();
  if (stepRun.hasMismatch) return stepRun.exitOnMismatch();

  stepRun.recordDecisions();
  // The next attempt calls again what had failed, even if this one never got the failure.
  for (const n of attemptEnd.undeliveredFailures) attemptEnd.noteLateFailure(n);
  phase.end("threw");
  await stepRun.endCalls();
}

/** Ends an attempt that has failed, and says what that means for the next one. */
export function endAttempt(stepRun: StepRunState, thrown: unknown): FailedAttempt {
  const { attemptEnd, ports } = stepRun;
  const attempt = attemptEnd.describe(thrown);
  for (const warning of attempt.warnings) ports.warn(warning);
  stepRun.heldFailures?.record(attempt.again);
  return attempt;
}

/**
 * Call this when a chat agent's function, or the tool of an inner journal, has ended.
 * @throws if its code has changed, and no longer matches its recorded writes
 */
export async function assertComplete({ replay, phase }: StepRunState): Promise<void> {
  if (replay?.chatGuard === undefined) return;
  await replay.loading;
  if (!phase.isAborted && !phase.isOver) replay.chatGuard.assertComplete();
}

/**
 * Holds the step's further calls (hand-over.ts). Resolves when the step can run again on another
 * worker, because the log has all outcomes. Stays pending if the step ends here.
 */
export async function handOverRun(stepRun: StepRunState): Promise<void> {
  const listRuns = (): StepRunState[] => [stepRun, ...stepRun.innerRuns];
  await new Promise<void>((leave) =>
    stepRun.handOver.begin({
      hasPendingResults: () => listRuns().some(({ queue }) => queue.isDelivering),
      leave,
    }),
  );
  for (const run of listRuns()) run.haltCode();
  await stepRun.log.allRecorded;
}

/**
 * The step's code gets no more results or errors, as if its process had crashed. Only the calls
 * inside a tool are rejected, so that the tool can release what it holds.
 */
export function freezeRun(stepRun: StepRunState): void {
  stepRun.isFrozen = true;
  stepRun.phase.end("suspended");
  if (stepRun.parent !== undefined) stepRun.openCalls.release();
  for (const inner of stepRun.innerRuns) freezeRun(inner);
}

/**
 * Undoes what the step did, in a run that does nothing else.
 * @param code the promise of the replayed code
 * @param run makes a call that belongs to the undo, and not to the step's code
 */
export async function undoRun(
  { undoing, activity }: StepRunState,
  code: unknown,
  run: (call: EffectCall, invoke: Invoke) => Promise<unknown>,
  timeoutMs: number,
): Promise<void> {
  await undoing?.awaitReplay(code, timeoutMs);
  await activity.untilIdle("question");
  await undoing?.undoAll(run, timeoutMs);
}

/**
 * Whether to keep the suspended code in memory. That pays only if it would be replayed many times:
 * it waits for several subagents, or has made many calls.
 * @param otherEffects the number of its calls, not counting subagents
 */
export function canBeKept(stepRun: StepRunState, otherEffects: number): boolean {
  const { undoing, replay, waits, agentCalls, isIdleSinceSuspension, log } = stepRun;
  const hasReplayedAll = undoing !== undefined || !replay?.matcher.left.length;
  const hasManySubagents = waits.hasCalls && agentCalls.size > 1;
  const hasManyEffects = waits.canResume && otherEffects + agentCalls.size >= LONG_STEP_EFFECTS;
  return (
    isIdleSinceSuspension && (hasManySubagents || hasManyEffects) && hasReplayedAll && !log.broken
  );
}

/** Whether the suspended step has done all that it can with the results of its records. */
export function hasCaughtUp({
  ports,
  undoing,
  replay,
  isIdleSinceSuspension,
}: StepRunState): boolean {
  const mayStop = ports.stops !== undefined && ports.stops !== "fails";
  return mayStop && isIdleSinceSuspension && !undoing && replay?.progress.findAhead() === undefined;
}

/** Delivers new results to suspended code that is still in memory. Returns false if it must be replayed. */
export function resumeRun(stepRun: StepRunState, next: Dispatch): boolean {
  const { phase, waits, isIdleSinceSuspension } = stepRun;
  if (!isIdleSinceSuspension || phase.is !== "suspended" || !waits.canDeliver(next)) return false;
  stepRun.noteActivity();
  stepRun.patches = next.patches;
  phase.resume();
  stepRun.delivered.resume(next.start);
  waits.deliver(next.effects ?? []);
  return true;
}
