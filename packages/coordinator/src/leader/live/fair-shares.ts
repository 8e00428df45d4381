/**
 * The arithmetic of fairness at a busy agent. A slot is the agent's capacity for one step. A queue
 * key is the owner of a task: a tenant (`space`) and a user. The queue key with the fewest slots
 * gets the next one, so tenants take turns, and so do the users within a tenant.
 */

import type { QueueKey, SlotCounts } from "./fair-queue.ts";
import { QueueKeyCounts } from "./queue-key-counts.ts";

/** The steps that run. */
export interface RunningSteps {
  readonly steps: QueueKeyCounts;
  /** Whether the tenant runs as many steps as it may. */
  isFull(space: string): boolean;
}

export const NOTHING_RUNS: RunningSteps = { steps: new QueueKeyCounts(), isFull: () => false };

/**
 * The slots that each queue key occupies at the agent. `more` are steps that are not in `steps`
 * yet.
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
 * How many slots `a` has more than `b`. Users are compared within a tenant, and tenants otherwise.
 */
export function compareSlotCounts(a: QueueKey, b: QueueKey, slots: SlotCounts): number {
  return a.space === b.space
    ? slots.ofUser(a) - slots.ofUser(b)
    : slots.ofSpace(a.space) - slots.ofSpace(b.space);
}

/**
 * Estimates how many waiting tasks are served before a new one of `name`, a user or a tenant. If
 * Ann has 2 tasks ahead of it and Bob has 100, Bob gets 3 turns first, so the result is 5.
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
