/**
 * Sends a snapshot image to each peer that the core named: offers it, sends the parts that the peer
 * asks for, and always reports to the core how the transfer ended. The receiver sets the pace by
 * asking for one window at a time. The sender only limits the rate, so that Raft's own messages get
 * through.
 *
 * - There is one transfer per peer.
 * - A peer that is silent for a while has failed. The core asks again once it hears from the peer.
 * - While an image is being sent, the log keeps the entries after it (`heldIndex`). Otherwise the
 *   peer would need the next image as soon as it has this one, forever. This ends when the peer is
 *   silent for too long or the transfer makes no progress.
 */

import type { Clock } from "../../ports.ts";
import type { Message } from "../../raft/types.ts";
import type {
  SnapshotBus,
  SnapshotDriver,
  SnapshotEvent,
  SnapshotImage,
  SnapshotImages,
} from "./ports.ts";
import {
  CHUNK_BYTES_MAX,
  encodeSnapshotFrame,
  type FrameEnds,
  type SnapshotFrame,
  sameDigest,
} from "./snapshot-frame.ts";

const PASS_MS = 250;
const OFFER_AGAIN_MS = 500;
const SILENCE_MS = 30_000;
/** A transfer that makes no progress for this long is given up. */
const STALLED_MS = 600_000;
/**
 * How long the log keeps the entries after a delivered image, so that the peer can install it and
 * ask for what follows.
 */
const HOLD_AFTER_MS = 15_000;
const BYTES_PER_SECOND: number = 64 * 1024 * 1024;

export interface SnapshotSenderOptions {
  readonly self: number;
  readonly cluster: number;
  readonly bus: SnapshotBus;
  readonly clock: Clock;
  readonly images: SnapshotImages;
  readonly driver: () => SnapshotDriver;
  readonly note: (event: SnapshotEvent, details: object) => void;
}

interface Transfer {
  readonly to: number;
  readonly message: Message;
  readonly image: SnapshotImage;
  /** The next offset to send. `until` is the end of the window that the peer has requested. */
  cursor: number;
  until: number;
  pumping: boolean;
  /** The bytes that the peer has confirmed, and when they last grew. */
  confirmed: number;
  progressMs: number;
  heardMs: number;
  offeredMs: number;
}

export class SnapshotSender {
  readonly #options: SnapshotSenderOptions;
  readonly #transfers = new Map<number, Transfer>();
  /**
   * Images that a peer has just received: the index, and until when the log keeps the entries after
   * it.
   */
  #delivered: { readonly index: number; readonly untilMs: number }[] = [];
  #cancelPass: (() => void) | undefined;
  /** When the rate limit allows the next chunk. */
  #freeAtMs = 0;

  constructor(options: SnapshotSenderOptions) {
    this.#options = options;
  }

