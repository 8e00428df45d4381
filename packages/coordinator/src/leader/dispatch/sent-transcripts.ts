/**
 * Saves sending the whole conversation with every step. A worker caches the transcript of each
 * actor (an agent in one conversation), and this remembers how much it was sent. If it has 40 of 42
 * events, the next step carries only two.
 *
 * This is a guess: a message may be lost, or the worker may have dropped the transcript. The worker
 * notices by the events' hash chain, and asks for everything. Kept in memory only, with the same
 * size limit as the worker's cache.
 */
import { BoundedMap, limits } from "@triad/protocol";

const ROUNDS_KEPT = 16_384;

interface ActorsOfWorker {
  /** The worker's registration. A new process has none of the transcripts. */
  readonly token: number;
  /** The last event sent to each, with the estimated size of what the actor keeps. */
  readonly actors: BoundedMap<number>;
  /**
   * The same for actors in the middle of a model's tool loop. Their worker caches transcripts of
   * any size.
   */
  readonly inRounds: BoundedMap<number>;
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
    let known = this.workers.get(worker);
    if (known?.token !== token) {
      known = {
        token,
        actors: new BoundedMap(this.bytesMax),
        inRounds: new BoundedMap(ROUNDS_KEPT),
      };
      this.workers.set(worker, known);
    }
    known.actors.set(actor, seq, bytes);
    if (isInRounds) known.inRounds.set(actor, seq, 1);
    else known.inRounds.delete(actor);
  }

  /** The worker is gone, and so is what its threads kept. */
  forget(worker: string): void {
    this.workers.delete(worker);
  }

  clear(): void {
    this.workers.clear();
  }
}
