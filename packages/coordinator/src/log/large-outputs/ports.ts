/** The ports of the body store. */
import type { ChunkPut } from "@triad/protocol";

/** Chunks on this coordinator's disk. */
export interface ChunkFiles {
  /** Resolves once the chunk is durable. Rejects on a disk error. */
  write(hash: string, bytes: Uint8Array): Promise<void>;
  read(
    hash: string,
  ):
    | { readonly kind: "whole"; readonly bytes: Uint8Array }
    | { readonly kind: "missing" | "damaged" };
  remove(hash: string): void;
  /** The folders of the store. `list` returns the chunks in one of them. */
  folders(): readonly string[];
  list(folder: string): readonly string[];
}

/**
 * Chunks on other coordinators' disks. `fetchChunk` returns undefined if that one lacks the chunk,
 * is down or does not answer in time.
 */
export interface ChunkPeers {
  readonly connected: boolean;
  /** Whether that coordinator votes, and now has the chunk on disk. */
  putChunk(coordinator: string, chunk: ChunkPut, timeoutMs: number): Promise<boolean>;
  fetchChunk(coordinator: string, hash: string, timeoutMs: number): Promise<Uint8Array | undefined>;
}
