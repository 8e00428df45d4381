/**
 * Pure decisions about a worker's threads: which thread is blocked, and what happens to the steps
 * of a dead one. A step that caused its thread's death loses an attempt. Steps that died with it do
 * not.
 */

export interface HeldStep {
  readonly fence: number;
  /** False if the thread had received the step but not begun it. */
  readonly begun: boolean;
}

/**
 * `killed`: the step caused the death and loses an attempt. `lost`: it starts again. `again`:
 * it had not begun and moves to another thread.
 */
export type Verdict = { readonly fence: number; readonly outcome: "killed" | "lost" | "again" };

/** @param alone the thread was the extra one, which runs one step at a time */
export function judgeDeath(steps: readonly HeldStep[], alone: boolean): readonly Verdict[] {
  const startedSteps = steps.filter((step) => step.begun);
  // If no step had begun, none is to blame, and none loses an attempt.
  const outcomeIfStarted = alone || startedSteps.length === 1 ? "killed" : "lost";
  return steps.map((step) => ({
    fence: step.fence,
    outcome: step.begun ? outcomeIfStarted : "again",
  }));
}

/** What the supervisor knows about a thread's responsiveness. */
export interface ThreadSight {
  /** When the oldest unanswered ping was sent. Undefined if all pings were answered. */
  readonly unansweredSinceMs: number | undefined;
  /** When each begun step exceeds its time, on the same clock. */
  readonly overdueAtMs: readonly number[];
}

/**
 * A thread that answers pings is never killed, however long a step takes: its own timer ends that
 * step.
 */
export function isBlocked(
  health: ThreadSight,
  nowMs: number,
  pingGraceMs: number,
  stepGraceMs: number,
): boolean {
  if (health.unansweredSinceMs === undefined || nowMs - health.unansweredSinceMs < pingGraceMs)
    return false;
  return health.overdueAtMs.some((overdueAtMs) => nowMs >= overdueAtMs + stepGraceMs);
}

const RESTART_BACKOFF_MS = 100;
const RESTART_BACKOFF_MS_MAX = 5_000;
/** A thread that lived this long did not fail at its start. */
const RESTART_RESET_MS = 10_000;

/** The wait before the next thread of a slot, and the new number of deaths in a row. */
export function restartBackoff(
  deathsInRow: number,
  aliveMs: number,
): { readonly waitMs: number; readonly deathsInRow: number } {
  const deaths = aliveMs >= RESTART_RESET_MS ? 1 : deathsInRow + 1;
  // The first two restarts are immediate, so that a step that killed its thread does not delay the
  // steps behind it.
  if (deaths <= 2) return { waitMs: 0, deathsInRow: deaths };
  let waitMs = RESTART_BACKOFF_MS;
  for (let i = 3; i < deaths && waitMs < RESTART_BACKOFF_MS_MAX; i++) waitMs *= 2;
  return { waitMs: Math.min(waitMs, RESTART_BACKOFF_MS_MAX), deathsInRow: deaths };
}
