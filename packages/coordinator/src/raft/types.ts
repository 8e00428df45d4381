/**
 * The types of the Raft core: etcd's messages and states as plain data. Storage, driver, transport
 * and simulator use them without importing the state machine.
 *
 * Ids, terms and indexes are integers in [0, 2^53 − 1]; 0 means "none". An array that was handed
 * over is never changed afterwards by either side.
 */

/** No node: no vote, or no known leader. */
export const NONE = 0;
/**
 * Pseudo ids of the local storage threads. The driver delivers these messages reliably and in
 * order, never over the network.
 */
export const LOCAL_APPEND_THREAD: number = Number.MAX_SAFE_INTEGER;
export const LOCAL_APPLY_THREAD: number = Number.MAX_SAFE_INTEGER - 1;

export type MessageType =
  | "MsgHup"
  | "MsgBeat"
  | "MsgProp"
  | "MsgApp"
  | "MsgAppResp"
  | "MsgVote"
  | "MsgVoteResp"
  | "MsgSnap"
  | "MsgHeartbeat"
  | "MsgHeartbeatResp"
  | "MsgUnreachable"
  | "MsgSnapStatus"
  | "MsgCheckQuorum"
  | "MsgTransferLeader"
  | "MsgTimeoutNow"
  | "MsgReadIndex"
  | "MsgReadIndexResp"
  | "MsgPreVote"
  | "MsgPreVoteResp"
  | "MsgStorageAppend"
  | "MsgStorageAppendResp"
  | "MsgStorageApply"
  | "MsgStorageApplyResp"
  | "MsgForgetLeader";

export type EntryType = "EntryNormal" | "EntryConfChange" | "EntryConfChangeV2";

export interface Entry {
  readonly term: number;
  readonly index: number;
  readonly type: EntryType;
  /** Raft does not interpret this. Empty for the entry that a new leader appends. */
  readonly data: Uint8Array;
}

/**
 * Must be on disk before any message that depends on it is sent (Raft paper, figure 2, "persistent
 * state").
 */
export interface HardState {
  readonly term: number;
  readonly vote: number;
  readonly commit: number;
}

export type Role = "StateFollower" | "StatePreCandidate" | "StateCandidate" | "StateLeader";

/** Volatile. Useful for logging and for routing proposals, but never persisted. */
export interface SoftState {
  readonly lead: number;
  readonly role: Role;
}

export interface ConfState {
  readonly voters: readonly number[];
  readonly learners: readonly number[];
  readonly votersOutgoing: readonly number[];
  readonly learnersNext: readonly number[];
  readonly autoLeave: boolean;
}

/** The configuration of a new cluster: only voters, and no change of members under way. */
export function createConfState(voters: readonly number[]): ConfState {
  return { voters, learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
}

export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
  readonly data: Uint8Array;
}

export interface Message {
  readonly type: MessageType;
  readonly to: number;
  readonly from: number;
  readonly term: number;
  /**
   * MsgApp: term of the entry before `entries`; votes: term of the candidate's last entry;
   * rejections: term at `rejectHint`.
   */
  readonly logTerm: number;
  readonly index: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  readonly vote: number;
  readonly reject: boolean;
  readonly rejectHint: number;
  readonly context?: Uint8Array;
  readonly snapshot?: Snapshot;
  /** Only on local storage messages: the messages to deliver once the write (or apply) is done. */
  readonly responses?: readonly Message[];
}

export interface ReadState {
  readonly index: number;
  readonly requestContext: Uint8Array;
}

/**
 * How the core reads stable storage, synchronously. Entries not yet passed to storage are in the
 * core's unstable log. `term` and `entries` throw {@link RaftStorageError} `compacted` below
 * `firstIndex() − 1`, and `unavailable` above `lastIndex()`.
 */
export interface RaftStorage {
  initialState(): { readonly hardState: HardState; readonly confState: ConfState };
  /** The entries in [low, high) with at most `maxBytes` of data, but at least one. */
  entries(low: number, high: number, maxBytes: number): readonly Entry[];
  term(index: number): number;
  firstIndex(): number;
  lastIndex(): number;
  snapshot(): Snapshot;
}

export class RaftStorageError extends Error {
  readonly reason: "compacted" | "unavailable" | "snapshotTemporarilyUnavailable";
  constructor(reason: "compacted" | "unavailable" | "snapshotTemporarilyUnavailable") {
    super(`raft storage: ${reason}`);
    this.name = "RaftStorageError";
    this.reason = reason;
  }
}

/**
 * The outputs of one iteration of the core. Without async storage writes, the caller must in this
 * order: write `hardState`, `entries` and `snapshot` durably; send `messages` (a leader may send
 * its MsgApp while it writes, thesis 10.2.1); apply `committedEntries`; call advance(). With async
 * storage writes, `messages` contains everything, including messages to the local threads.
 */
export interface Ready {
  readonly softState?: SoftState;
  readonly hardState?: HardState;
  readonly readStates: readonly ReadState[];
  readonly entries: readonly Entry[];
  readonly snapshot?: Snapshot;
  readonly committedEntries: readonly Entry[];
  readonly messages: readonly Message[];
  /** Whether `hardState` or `entries` must be flushed before `messages` are sent. */
  readonly mustSync: boolean;
}
