/**
 * The ports of the Raft driver: a bus and a durable log. The composition root and the simulator
 * each supply their own. Adapters depend on this file, never on the driver.
 */
import type { Entry, HardState, Message, RaftStorage, Role, Snapshot } from "../../raft/types.ts";

/**
 * Transport between coordinators. Frames may be lost, reordered or repeated. Raft tolerates all of
 * that.
 */
export interface RaftBus {
  /** Best effort. The callee owns the frame from now on. */
  send(to: number, frame: Uint8Array): void;
  onFrame(handler: (from: number, frame: Uint8Array) => void): void;
  /**
   * While this is false, the driver drops its messages. A client that buffers would otherwise send
   * a burst of stale votes and appends later.
   */
  readonly connected: boolean;
  /**
   * Asks whether nobody listens for this peer, and calls `done` once. A peer that is busy, frozen
   * or cut off is not gone.
   */
  probe?(peer: number, done: (isGone: boolean) => void): void;
}

/** The contents of one atomic write. After a crash, the log has either all of it or nothing. */
export interface LogBatch {
  /**
   * The log restarts after this snapshot, and `entries` follow it. The same write removes
   * everything that the log held before.
   */
  readonly snapshot?: Snapshot;
  readonly hardState?: HardState;
  /**
   * Consecutive entries. The first index may be at most `lastIndex() + 1`. Existing entries from
   * there on are replaced.
   */
  readonly entries: readonly Entry[];
}

/** Stable storage of one Raft group. */
export interface DurableLog extends RaftStorage {
  /**
   * Never decreases from one opening of the log to the next. Tells messages of an earlier process
   * apart.
   */
  readonly bootEpoch: number;
  /**
   * Takes the batch over immediately, so later reads see it. Calls `done(null)` once it and all
   * earlier batches are durable, in the order of the calls. If nothing has to be flushed for that,
   * `done` is called at once.
   *
   * A hard state that differs only in its commit index needs no flush, because nothing relies on it
   * and Raft finds it again. It is written with the next batch.
   *
   * After a failed write or flush the log is unusable: every waiting and later `done` gets the
   * error.
   */
  append(batch: LogBatch, done: (error: Error | null) => void): void;
  /**
   * Raises the commit index that `initialState()` reports to the index that the state machine has
   * applied.
   */
  noteApplied(index: number): void;
}

/**
 * Transfers snapshots between coordinators and installs them. The Raft core decides whether and
 * when.
 */
export interface SnapshotCarrier {
  /**
   * Sends a snapshot to a peer that needs entries the log no longer has. The end of every transfer
   * must be reported with `RaftDriver.reportSnapshot`.
   */
  send(message: Message): void;
  /** Whether the state of this snapshot is here, complete and checked. */
  holds(snapshot: Snapshot): boolean;
  /**
   * Checks that this snapshot is on disk and ready to install. Throws if not. Called before the log
   * is restarted.
   */
  stage(snapshot: Snapshot): void;
  /**
   * Called once the log durably begins after the snapshot. Resolves when the state machine
   * continues from there.
   */
  install(snapshot: Snapshot): Promise<void>;
}

/** What a leader knows about a peer. */
export interface PeerProgress {
  readonly id: number;
  /** The highest index known to be durable there. */
  readonly match: number;
  /** Time since its last message, or Infinity if there was none. */
  readonly silentMs: number;
}

export interface SoftStateReport {
  /** 0 if unknown. */
  readonly leader: number;
  readonly role: Role;
  readonly term: number;
}

export interface RaftDriverCallbacks {
  /**
   * Called in log order, once per process for every entry above `applied`, and only when the entry
   * is durable here and on a majority.
   */
  onCommitted(entries: readonly Entry[]): void;
  /**
   * Called after `onCommitted`. True if no client waits at a follower for these entries, so
   * followers may learn of the commit with the next append.
   */
  followersMayWait?(): boolean;
  onSoftState(state: SoftStateReport): void;
  /**
   * The log failed or an invariant of the core was violated. The driver has stopped, and the
   * process must end.
   */
  onFatal(error: Error): void;
  onCommitLatency?(seconds: number): void;
  onFsync?(seconds: number): void;
  /** A frame was refused. Nothing of it reached the core. */
  onFrameDropped?(): void;
}

export type ReadIndexFailure = "noLeader" | "leaderChanged" | "timeout" | "busy" | "stopped";

/** A read barrier failed. Every reason except `stopped` is worth a retry. */
export class ReadIndexError extends Error {
  readonly reason: ReadIndexFailure;
  constructor(reason: ReadIndexFailure) {
    super(`read index: ${reason}`);
    this.name = "ReadIndexError";
    this.reason = reason;
  }
}
