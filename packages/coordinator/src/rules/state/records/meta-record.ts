/**
 * The state's global counters, and flags for work that is left over. Every command rewrites this
 * one record, so it can tell from here whether anything is due, without searching.
 *
 * Work that is too large for one command, such as cancelling thousands of tasks, sets a flag here.
 * The leader then proposes ticks (empty commands), each of which does a part. Log time is the
 * timestamp of the latest entry. "From level 4 on" names the feature level that added a field.
 */
import type { EndStatus } from "@triad/protocol";

export interface MetaRecord {
  /** Commands applied so far. Fences and tokens are derived from it, so it never decreases. */
  readonly seq: number;
  /** Log time in milliseconds since the epoch. Never decreases. */
  readonly at: number;
  readonly running: number;
  /**
   * How many of the `running` tasks are idle, which means that they only wait. Their inputs don't
   * count in `openBytes`. From level 3 on.
   */
  readonly resting?: number;
  readonly openBytes: number;
  readonly ended: Readonly<Record<EndStatus, number>>;
  /**
   * The log time of the oldest ended task and of the oldest idempotency key that retention will
   * remove, or null. They save a lookup in each command. `oldestTask` also marks a pending removal
   * (deletion.ts).
   */
  readonly oldestTask: number | null;
  readonly oldestKey: number | null;
  /**
   * No record in expiries.ts expires before this time. Absent if there is none. From level 3 on.
   */
  readonly nextExpiry?: number;
  /** No timer is due before this log time. Absent if there is none. From level 11 on. */
  readonly nextTimer?: number;
  /** Tasks that were opened until this log time began below level 10 (task-patches.ts). */
  readonly patchesStoredAfter?: number;
  /**
   * The log time at which the cluster came from level 10. Waits for a chat's user count from then
   * on. "pending" until log time advances, because the entry that raises the level has no time.
   */
  readonly upgradedAt?: number | "pending";
  /** A removal has begun and not ended (removal.ts). From level 4 on. */
  readonly isRemoving?: true;
  /** The end of a task was postponed to later ticks (postponed.ts). From level 4 on. */
  readonly hasPostponed?: true;
  /**
   * Some subagent tasks are marked as cancelled, and have yet to be ended (cancel-marks.ts). From
   * level 5 on, like the next field.
   */
  readonly hasCancelMarks?: true;
  /** The open tasks after this key may have steps on a lost worker (lost-steps.ts). */
  readonly lostStepsAfter?: string;
  /** Some waiting steps have yet to receive a signal (send-signal.ts). From level 5 on. */
  readonly hasPendingSignals?: true;
  /**
   * The team has changed, and the open and suspended tasks after this key are not checked yet
   * (gone-agents.ts). From level 4 on.
   */
  readonly goneAgents?: { readonly names: readonly string[]; readonly after: string };
  /** The chats after this key may be missing from the lists of all chats. From level 7 on. */
  readonly unlistedChatsAfter?: string;
  /** Until this log time, only a deletion on request removes tasks and files. From level 4 on. */
  readonly pausedUntil?: number;
  /** Nothing expires before this log time (team-wait.ts of the leader). From level 8 on. */
  readonly awaitsTeamUntil?: number;
  /**
   * A team that arrives in parts, and when its latest part came. Absent if there is none, and in
   * older records.
   */
  readonly staged?: { readonly digest: string; readonly parts: number; readonly at: number };
  /**
   * When a version of the team lost its last worker: the earliest such log time. From level 1 on;
   * absent if every version has workers.
   */
  readonly emptyVersion?: number;
  /** Open tasks that compute a score. They are not among `running`. From level 3 on. */
  readonly scorings?: number;
}

/** Whether a command has left work that only ticks will continue. */
export const waitsForTicks = (meta: MetaRecord): boolean =>
  (meta.hasPostponed ??
    meta.goneAgents ??
    meta.hasCancelMarks ??
    meta.lostStepsAfter ??
    meta.unlistedChatsAfter ??
    meta.hasPendingSignals) !== undefined;

export const INITIAL_META: MetaRecord = {
  seq: 0,
  at: 0,
  running: 0,
  openBytes: 0,
  ended: { completed: 0, failed: 0, cancelled: 0, expired: 0 },
  oldestTask: null,
  oldestKey: null,
};
