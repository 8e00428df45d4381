/**
 * Queues received frames for the next iteration. Checks each frame and counts the refused ones by
 * reason. If the queue is full, further frames are dropped. To Raft that is ordinary message loss.
 */
import type { Message } from "../../raft/types.ts";
import { decodeFrame, type FrameRejection } from "./frame.ts";

/**
 * Most bytes in the queue. An iteration takes all of them, so only an event loop that is blocked
 * for long reaches this.
 */
const INBOX_BYTES_MAX: number = 64 * 1024 * 1024;

export type DroppedFrames = Readonly<Record<FrameRejection | "inboxFull", number>>;

export class Inbox {
  readonly #cluster: number;
  readonly #id: number;
  readonly #isPeer: (id: number) => boolean;
  /**
   * The highest boot epoch heard from each peer. Messages from an earlier process of that peer no
   * longer count.
   */
  readonly #bootEpochs = new Map<number, number>();
  #messages: Message[] = [];
  #bytes = 0;
  readonly #dropped: Record<FrameRejection | "inboxFull", number> = {
    tooLarge: 0,
    tooShort: 0,
    magic: 0,
    version: 0,
    cluster: 0,
    checksum: 0,
    receiver: 0,
    sender: 0,
    staleBoot: 0,
    malformed: 0,
    inboxFull: 0,
  };

  constructor(cluster: number, id: number, isPeer: (id: number) => boolean) {
    this.#cluster = cluster;
    this.#id = id;
    this.#isPeer = isPeer;
  }

  get dropped(): DroppedFrames {
    return { ...this.#dropped };
  }

  /** Queues a frame. Returns false if it was refused. */
  receive(from: number, frame: Uint8Array): boolean {
    const refusal = this.#tryEnqueue(from, frame);
    if (refusal === undefined) return true;
    this.#dropped[refusal]++;
    return false;
  }

  take(): readonly Message[] {
    const messages = this.#messages;
    this.#messages = [];
    this.#bytes = 0;
    return messages;
  }

  #tryEnqueue(from: number, frame: Uint8Array): FrameRejection | "inboxFull" | undefined {
    if (from === this.#id || !this.#isPeer(from)) return "sender";
    if (this.#bytes + frame.length > INBOX_BYTES_MAX) return "inboxFull";
    const decoded = decodeFrame(frame, { cluster: this.#cluster, from, to: this.#id });
    if (!decoded.ok) return decoded.reason;
    if (decoded.bootEpoch < (this.#bootEpochs.get(from) ?? 0)) return "staleBoot";
    this.#bootEpochs.set(from, decoded.bootEpoch);
    this.#bytes += frame.length;
    for (const message of decoded.messages) this.#messages.push(message);
    return undefined;
  }
}