  send(message: Message): void {
    const { images, clock } = this.#options;
    const { to, snapshot } = message;
    const image = snapshot === undefined ? undefined : images.use(snapshot);
    if (image === undefined) {
      // Reported later, because the core is in the middle of an iteration.
      clock.soon(() => this.#options.driver().reportSnapshot(to, "failed"));
      return;
    }
    const nowMs = clock.monotonicMs();
    const transfer: Transfer = {
      to,
      message,
      image,
      cursor: 0,
      until: 0,
      pumping: false,
      confirmed: 0,
      progressMs: nowMs,
      heardMs: nowMs,
      offeredMs: nowMs,
    };
    this.#transfers.set(to, transfer);
    this.#options.note("offered", { to, index: image.snapshot.index, bytes: image.bytes });
    this.#offer(transfer);
    this.#cancelPass ??= clock.schedule(PASS_MS, () => this.#pass());
  }

  /** The log must keep all entries after this index. Infinity if no image is being sent. */
  get heldIndex(): number {
    const nowMs = this.#options.clock.monotonicMs();
    this.#delivered = this.#delivered.filter(({ untilMs }) => untilMs > nowMs);
    const onTheWay = [...this.#transfers.values()].map(({ image }) => image.snapshot.index);
    return Math.min(...onTheWay, ...this.#delivered.map(({ index }) => index));
  }

  transferTo(peer: number): { readonly bytes: number; readonly bytesTotal: number } | undefined {
    const transfer = this.#transfers.get(peer);
    return transfer === undefined
      ? undefined
      : { bytes: transfer.cursor, bytesTotal: transfer.image.bytes };
  }

  receive(from: number, frame: Extract<SnapshotFrame, { kind: "want" | "end" }>): void {
    const transfer = this.#transfers.get(from);
    if (transfer === undefined || !sameDigest(transfer.image.digest, frame.digest)) return;
    transfer.heardMs = this.#options.clock.monotonicMs();
    if (frame.kind === "end") {
      this.#end(transfer, frame.taken ? "finished" : "failed");
      return;
    }
    // A peer that has all bytes is checking them.
    if (frame.offset > transfer.confirmed || frame.offset >= transfer.image.bytes)
      transfer.progressMs = transfer.heardMs;
    transfer.confirmed = frame.offset;
    if (frame.rewind) transfer.cursor = frame.offset;
    transfer.until = Math.min(frame.until, transfer.image.bytes);
    void this.#pump(transfer);
  }

  stop(): void {
    this.#cancelPass?.();
    this.#transfers.clear();
  }

  #pass(): void {
    this.#cancelPass = undefined;
    const { clock, images } = this.#options;
    const nowMs = clock.monotonicMs();
    for (const transfer of this.#transfers.values()) {
      images.use(transfer.image.snapshot);
      if (nowMs - transfer.heardMs > SILENCE_MS || nowMs - transfer.progressMs > STALLED_MS)
        this.#end(transfer, "failed");
      // A peer that restarted has forgotten the transfer and needs a new offer. One that is busy
      // checking says so.
      else if (nowMs - Math.max(transfer.heardMs, transfer.offeredMs) >= OFFER_AGAIN_MS)
        this.#offer(transfer);
    }
    if (this.#transfers.size > 0) this.#cancelPass = clock.schedule(PASS_MS, () => this.#pass());
  }

  #offer(transfer: Transfer): void {
    const { image, message } = transfer;
    const { index, term, confState } = image.snapshot;
    transfer.offeredMs = this.#options.clock.monotonicMs();
    const { digest, bytes } = image;
    this.#sendFrame(transfer.to, {
      kind: "offer",
      digest,
      term: message.term,
      index,
      snapshotTerm: term,
      bytes,
      confState,
    });
  }

  async #pump(transfer: Transfer): Promise<void> {
    if (transfer.pumping) return;
    transfer.pumping = true;
    try {
      while (transfer.cursor < transfer.until && this.#transfers.get(transfer.to) === transfer) {
        const offset = transfer.cursor;
        const data = await transfer.image.read(
          offset,
          Math.min(CHUNK_BYTES_MAX, transfer.image.bytes - offset),
        );
        await this.#throttle(data.length);
        // The peer may have asked for another offset meanwhile.
        if (transfer.cursor !== offset) continue;
        transfer.cursor += data.length;
        this.#sendFrame(transfer.to, {
          kind: "chunk",
          digest: transfer.image.digest,
          offset,
          data,
        });
      }
    } catch (error) {
      this.#options.note("failed", { to: transfer.to, error: String(error) });
      this.#end(transfer, "failed");
    } finally {
      transfer.pumping = false;
    }
  }

  #throttle(bytes: number): Promise<void> {
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const waitMs = this.#freeAtMs - nowMs;
    this.#freeAtMs = Math.max(nowMs, this.#freeAtMs) + (bytes / BYTES_PER_SECOND) * 1000;
    return new Promise((resolve) => {
      if (waitMs >= 1) clock.schedule(waitMs, resolve);
      else clock.soon(resolve);
    });
  }

  #sendFrame(to: number, frame: SnapshotFrame): void {
    const { bus, cluster, self } = this.#options;
    if (!bus.connected) return;
    const ends: FrameEnds = { cluster, from: self, to };
    bus.send(to, encodeSnapshotFrame(ends, frame));
  }

  #end(transfer: Transfer, status: "finished" | "failed"): void {
    if (this.#transfers.get(transfer.to) !== transfer) return;
    this.#transfers.delete(transfer.to);
    if (status === "finished") {
      const untilMs = this.#options.clock.monotonicMs() + HOLD_AFTER_MS;
      this.#delivered.push({ index: transfer.image.snapshot.index, untilMs });
    }
    this.#options.note(status === "finished" ? "sent" : "failed", {
      to: transfer.to,
      index: transfer.image.snapshot.index,
    });
    this.#options.driver().reportSnapshot(transfer.to, status);
  }
}
