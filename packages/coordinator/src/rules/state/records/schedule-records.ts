/**
 * The record of a cron schedule, which opens a task from the template `order` at each slot. A slot
 * is one time at which it fires: "0 8 * * 1-5" has one at 08:00 on each weekday.
 */
import type { TaskError, TaskOrder } from "@triad/protocol";

export interface ScheduleRecord {
  readonly id: string;
  /** Digest of the request. Repeating the same request does not create a second schedule. */
  readonly requestDigest: string;
  readonly cron: string;
  readonly zone: string;
  /** The conversation of all the schedule's tasks. If absent, each task has its own. */
  readonly conversation?: string;
  readonly order: TaskOrder;
  readonly addedAt: number;
  /** Log time of the next slot, or null if there is none. */
  readonly nextAt: number | null;
  /** The latest slot that opened a task. */
  readonly last: { readonly at: number; readonly task: string } | null;
  /** The number of slots that opened no task, and the latest of them. */
  readonly missed: number;
  readonly lastMissed: { readonly at: number; readonly error: TaskError } | null;
}
