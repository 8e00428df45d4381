/**
 * Tells the router how busy each agent, worker and tenant (`space`) is. The state alone lags
 * behind: in a burst, every decision would see the same idle agent and choose it.
 *
 * So the load has three parts: assignments in the state, picks (assignments that this leader has
 * proposed but not yet applied), and tasks that wait for capacity. The argument `entryPicks` adds
 * the picks of the entry that is being planned.
 *
 * A queue key is a tenant with one of its users. A slot is capacity for one step.
 */

import { type Assignment, spaceOf } from "@triad/protocol";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { isSuspect } from "../../rules/state/tasks/failures/suspects.ts";
import { getQueueKey, NOBODY } from "./fair-queue.ts";
import { compareSlotCounts, countSlots, type RunningSteps } from "./fair-shares.ts";
import type { LiveIndex } from "./live-index.ts";
import { addTo, StepCounts } from "./step-counts.ts";
import type { WaitingQueue } from "./waiting-queue.ts";

export class Load {
  private readonly index: LiveIndex;
  private readonly waiting: WaitingQueue;
  /** Picks of entries in flight by task, at most one for a member of a step. */
  private readonly picked = new Map<string, readonly Assignment[]>();
  /** These two count only the picks in `picked`. `index` counts the assignments in the state. */
  private readonly counts = new StepCounts();
  private readonly bySpace = new Map<string, number>();
  /**
   * A pick for step 2 means that step 1 has ended, but the state shows it as running until the
   * entry is applied. These maps have the worker of each such step, and their number by worker.
   */
  private readonly previousWorkers = new Map<Assignment, string>();
  private readonly endedByWorker = new Map<string, number>();

  constructor(index: LiveIndex, waiting: WaitingQueue) {
    this.index = index;
    this.waiting = waiting;
  }

  add(picks: readonly Assignment[]): void {
    for (const pick of picks) {
      this.remove(
        this.listPicks(pick.task).filter(
          ({ step, member }) => step === pick.step && member === pick.member,
        ),
      );
      this.picked.set(pick.task, [...this.listPicks(pick.task), pick]);
      this.counts.add(pick.agent, pick.worker, 1);
      addTo(this.bySpace, spaceOf(pick.task), 1);
      const previousWorker = this.findPreviousWorker(pick);
      if (previousWorker === undefined) continue;
      this.previousWorkers.set(pick, previousWorker);
      addTo(this.endedByWorker, previousWorker, 1);
    }
  }

  private findPreviousWorker(pick: Assignment): string | undefined {
    const step = this.index.workingTasks().get(pick.task)?.step;
    const member = step != null && step.n < pick.step ? step.members[pick.member] : undefined;
    return member?.state === "assigned" ? member.worker : undefined;
  }

  /** Call this when the picks' entry was applied or can no longer be. */
  remove(picks: readonly Assignment[]): void {
    for (const pick of picks) {
      const taskPicks = this.listPicks(pick.task);
      if (!taskPicks.includes(pick)) continue;
      this.counts.add(pick.agent, pick.worker, -1);
      addTo(this.bySpace, spaceOf(pick.task), -1);
      const previousWorker = this.previousWorkers.get(pick);
      if (previousWorker !== undefined) addTo(this.endedByWorker, previousWorker, -1);
      this.previousWorkers.delete(pick);
      if (taskPicks.length === 1) this.picked.delete(pick.task);
      else this.picked.set(pick.task, taskPicks.toSpliced(taskPicks.indexOf(pick), 1));
    }
  }

  private listPicks(task: string): readonly Assignment[] {
    return this.picked.get(task) ?? [];
  }

  clear(): void {
    for (const part of [
      this.picked,
      this.counts,
      this.bySpace,
      this.previousWorkers,
      this.endedByWorker,
    ])
      part.clear();
  }

  isPicked(task: string, step: number, member: number): boolean {
    return this.listPicks(task).some((pick) => pick.step === step && pick.member === member);
  }

