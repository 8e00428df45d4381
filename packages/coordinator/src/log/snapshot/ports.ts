/** The ports of snapshot transfer: a separate channel to the peers, files, and the Raft driver. */
import type { Message, Snapshot } from "../../raft/types.ts";

/**
 * Lossy, like Raft's channel, but separate from it, so that a snapshot does not delay heartbeats.
 */
export interface SnapshotBus {
  readonly connected: boolean;
  send(to: number, frame: Uint8Array): void;
  onFrame(handler: (frame: Uint8Array) => void): void;
}

/** A complete copy of the applied state at one index, on this disk. */
export interface SnapshotImage {
  readonly snapshot: Snapshot;
  readonly bytes: number;
  /** SHA-256 of all bytes. */
  readonly digest: Uint8Array;
  read(offset: number, length: number): Promise<Uint8Array>;
}

export interface SnapshotImages {
  /**
   * The image of exactly this snapshot, or undefined if it is gone. Using it keeps it from being
   * removed.
   */
  use(snapshot: Snapshot): SnapshotImage | undefined;
}

/** A copy that is being received, piece by piece and in order. */
export interface IncomingImage {
  /** Bytes received so far. Not 0 if an interrupted transfer continues. */
  readonly offset: number;
  append(bytes: Uint8Array): void;
  /**
   * Syncs and checks the whole image. Returns false and removes it if the digest or its place in
   * the log is wrong.
   */
  complete(): Promise<boolean>;
  close(): void;
}

export interface ImageInbox {
  /**
   * Continues a partial copy of the same image, and removes the copies of others, even complete
   * ones.
   */
  open(digest: Uint8Array, snapshot: Snapshot): IncomingImage;
}

export interface SnapshotDriver {
  receiveSnapshot(message: Message): void;
  reportSnapshot(to: number, status: "finished" | "failed"): void;
  lacksSnapshot(index: number, term: number): boolean;
}

export type SnapshotEvent = "offered" | "sent" | "failed" | "received" | "refused";
