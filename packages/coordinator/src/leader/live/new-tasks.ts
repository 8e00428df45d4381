/**
 * Decides whether the leader takes on more work. Tasks that have begun go first, because their
 * calls are paid for. This is the leader's memory, and no part of the state.
 *
 * - N1: While commands of running work wait for too long, no task begins. New ones wait in the
 *   queue for places, which costs no commands.
 * - N2: If the operator has set a limit for waiting, and a space's oldest new task has exceeded it,
 *   further tasks of that space are refused.
 */
import { type CommandResult, type OpenTask, spaceOf } from "@triad/protocol";
import type { Clock } from "../../ports.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";

/** N1 */
const BEHIND_MS = 250;

export interface NewTaskPorts {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** How long commands of running work have lately waited. */
  readonly queueMs: () => number;
  /** N2. Absent: tasks wait however long it takes. */
  readonly waitMsMax?: number | undefined;
}

/** A called task belongs to running work, and so does a message that steers or interrupts. */
function isNew({ steps, step, parent, steers, check, undoing }: TaskRecord): boolean {
  if (steps > 0 || (parent ?? steers ?? check?.interrupts ?? check?.agent ?? undoing) !== undefined)
    return false;
  return step?.members.every(({ start }) => start === 0) === true;
}

export class NewTasks {
  private readonly ports: NewTaskPorts;
  /** Space → task → since when it waits, oldest first. */
  private readonly waiting = new Map<string, Map<string, number>>();
  private hasHeldBack = false;

  constructor(ports: NewTaskPorts) {
    this.ports = ports;
  }

  /** True once after the last time that a task was held back, as soon as it may begin. */
  hasCaughtUp(): boolean {
    if (!this.hasHeldBack || this.ports.queueMs() > BEHIND_MS) return false;
    this.hasHeldBack = false;
    return true;
  }

  /** Follows N1. */
  holdsBack(task: TaskRecord): boolean {
    const isHeld = isNew(task) && this.ports.queueMs() > BEHIND_MS;
    this.hasHeldBack ||= isHeld;
    return isHeld;
  }

  /** @param task undefined if it waits for no place */
  changed(id: string, task: TaskRecord | undefined): void {
    if (this.ports.waitMsMax === undefined) return;
    const space = spaceOf(id);
    const own = this.waiting.get(space) ?? new Map<string, number>();
    if (task === undefined || task.scores !== undefined || !isNew(task)) own.delete(id);
    else if (!own.has(id)) own.set(id, this.ports.clock.monotonicMs());
    if (own.size === 0) this.waiting.delete(space);
    else this.waiting.set(space, own);
  }

  clear(): void {
    this.waiting.clear();
  }

  /** Follows N2. A task for a later time does not wait now. */
  refusal({ task, startAt = 0 }: OpenTask, nowMs: number): CommandResult | undefined {
    const { clock, waitMsMax } = this.ports;
    const [sinceMs] = this.waiting.get(spaceOf(task))?.values() ?? [];
    if (waitMsMax === undefined || sinceMs === undefined || startAt > nowMs) return undefined;
    const waitedMs = Math.round(clock.monotonicMs() - sinceMs);
    if (waitedMs <= waitMsMax) return undefined;
    const message = `the oldest new task has waited for ${Math.round(waitedMs / 1_000)} s, and the limit is ${waitMsMax / 1_000} s (--queue-wait)`;
    return {
      outcome: "refused",
      code: "TRIAD_OVERLOADED",
      message,
      details: { waitedMs, queueWaitMs: waitMsMax },
    };
  }
}