  /** The steps of all agents. One that has ended does not count beside its successor. */
  countSteps(): number {
    return this.index.countSteps() + this.counts.total - this.previousWorkers.size;
  }

  countAgentSteps(agent: string, entryPicks: readonly Assignment[]): number {
    return (
      this.index.countAgentSteps(agent) +
      this.counts.ofAgent(agent) +
      countPicks(entryPicks, (pick) => pick.agent === agent)
    );
  }

  /** The number of waiting tasks that compete with this one for the agent. */
  countWaitingAhead(task: TaskRecord | undefined, agent: string, hasFreeSlot: boolean): number {
    return this.waiting.countAhead(
      task?.id ?? "",
      agent,
      hasFreeSlot,
      task === undefined ? NOBODY : getQueueKey(task),
    );
  }

  /** Whether the worker has a step that may kill it (suspects.ts). */
  hasSuspect(tx: StateReader, worker: string, entryPicks: readonly Assignment[]): boolean {
    const picks = [...this.picked.values(), entryPicks]
      .flat()
      .filter((pick) => pick.worker === worker);
    return [...this.index.getAssignedSteps(worker).values(), ...picks].some(({ task, member }) =>
      isSuspect(tx.task(task)?.step?.members[member] ?? {}),
    );
  }

  /** How many more steps the tenant may run. */
  countFreeSlots(tx: StateReader, space: string, entryPicks: readonly Assignment[]): number {
    const stepsMax = space === "" ? undefined : tx.space(space)?.limits.steps;
    if (stepsMax === undefined) return Number.POSITIVE_INFINITY;
    return (
      stepsMax -
      this.index.countSpaceSteps(space) -
      (this.bySpace.get(space) ?? 0) -
      countPicks(entryPicks, ({ task }) => spaceOf(task) === space)
    );
  }

  running(tx: StateReader, entryPicks: readonly Assignment[]): RunningSteps {
    return {
      steps: this.index.byQueueKey,
      isFull: (space) => this.countFreeSlots(tx, space, entryPicks) <= 0,
    };
  }

  /**
   * Whether a new step must queue behind the tasks that already wait for the agent.
   * @param holdsSlot its task continues with the same agent. It then yields only to a queue key that
   *   runs at least two steps fewer
   */
  mustQueue(tx: StateReader, task: TaskRecord, agent: string, holdsSlot: boolean): boolean {
    const next = this.waiting.findNextQueueKey(agent, this.running(tx, []));
    if (next === undefined || !holdsSlot) return next !== undefined;
    return (
      compareSlotCounts(
        getQueueKey(task),
        next,
        countSlots(agent, { steps: this.index.byQueueKey, isFull: () => false }),
      ) > 1
    );
  }

  countAgentStepsOnWorker(
    agent: string,
    worker: string,
    entryPicks: readonly Assignment[],
  ): number {
    const isOnWorker = (pick: Assignment): boolean =>
      pick.agent === agent && pick.worker === worker;
    return (
      this.index.countAgentStepsOnWorker(agent, worker) +
      this.counts.ofBoth(agent, worker) +
      countPicks(entryPicks, isOnWorker)
    );
  }

  /**
   * A task counts once. If its ended step counted too, a worker that reports many ends at once
   * would look twice as busy, and lose its conversations.
   */
  countWorkerSteps(worker: string, entryPicks: readonly Assignment[]): number {
    const running =
      this.index.getAssignedSteps(worker).size - (this.endedByWorker.get(worker) ?? 0);
    return (
      running +
      this.counts.ofWorker(worker) +
      countPicks(entryPicks, (pick) => pick.worker === worker)
    );
  }
}

function countPicks(picks: readonly Assignment[], matches: (pick: Assignment) => boolean): number {
  let count = 0;
  for (const pick of picks) if (matches(pick)) count++;
  return count;
}
