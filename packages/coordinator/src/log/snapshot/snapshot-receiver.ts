/**
 * Receives a snapshot image. It asks for one window at a time, continues after an interruption,
 * checks the complete image, and then passes the leader's message to the Raft core. The core
 * decides whether to install the state.
 *
 * - Only one image is received at a time. An offer of a lower term than the current one is ignored.
 * - Bytes are accepted only in order. After a gap, the missing part is requested again.
 */

import type { Clock } from "../../ports.ts";
import { createMessage } from "../../raft/message.ts";
import { NONE, type Snapshot } from "../../raft/types.ts";
import type {
  ImageInbox,
  IncomingImage,
  SnapshotBus,
  SnapshotDriver,
  SnapshotEvent,
} from "./ports.ts";
import {
  CHUNK_BYTES_MAX,
  encodeSnapshotFrame,
  type SnapshotFrame,
  sameDigest,
} from "./snapshot-frame.ts";

/** Bytes that may be in flight to this node. */
const WINDOW_BYTES: number = 8 * CHUNK_BYTES_MAX;
const SILENCE_MS = 500;
/** A transfer that has been silent for this long is given up. */
const GIVE_UP_MS = 15_000;

export interface SnapshotReceiverOptions {
  readonly self: number;
  readonly cluster: number;
  readonly bus: SnapshotBus;
  readonly clock: Clock;
  readonly inbox: ImageInbox;
  readonly driver: () => SnapshotDriver;
  readonly note: (event: SnapshotEvent, details: object) => void;
  readonly onFatal: (error: Error) => void;
}

type Offer = Extract<SnapshotFrame, { kind: "offer" }>;

interface Transfer {
  readonly from: number;
  readonly offer: Offer;
  readonly snapshot: Snapshot;
  readonly image: IncomingImage;
  /** The offset up to which bytes have been requested. */
  asked: number;
  heardMs: number;
  checking: boolean;
}

export class SnapshotReceiver {
  readonly #options: SnapshotReceiverOptions;
  #transfer: Transfer | undefined;
  /**
   * The complete image in the inbox. It stays there if the core ignores it, until another transfer
   * begins.
   */
  #completeSnapshot: Snapshot | undefined;
  #cancelWatch: (() => void) | undefined;
  #startedMs = 0;

  constructor(options: SnapshotReceiverOptions) {
    this.#options = options;
  }

  receive(from: number, frame: Extract<SnapshotFrame, { kind: "offer" | "chunk" }>): void {
    try {
      if (frame.kind === "offer") this.#handleOffer(from, frame);
      else this.#handleChunk(frame);
    } catch (error) {
      this.#options.onFatal(error instanceof Error ? error : new Error(String(error)));
    }
  }

  /** Whether the complete image of this snapshot is in the inbox. */
  holds({ index, term }: Snapshot): boolean {
    return this.#completeSnapshot?.index === index && this.#completeSnapshot.term === term;
  }

  /** The complete image is about to be installed. */
  taken(): void {
    this.#completeSnapshot = undefined;
  }

  stop(): void {
    this.#abortTransfer();
  }

