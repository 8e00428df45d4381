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

interface Receiving {
  readonly from: number;
  readonly offer: Offer;
  readonly snapshot: Snapshot;
  readonly image: IncomingImage;
  asked: number;
  heardMs: number;
  checking: boolean;
}

export class SnapshotReceiver {
  readonly #options: SnapshotReceiverOptions;
  #receiving: Receiving | undefined;
  /**
   * The complete image in the inbox. It stays there if the core ignores it, until another transfer
   * begins.
   */
  #whole: Snapshot | undefined;
  #cancelWatch: (() => void) | undefined;
  #startedMs = 0;

  constructor(options: SnapshotReceiverOptions) {
    this.#options = options;
  }

  receive(from: number, frame: Extract<SnapshotFrame, { kind: "offer" | "chunk" }>): void {
    try {
      if (frame.kind === "offer") this.#offered(from, frame);
      else this.#chunk(frame);
    } catch (error) {
      this.#options.onFatal(error instanceof Error ? error : new Error(String(error)));
    }
  }

  /** Whether the complete image of this snapshot is in the inbox. */
  holds({ index, term }: Snapshot): boolean {
    return this.#whole?.index === index && this.#whole.term === term;
  }

  /** The complete image is about to be installed. */
  taken(): void {
    this.#whole = undefined;
  }

  stop(): void {
    this.#drop();
  }

  #offered(from: number, offer: Offer): void {
    const { index, snapshotTerm, confState } = offer;
    const snapshot: Snapshot = { index, term: snapshotTerm, confState, data: NO_DATA };
    const going = this.#receiving;
    if (
      going !== undefined &&
      sameDigest(going.offer.digest, offer.digest) &&
      going.from === from &&
      going.offer.term === offer.term
    ) {
      // The check of a large image takes minutes. This answer keeps the sender waiting.
      this.#ask(going, !going.checking);
      return;
    }
    if (!this.#options.driver().lacksSnapshot(index, snapshotTerm) || this.holds(snapshot)) {
      this.#show(from, offer, snapshot);
      return;
    }
    if (going?.checking || (going !== undefined && offer.term < going.offer.term)) return;
    this.#drop();
    this.#whole = undefined;
    const image = this.#options.inbox.open(offer.digest, snapshot);
    const nowMs = this.#options.clock.monotonicMs();
    const receiving: Receiving = {
      from,
      offer,
      snapshot,
      image,
      asked: image.offset,
      heardMs: nowMs,
      checking: false,
    };
    this.#startedMs = nowMs;
    this.#receiving = receiving;
    if (image.offset >= offer.bytes) this.#check(receiving);
    else this.#ask(receiving, true);
    this.#watch();
  }

  #chunk({ digest, offset, data }: Extract<SnapshotFrame, { kind: "chunk" }>): void {
    const receiving = this.#receiving;
    if (
      receiving === undefined ||
      receiving.checking ||
      !sameDigest(receiving.offer.digest, digest)
    )
      return;
    const { image, offer } = receiving;
    if (offset !== image.offset || offset + data.length > offer.bytes) return;
    receiving.heardMs = this.#options.clock.monotonicMs();
    image.append(data);
    if (image.offset >= offer.bytes) this.#check(receiving);
    // Asks when half of the window is left, so that the sender always has something to send.
    else if (receiving.asked - image.offset <= WINDOW_BYTES / 2) this.#ask(receiving, false);
  }

  #ask(receiving: Receiving, rewind: boolean): void {
    const { digest } = receiving.offer;
    receiving.asked = receiving.image.offset + WINDOW_BYTES;
    this.#answer(receiving.from, {
      kind: "want",
      digest,
      offset: receiving.image.offset,
      until: receiving.asked,
      rewind,
    });
  }

  #check(receiving: Receiving): void {
    receiving.checking = true;
    receiving.image.complete().then(
      (sound) => {
        if (this.#receiving !== receiving) return;
        this.#receiving = undefined;
        if (sound) {
          this.#whole = receiving.snapshot;
          const seconds = (this.#options.clock.monotonicMs() - this.#startedMs) / 1000;
          this.#options.note("received", {
            index: receiving.snapshot.index,
            bytes: receiving.offer.bytes,
            seconds,
          });
          this.#show(receiving.from, receiving.offer, receiving.snapshot);
        } else {
          this.#options.note("refused", {
            index: receiving.snapshot.index,
            reason: "it is damaged, or belongs to another entry",
          });
          this.#answer(receiving.from, {
            kind: "end",
            digest: receiving.offer.digest,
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
  #show(from: number, offer: Offer, snapshot: Snapshot): void {
    const { driver, self } = this.#options;
    driver().receiveSnapshot(createMessage("MsgSnap", self, { from, term: offer.term, snapshot }));
    this.#answer(from, { kind: "end", digest: offer.digest, taken: true });
  }

  #watch(): void {
    this.#cancelWatch?.();
    this.#cancelWatch = this.#options.clock.schedule(SILENCE_MS, () => {
      this.#cancelWatch = undefined;
      const receiving = this.#receiving;
      if (receiving === undefined) return;
      const silentMs = this.#options.clock.monotonicMs() - receiving.heardMs;
      if (silentMs > GIVE_UP_MS && !receiving.checking) {
        this.#drop();
        return;
      }
      if (silentMs >= SILENCE_MS && !receiving.checking) this.#ask(receiving, true);
      this.#watch();
    });
  }

  #drop(): void {
    this.#cancelWatch?.();
    this.#cancelWatch = undefined;
    this.#receiving?.image.close();
    this.#receiving = undefined;
  }

  #answer(to: number, frame: SnapshotFrame): void {
    const { bus, cluster, self } = this.#options;
    if (to === NONE || !bus.connected) return;
    bus.send(to, encodeSnapshotFrame({ cluster, from: self, to }, frame));
  }
}

const NO_DATA = new Uint8Array(0);
