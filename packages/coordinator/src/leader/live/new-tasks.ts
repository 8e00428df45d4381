/**
 * Backpressure and load shedding for new tasks. Under overload, tasks that have begun go first,
 * because their model calls are already paid for. This is in the leader's memory, and no part of
 * the state.
 *
 * A pool is a named group of workers, and a slot is capacity for one step.
 *
 * - N1: While the leader is overloaded, few tasks begin (start-limit.ts). The others wait in the
 *   queue for slots, which costs no commands.
 * - N2: If the operator has set a limit for waiting, and the oldest new task of a tenant (`space`)
 *   has exceeded it, further tasks of that tenant are rejected. If it waits for a pool, only the
 *   tasks for that pool are.
 */
import { type CommandResult, type OpenTask, spaceOf } from "@triad/protocol";
import type { Clock } from "../../ports.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { StartLimit, type StartLimitPorts } from "./start-limit.ts";

/** For tasks that wait for the leader, and for those of a team without pools. */
const ANY_POOL = "";

export interface NewTaskPorts extends StartLimitPorts {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** The operator's limit for waiting (N2). If absent, tasks wait however long it takes. */
  readonly waitMsMax?: number | undefined;
}

/** A called task belongs to running work, and so does a message that steers or interrupts. */
function isNew({ steps, step, parent, steers, check, undoing }: TaskRecord): boolean {
  // `check` is the step of the input guardrails. It has an `agent` once it has begun.
  if (steps > 0 || (parent ?? steers ?? check?.interrupts ?? check?.agent ?? undoing) !== undefined)
    return false;
  return step?.members.every(({ start }) => start === 0) === true;
}

export class NewTasks {
  private readonly ports: NewTaskPorts;
  /** Tenant → pool → task → since when it waits, oldest first. */
  private readonly waiting = new Map<string, Map<string, Map<string, number>>>();
  private readonly startLimit: StartLimit;
  private hasHeldBack = false;

  constructor(ports: NewTaskPorts) {
    this.ports = ports;
    this.startLimit = new StartLimit(ports);
  }

  /** Call this at regular intervals. Returns true if held-back tasks should be tried again. */
  update(): boolean {
    this.startLimit.update();
    if (!this.hasHeldBack || !this.startLimit.hasRoom(0)) return false;
    this.hasHeldBack = false;
    return true;
  }

  /** Whether a task from the queue must not begin yet, because the leader is overloaded (N1). */
  holdsBack(task: TaskRecord, plannedSteps: number): boolean {
    const isHeld = isNew(task) && !this.startLimit.hasRoom(plannedSteps);
    this.hasHeldBack ||= isHeld;
    return isHeld;
  }

  /** The same for a task that has just arrived. It must not overtake those that are held back. */
  mustQueue(task: TaskRecord, plannedSteps: number): boolean {
    return (this.hasHeldBack && isNew(task)) || this.holdsBack(task, plannedSteps);
  }

  /** @param task undefined if it waits for no slot */
  changed(id: string, task: TaskRecord | undefined): void {
    if (this.ports.waitMsMax === undefined) return;
    if (task === undefined || task.scores !== undefined || !isNew(task)) this.remove(id);
    else if (this.findWait(id) === undefined)
      this.add(id, ANY_POOL, this.ports.clock.monotonicMs());
  }

  /** The task has found no slot in this pool. */
  notePool(id: string, pool: string): void {
    const wait = this.findWait(id);
    if (wait === undefined || wait.pool === pool) return;
    this.remove(id);
    this.add(id, pool, wait.sinceMs);
  }

  private findWait(id: string): { readonly pool: string; readonly sinceMs: number } | undefined {
    for (const [pool, line] of this.waiting.get(spaceOf(id)) ?? []) {
      const sinceMs = line.get(id);
      if (sinceMs !== undefined) return { pool, sinceMs };
    }
    return undefined;
  }

  private add(id: string, pool: string, sinceMs: number): void {
    const lines = this.waiting.get(spaceOf(id)) ?? new Map<string, Map<string, number>>();
    lines.set(pool, (lines.get(pool) ?? new Map<string, number>()).set(id, sinceMs));
    this.waiting.set(spaceOf(id), lines);
  }

  private remove(id: string): void {
    const lines = this.waiting.get(spaceOf(id));
    for (const [pool, line] of lines ?? [])
      if (line.delete(id) && line.size === 0) lines?.delete(pool);
    if (lines?.size === 0) this.waiting.delete(spaceOf(id));
  }

  clear(): void {
    this.waiting.clear();
  }

  /**
   * Returns a rejection if the queue is too slow (N2). A task with a later start time is not
   * rejected.
   * @param findPool the pool that would get the new task
   */
  checkWaitLimit(
    { task, startAt = 0 }: OpenTask,
    nowMs: number,
    findPool: () => string,
  ): CommandResult | undefined {
    const { clock, waitMsMax } = this.ports;
    if (waitMsMax === undefined || startAt > nowMs) return undefined;
    for (const [pool, line] of this.waiting.get(spaceOf(task)) ?? []) {
      const [sinceMs = 0] = line.values();
      const waitedMs = Math.round(clock.monotonicMs() - sinceMs);
      if (waitedMs <= waitMsMax || (pool !== ANY_POOL && pool !== findPool())) continue;
      const oldest =
        pool === ANY_POOL ? "the oldest new task" : `the oldest new task of the pool ${pool}`;
      return {
        outcome: "refused",
        code: "TRIAD_OVERLOADED",
        message: `${oldest} has waited for ${Math.round(waitedMs / 1_000)} s, and the limit is ${waitMsMax / 1_000} s (--queue-wait)`,
        details: { waitedMs, queueWaitMs: waitMsMax, ...(pool !== ANY_POOL && { pool }) },
      };
    }
    return undefined;
  }
}
