/**
 * Cuts the log once a second. It keeps every entry that is not yet in the durable applied state,
 * every entry that a live follower still lacks, and a tail. A follower that was away for longer
 * gets a snapshot.
 *
 * The log's size is bounded: above `logBytesMax`, a live follower that does not keep up no longer
 * holds entries back, unless a snapshot is being sent to it.
 */
import { schedulePass } from "../../passes.ts";
import type { Clock } from "../../ports.ts";
import type { PeerProgress } from "../driver/ports.ts";

export interface LogRetention {
  readonly tailEntries: number;
  readonly tailBytes: number;
  readonly logBytesMax: number;
}

/** Ten thousand entries are a few seconds at full load. 64 MiB are eight segments. */
export const RETENTION_DEFAULT: LogRetention = {
  tailEntries: 10_000,
  tailBytes: 64 * 1024 * 1024,
  logBytesMax: 512 * 1024 * 1024,
};
const PASS_MS = 1_000;
/** A peer that was silent for longer counts as away. */
export const LIVE_PEER_MS = 10_000;

export interface CuttableLog {
  readonly bytes: number;
  cut(request: {
    readonly upTo: number;
    readonly tailEntries: number;
    readonly tailBytes: number;
  }): number | undefined;
}

export interface LogKeeperOptions {
  readonly log: CuttableLog;
  readonly clock: Clock;
  readonly retention: LogRetention;
  /** The last index whose state survives a power failure. */
  readonly durableIndex: () => number;
  readonly peers: () => readonly PeerProgress[];
  /** Entries after this index must stay, because a snapshot of it is being sent. */
  readonly heldIndex: () => number;
  readonly onCut: (base: number) => void;
}

export class LogKeeper {
  readonly #options: LogKeeperOptions;
  #cancel: (() => void) | undefined;

  constructor(options: LogKeeperOptions) {
    this.#options = options;
  }

  start(): void {
    this.#cancel = schedulePass(this.#options.clock, PASS_MS, () => {
      this.pass();
      this.start();
    }).cancel;
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  /** Cuts all files that nobody needs, and keeps no tail (eraser.ts). */
  dropTail(): void {
    const base = this.#options.log.cut({
      upTo: this.#findUnneeded(),
      tailEntries: 0,
      tailBytes: 0,
    });
    if (base !== undefined) this.#options.onCut(base);
  }

  /** The last index that the durable state, a snapshot on its way and all live followers have. */
  #findUnneeded(): number {
    const { durableIndex, heldIndex, peers } = this.#options;
    const live = peers().filter(({ silentMs }) => silentMs <= LIVE_PEER_MS);
    return Math.min(durableIndex(), heldIndex(), ...live.map(({ match }) => match));
  }

  pass(): void {
    const { log, retention, durableIndex, heldIndex, onCut } = this.#options;
    const { tailEntries, tailBytes, logBytesMax } = retention;
    const durable = Math.min(durableIndex(), heldIndex());
    const base =
      log.bytes > logBytesMax
        ? log.cut({ upTo: durable, tailEntries: 0, tailBytes: Math.min(tailBytes, logBytesMax) })
        : log.cut({ upTo: this.#findUnneeded(), tailEntries, tailBytes });
    if (base !== undefined) onCut(base);
  }
}
