/**
 * The arithmetic of fairness at a busy agent. A place is its capacity for one step. A party is the
 * owner of a task: a space (tenant) and a user. The party with the fewest places gets the next one,
 * so spaces take turns, and so do the users within a space.
 */

import type { QueueKey, SlotCounts } from "./fair-queue.ts";
import { QueueKeyCounts } from "./queue-key-counts.ts";

/** The steps that run. */
export interface RunningSteps {
  readonly steps: QueueKeyCounts;
  /** Whether the space runs as many as it may. */
  isFull(space: string): boolean;
}

export const NOTHING_RUNS: RunningSteps = { steps: new QueueKeyCounts(), isFull: () => false };

/**
 * The places that each party occupies at the agent. `more` are steps that are not in `steps` yet.
 */
export function countSlots(
  agent: string,
  { steps, isFull }: RunningSteps,
  more: QueueKeyCounts = NOTHING_RUNS.steps,
): SlotCounts {
  return {
    ofSpace: (space) =>
      isFull(space)
        ? Number.POSITIVE_INFINITY
        : steps.of(agent).of(space).count + more.of(agent).of(space).count,
    ofUser: ({ space, user }) =>
      steps.of(agent).of(space).of(user).count + more.of(agent).of(space).of(user).count,
  };
}

/**
 * How many places `a` has more than `b`. Users are compared within a space, and spaces otherwise.
 */
export function compareSlotCounts(a: QueueKey, b: QueueKey, places: SlotCounts): number {
  return a.space === b.space
    ? places.ofUser(a) - places.ofUser(b)
    : places.ofSpace(a.space) - places.ofSpace(b.space);
}

/**
 * Estimates how many waiting tasks are served before a new one of `name`, a user or a space. If Ann
 * has 2 tasks ahead of it and Bob has 100, Bob gets 3 turns first, so the result is 5.
 * @param waiting the waiting tasks of all who take turns with `name`, and its own
 */
export function estimateTasksAhead(
  waiting: QueueKeyCounts,
  name: string,
  ownAhead: number,
): number {
  const othersTasks = waiting.count - waiting.of(name).count;
  const othersTurns = waiting.countOthers(name) * (ownAhead + 1);
  return ownAhead + Math.min(othersTasks, othersTurns);
}
