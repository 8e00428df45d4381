/**
 * Saves sending the whole conversation with every step. A worker caches the transcript of each
 * actor (an agent in one conversation), and this remembers how much it was sent. If it has 40 of 42
 * events, the next step carries only two.
 *
 * This is a guess: a message may be lost, or the worker may have dropped the transcript. The worker
 * notices by the events' hash chain, and asks for everything. Kept in memory only, with the same
 * size limit as the worker's cache. The same holds for the requests of chat agents.
 */
import { limits } from "@triad/protocol";
import {
  CACHE_IDLE_MS,
  CACHE_SWEEP_MS,
  CHATS_KEPT_BYTES_MAX,
  ExpiringMap,
} from "@triad/protocol/internal";
import type { SentChat } from "./dispatched-chat.ts";

const ROUNDS_KEPT = 16_384;
/** Shorter than in a worker, so that no dispatch builds on what has just expired there. */
const IDLE_MS = CACHE_IDLE_MS - 2 * CACHE_SWEEP_MS;

interface ActorsOfWorker {
  /** The worker's registration. A new process has none of the transcripts. */
  readonly token: number;
  /** The last event sent to each, with the estimated size of what the actor keeps. */
  readonly actors: ExpiringMap<number>;
  /**
   * The same for actors in the middle of a model's tool loop. Their worker caches transcripts of
   * any size.
   */
  readonly inRounds: ExpiringMap<number>;
  readonly chats: ExpiringMap<SentChat>;
}

export class SentTranscripts {
  private readonly workers = new Map<string, ActorsOfWorker>();
  private readonly bytesMax: number;

  /** @param bytesMax limit for one worker. */
  constructor(bytesMax: number = limits.DISPATCH_KEPT_BYTES_MAX) {
    this.bytesMax = bytesMax;
  }

  /** The last event that the actor was sent, or 0 if it needs everything. */
  getLastSentEvent(worker: string, token: number, actor: string, isInRounds = false): number {
    const known = this.workers.get(worker);
    if (known?.token !== token) return 0;
    return known.actors.get(actor) ?? (isInRounds ? known.inRounds.get(actor) : undefined) ?? 0;
  }

  note(
    worker: string,
    token: number,
    actor: string,
    seq: number,
    bytes: number,
    isInRounds = false,
  ): void {
    const known = this.getActors(worker, token);
    known.actors.set(actor, seq, bytes);
    if (isInRounds) known.inRounds.set(actor, seq, 1);
    else known.inRounds.delete(actor);
  }

  /** The last request that a chat agent on this worker was sent in the conversation. */
  getSentChat(worker: string, token: number, conversation: string): SentChat | undefined {
    const known = this.workers.get(worker);
    return known?.token === token ? known.chats.get(conversation) : undefined;
  }

  noteChat(
    worker: string,
    token: number,
    conversation: string,
    sent: SentChat,
    bytes: number,
  ): void {
    this.getActors(worker, token).chats.set(conversation, sent, bytes);
  }

  private getActors(worker: string, token: number): ActorsOfWorker {
    const known = this.workers.get(worker);
    if (known?.token === token) return known;
    const fresh: ActorsOfWorker = {
      token,
      actors: new ExpiringMap(this.bytesMax, IDLE_MS),
      inRounds: new ExpiringMap(ROUNDS_KEPT, IDLE_MS),
      chats: new ExpiringMap(CHATS_KEPT_BYTES_MAX, IDLE_MS),
    };
    this.workers.set(worker, fresh);
    return fresh;
  }

  /** The worker is gone, and so is what its threads kept. */
  forget(worker: string): void {
    this.workers.delete(worker);
  }

  clear(): void {
    this.workers.clear();
  }
}
