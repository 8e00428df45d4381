/** Options, results and limits of the Raft driver. */

import type { Clock } from "../../ports.ts";
import type { ConfState, RaftStorage, Role } from "../../raft/types.ts";
import type { DroppedFrames } from "./inbox.ts";
import type { DurableLog, RaftBus, RaftDriverCallbacks, SnapshotCarrier } from "./ports.ts";

export interface RaftDriverLimits {
  /**
   * Entry bytes in one append. Leaves room in a frame of 256 KiB for a second message and for the
   * headers of small entries.
   */
  readonly messageBytesMax: number;
  /**
   * Entry bytes handed to `onCommitted` in one call, unless a single entry is larger. A pass can
   * end only between two calls.
   */
  readonly committedBytesMax: number;
  /**
   * Bytes that a leader has appended but not applied. Above this, proposals are refused as busy.
   */
  readonly uncommittedBytesMax: number;
  /** In flight to one follower. A slow follower must not fill the socket buffers on both sides. */
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
}

export const LIMITS_DEFAULT: RaftDriverLimits = {
  messageBytesMax: 128 * 1024,
  committedBytesMax: 8 * 1024,
  uncommittedBytesMax: 32 * 1024 * 1024,
  inflightMessagesMax: 256,
  inflightBytesMax: 4 * 1024 * 1024,
};

export interface RaftDriverOptions {
  readonly id: number;
  /** Every coordinator of the cluster. May include `id`. */
  readonly peers: readonly number[];
  /**
   * Whose frames are accepted; default: those of `peers`. Called for each frame, because members
   * come and go.
   */
  readonly isPeer?: (id: number) => boolean;
  /** The members as of `applied`; default: those in the log. */
  readonly confState?: ConfState;
  readonly cluster: string;
  readonly log: DurableLog;
  readonly bus: RaftBus;
  readonly clock: Clock;
  /** Uniform in [0, 1). */
  readonly rng: () => number;
  readonly tickMs?: number;
  /**
   * An election starts after a random number of ticks without a word of the leader, between this
   * and twice this. See leader-watch.ts for when it starts sooner.
   */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly callbacks: RaftDriverCallbacks;
  /** The index that the state machine has applied. Entries above it are handed out. */
  readonly applied: number;
  readonly limits?: Partial<RaftDriverLimits>;
  /** Without this, the log must never be cut. */
  readonly snapshots?: SnapshotCarrier;
}

export type ProposeOutcome =
  | { readonly ok: true; readonly index: number; readonly term: number }
  | { readonly ok: false; readonly reason: "notLeader" | "busy"; readonly leader: number };

export interface RaftDriverStatus {
  readonly id: number;
  /** 0 if unknown. */
  readonly leader: number;
  readonly role: Role;
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly waitingReads: number;
  readonly droppedFrames: DroppedFrames;
}

/** Wraps the log so that the Raft core starts with these members. */
export function withConfState(log: RaftStorage, confState: ConfState): RaftStorage {
  return {
    initialState: () => ({ hardState: log.initialState().hardState, confState }),
    entries: (low, high, maxBytes) => log.entries(low, high, maxBytes),
    term: (index) => log.term(index),
    firstIndex: () => log.firstIndex(),
    lastIndex: () => log.lastIndex(),
    snapshot: () => log.snapshot(),
  };
}
