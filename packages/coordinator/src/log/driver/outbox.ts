/**
 * Batches the Raft messages of one iteration of the event loop by peer, and sends them as one frame
 * each, or several if one would grow too large.
 *
 * An append without entries only tells the commit index. To save a message and its reply, it is
 * deferred: it piggybacks on the next message to that peer, or leaves when the driver calls
 * `flushAll`. An append with entries replaces it, because it also contains the commit index. Losing
 * one is harmless: the next append or heartbeat repeats it.
 */
import type { Message } from "../../raft/types.ts";
import { encodeFrame, FRAME_BYTES_SOFT_MAX, FRAME_HEADER_BYTES, messageBytes } from "./frame.ts";
import type { RaftBus } from "./ports.ts";

export interface OutboxOptions {
  readonly bus: RaftBus;
  readonly cluster: number;
  readonly from: number;
  readonly bootEpoch: number;
}

export class Outbox {
  readonly #options: OutboxOptions;
  readonly #byPeer = new Map<number, Message[]>();
  /** The latest held-back commit index by peer. */
  readonly #deferredCommits = new Map<number, Message>();

  constructor(options: OutboxOptions) {
    this.#options = options;
  }

  add(message: Message): void {
    if (message.type === "MsgApp") {
      if (message.entries.length === 0) {
        this.#deferredCommits.set(message.to, message);
        return;
      }
      this.#deferredCommits.delete(message.to);
    }
    this.#enqueue(message);
  }

  get holdsNotification(): boolean {
    return this.#deferredCommits.size > 0;
  }

  /**
   * Sends everything except held-back commit indexes to peers that get no other message. If the bus
   * is not connected, messages are dropped: Raft repeats them, while a buffer would later send
   * stale ones.
   */
  flush(): void {
    if (this.#byPeer.size === 0) return;
    for (const to of [...this.#byPeer.keys()]) this.#enqueueDeferredCommit(to);
    if (this.#options.bus.connected) {
      for (const [to, messages] of this.#byPeer) this.#send(to, messages);
    }
    this.#byPeer.clear();
  }

  /** Sends everything, including held-back commit indexes. */
  flushAll(): void {
    for (const to of [...this.#deferredCommits.keys()]) this.#enqueueDeferredCommit(to);
    this.flush();
  }

  #enqueue(message: Message): void {
    const waiting = this.#byPeer.get(message.to);
    if (waiting === undefined) this.#byPeer.set(message.to, [message]);
    else waiting.push(message);
  }

  #enqueueDeferredCommit(to: number): void {
    const message = this.#deferredCommits.get(to);
    if (message === undefined) return;
    this.#deferredCommits.delete(to);
    this.#enqueue(message);
  }

  #send(to: number, messages: readonly Message[]): void {
    const { bus, cluster, from, bootEpoch } = this.#options;
    let batch: Message[] = [];
    let bytes = FRAME_HEADER_BYTES;
    for (const message of messages) {
      const size = messageBytes(message);
      if (batch.length > 0 && bytes + size > FRAME_BYTES_SOFT_MAX) {
        bus.send(to, encodeFrame({ cluster, from, to, bootEpoch }, batch));
        batch = [];
        bytes = FRAME_HEADER_BYTES;
      }
      batch.push(message);
      bytes += size;
    }
    bus.send(to, encodeFrame({ cluster, from, to, bootEpoch }, batch));
  }
}