  #handleOffer(from: number, offer: Offer): void {
    const { index, snapshotTerm, confState } = offer;
    const snapshot: Snapshot = { index, term: snapshotTerm, confState, data: NO_DATA };
    const activeTransfer = this.#transfer;
    if (
      activeTransfer !== undefined &&
      sameDigest(activeTransfer.offer.digest, offer.digest) &&
      activeTransfer.from === from &&
      activeTransfer.offer.term === offer.term
    ) {
      // The check of a large image takes minutes. This answer keeps the sender waiting.
      this.#requestWindow(activeTransfer, !activeTransfer.checking);
      return;
    }
    if (!this.#options.driver().lacksSnapshot(index, snapshotTerm) || this.holds(snapshot)) {
      this.#deliverToRaft(from, offer, snapshot);
      return;
    }
    if (
      activeTransfer?.checking ||
      (activeTransfer !== undefined && offer.term < activeTransfer.offer.term)
    )
      return;
    this.#abortTransfer();
    this.#completeSnapshot = undefined;
    const image = this.#options.inbox.open(offer.digest, snapshot);
    const nowMs = this.#options.clock.monotonicMs();
    const transfer: Transfer = {
      from,
      offer,
      snapshot,
      image,
      asked: image.offset,
      heardMs: nowMs,
      checking: false,
    };
    this.#startedMs = nowMs;
    this.#transfer = transfer;
    if (image.offset >= offer.bytes) this.#verifyImage(transfer);
    else this.#requestWindow(transfer, true);
    this.#scheduleSilenceCheck();
  }

  #handleChunk({ digest, offset, data }: Extract<SnapshotFrame, { kind: "chunk" }>): void {
    const transfer = this.#transfer;
    if (transfer === undefined || transfer.checking || !sameDigest(transfer.offer.digest, digest))
      return;
    const { image, offer } = transfer;
    if (offset !== image.offset || offset + data.length > offer.bytes) return;
    transfer.heardMs = this.#options.clock.monotonicMs();
    image.append(data);
    if (image.offset >= offer.bytes) this.#verifyImage(transfer);
    // Asks when half of the window is left, so that the sender always has something to send.
    else if (transfer.asked - image.offset <= WINDOW_BYTES / 2)
      this.#requestWindow(transfer, false);
  }

  /** @param rewind makes the sender resend everything after the bytes that have arrived */
  #requestWindow(transfer: Transfer, rewind: boolean): void {
    const { digest } = transfer.offer;
    transfer.asked = transfer.image.offset + WINDOW_BYTES;
    this.#sendFrame(transfer.from, {
      kind: "want",
      digest,
      offset: transfer.image.offset,
      until: transfer.asked,
      rewind,
    });
  }

  #verifyImage(transfer: Transfer): void {
    transfer.checking = true;
    transfer.image.complete().then(
      (isValid) => {
        if (this.#transfer !== transfer) return;
        this.#transfer = undefined;
        if (isValid) {
          this.#completeSnapshot = transfer.snapshot;
          const seconds = (this.#options.clock.monotonicMs() - this.#startedMs) / 1000;
          this.#options.note("received", {
            index: transfer.snapshot.index,
            bytes: transfer.offer.bytes,
            seconds,
          });
          this.#deliverToRaft(transfer.from, transfer.offer, transfer.snapshot);
        } else {
          this.#options.note("refused", {
            index: transfer.snapshot.index,
            reason: "it is damaged, or belongs to another entry",
          });
          this.#sendFrame(transfer.from, {
            kind: "end",
            digest: transfer.offer.digest,
            taken: false,
          });
        }
      },
      (error: unknown) =>
        this.#options.onFatal(error instanceof Error ? error : new Error(String(error))),
    );
  }

  /**
   * Passes the message to the core as the leader sent it. The core ignores it if its term is older
   * than the core's own.
   */
  #deliverToRaft(from: number, offer: Offer, snapshot: Snapshot): void {
    const { driver, self } = this.#options;
    driver().receiveSnapshot(createMessage("MsgSnap", self, { from, term: offer.term, snapshot }));
    this.#sendFrame(from, { kind: "end", digest: offer.digest, taken: true });
  }

  #scheduleSilenceCheck(): void {
    this.#cancelWatch?.();
    this.#cancelWatch = this.#options.clock.schedule(SILENCE_MS, () => {
      this.#cancelWatch = undefined;
      const transfer = this.#transfer;
      if (transfer === undefined) return;
      const silentMs = this.#options.clock.monotonicMs() - transfer.heardMs;
      if (silentMs > GIVE_UP_MS && !transfer.checking) {
        this.#abortTransfer();
        return;
      }
      if (silentMs >= SILENCE_MS && !transfer.checking) this.#requestWindow(transfer, true);
      this.#scheduleSilenceCheck();
    });
  }

  #abortTransfer(): void {
    this.#cancelWatch?.();
    this.#cancelWatch = undefined;
    this.#transfer?.image.close();
    this.#transfer = undefined;
  }

  #sendFrame(to: number, frame: SnapshotFrame): void {
    const { bus, cluster, self } = this.#options;
    if (to === NONE || !bus.connected) return;
    bus.send(to, encodeSnapshotFrame({ cluster, from: self, to }, frame));
  }
}

const NO_DATA = new Uint8Array(0);
