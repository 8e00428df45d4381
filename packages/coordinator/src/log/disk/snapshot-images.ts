/**
 * Creates images of the applied state for peers. An image is created when somebody needs one, while
 * entries are still being applied: lmdb copies from a read transaction on its own thread. It is
 * removed after it has not been used for a while.
 *
 * I1: There is one image at a time.
 * I2: An image is used only while the log still has all entries after it. Otherwise a new one is
 * created, because the peer could not continue from the old one.
 * I3: The members of a snapshot are those in the copied state, which must include all current
 * members.
 */
import { createHash } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import type { Clock } from "../../ports.ts";
import type { ConfState, Snapshot } from "../../raft/types.ts";
import type { Checkpoint } from "../../rules/state/store/checkpoint.ts";
import type { SnapshotImage, SnapshotImages } from "../snapshot/ports.ts";

const FOLDER = "snapshot.out";
const IDLE_MS = 60_000;
/**
 * Pause after a failed copy, for example because the disk was full. The peer waits, and this
 * coordinator continues.
 */
const BACKOFF_MS = 30_000;
const READ_BYTES: number = 1024 * 1024;

export interface StateImagesOptions {
  readonly dataDir: string;
  readonly copyState: (folder: string) => Promise<Checkpoint>;
  /** The members in the state that was copied to this folder. */
  readonly membership: (folder: string) => ConfState;
  /**
   * The index of the last change of the members. A member that is not in a snapshot would refuse
   * it, so the copy must include this index.
   */
  readonly membersIndex: () => number;
  /** The index that a copy made now would reach. */
  readonly durableIndex: () => number;
  /** The first index in the log. */
  readonly firstIndex: () => number;
  readonly clock: Clock;
  readonly failed: (error: Error) => void;
}

class FileImage implements SnapshotImage {
  readonly snapshot: Snapshot;
  readonly bytes: number;
  readonly digest: Uint8Array;
  readonly #file: FileHandle;
  usedMs: number;

  constructor(
    snapshot: Snapshot,
    bytes: number,
    digest: Uint8Array,
    file: FileHandle,
    usedMs: number,
  ) {
    this.snapshot = snapshot;
    this.bytes = bytes;
    this.digest = digest;
    this.#file = file;
    this.usedMs = usedMs;
  }

  async read(offset: number, length: number): Promise<Uint8Array> {
    const { buffer, bytesRead } = await this.#file.read(new Uint8Array(length), 0, length, offset);
    if (bytesRead !== length)
      throw new Error(`the image ends at ${offset + bytesRead} instead of ${this.bytes}`);
    return buffer;
  }

  close(): Promise<void> {
    return this.#file.close();
  }
}

export class StateImages implements SnapshotImages {
  readonly #options: StateImagesOptions;
  #image: FileImage | undefined;
  #pendingImage: Promise<void> | undefined;
  #cancelIdle: (() => void) | undefined;
  #closed = false;
  #backoffUntilMs = 0;
  /** Why the last copy failed, until one succeeds or nobody asks any more. */
  #problem: { readonly message: string; readonly atMs: number } | undefined;

  constructor(options: StateImagesOptions) {
    this.#options = options;
    rmSync(this.#folder, { recursive: true, force: true });
  }

  get #folder(): string {
    return `${this.#options.dataDir}/${FOLDER}`;
  }

  /**
   * The snapshot that can be sent now. If there is none, starts to create one and returns
   * undefined.
   */
  latest(): Snapshot | undefined {
    if (this.#closed || this.#pendingImage !== undefined) return undefined;
    const image = this.#image;
    const { firstIndex, membersIndex, durableIndex } = this.#options;
    if (image !== undefined && image.snapshot.index >= Math.max(firstIndex() - 1, membersIndex()))
      return image.snapshot;
    // Waits for I3: a checkpoint comes within seconds.
    if (durableIndex() < membersIndex()) return undefined;
    if (this.#options.clock.monotonicMs() < this.#backoffUntilMs) return undefined;
    this.#pendingImage = this.#createImage()
      .catch((error: unknown) => this.#onCopyFailed(error))
      .finally(() => {
        this.#pendingImage = undefined;
      });
    return undefined;
  }

  /** Why there is no copy for a peer that waits for one. */
  get problem(): string | undefined {
    const isOver =
      this.#problem === undefined ||
      this.#options.clock.monotonicMs() - this.#problem.atMs > 2 * BACKOFF_MS;
    return isOver ? undefined : this.#problem?.message;
  }

  use(snapshot: Snapshot): SnapshotImage | undefined {
    const image = this.#image;
    if (image?.snapshot.index !== snapshot.index || image.snapshot.term !== snapshot.term)
      return undefined;
    image.usedMs = this.#options.clock.monotonicMs();
    return image;
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#cancelIdle?.();
    await this.#pendingImage;
    await this.#deleteImage();
  }

  async #createImage(): Promise<void> {
    const { clock, copyState, membership } = this.#options;
    await this.#deleteImage();
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    const { index, term } = await copyState(this.#folder);
    // Nothing was flushed yet. A later call will find something.
    if (index === 0) return;
    const file = await open(`${this.#folder}/data.mdb`, "r");
    const { digest, bytes } = await digestOf(file);
    const snapshot: Snapshot = {
      index,
      term,
      confState: membership(this.#folder),
      data: new Uint8Array(0),
    };
    this.#image = new FileImage(snapshot, bytes, digest, file, clock.monotonicMs());
    this.#problem = undefined;
    this.#scheduleIdleCheck();
  }

  #onCopyFailed(cause: unknown): void {
    const error = cause instanceof Error ? cause : new Error(String(cause));
    const atMs = this.#options.clock.monotonicMs();
    this.#backoffUntilMs = atMs + BACKOFF_MS;
    this.#problem = { message: error.message, atMs };
    rmSync(this.#folder, { recursive: true, force: true });
    this.#options.failed(error);
  }

  #scheduleIdleCheck(): void {
    const { clock } = this.#options;
    this.#cancelIdle = clock.schedule(IDLE_MS, () => {
      const image = this.#image;
      if (image === undefined || this.#closed) return;
      if (clock.monotonicMs() - image.usedMs < IDLE_MS) this.#scheduleIdleCheck();
      else void this.#deleteImage();
    });
  }

  async #deleteImage(): Promise<void> {
    const image = this.#image;
    this.#image = undefined;
    this.#cancelIdle?.();
    // While the file is open, this frees no blocks. Freeing gigabytes would block the event loop.
    rmSync(this.#folder, { recursive: true, force: true });
    await image?.close();
  }
}

/** Reads in pieces, so that the event loop is not blocked. */
export async function digestOf(
  file: FileHandle,
): Promise<{ readonly digest: Uint8Array; readonly bytes: number }> {
  const hash = createHash("sha256");
  const buffer = new Uint8Array(READ_BYTES);
  let bytes = 0;
  for (;;) {
    const { bytesRead } = await file.read(buffer, 0, READ_BYTES, bytes);
    if (bytesRead === 0) return { digest: hash.digest(), bytes };
    hash.update(buffer.subarray(0, bytesRead));
    bytes += bytesRead;
  }
}
