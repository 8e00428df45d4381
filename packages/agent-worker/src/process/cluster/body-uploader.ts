/**
 * Stores a large output in chunks on the coordinators before its reference is proposed.
 *
 * - B4: A chunk is stored when a majority of the coordinators has it on disk. The others get it too
 *   if they answer soon.
 * - B5: An upload is repeated until then, like a proposal. It ends early only if the step was ended
 *   (`signal`).
 * - B6: Coordinators delete chunks without a reference after a grace time. Chunks that were stored
 *   longer ago than half of it are sent again before the reference is used.
 */
import { type BodyRef, limits, pause, Semaphore, splitBody, untilAnswered } from "@triad/protocol";
import type { Logger } from "pino";
import type { Bus, Clock } from "../../ports.ts";
import { sha256 } from "../../sha256.ts";
import type { CoordinatorDirectory } from "./coordinator-directory.ts";

/** Stores texts outside the log. */
export interface BodyUploader {
  /** Resolves with the reference once the log may use it. Rejects only when `signal` fires. */
  upload(text: string, signal: AbortSignal): Promise<BodyRef>;
}

export interface BodyUploaderOptions {
  readonly bus: Bus;
  readonly clock: Clock;
  readonly directory: CoordinatorDirectory;
  readonly log: Logger;
}

/**
 * How long a coordinator may take to write a chunk. After that and the directory's pace, it is
 * asked again. A late confirmation counts too.
 */
const WRITE_MS = 1_500;
/**
 * Extra time for coordinators beyond the majority. They can fetch missing chunks from the others
 * later.
 */
const STRAGGLER_WAIT_MS = 150;
/** Maximum number of uploads at the same time, because each output is held in memory. */
const UPLOADS_AT_ONCE = 4;
/**
 * Chunks are sent again in parallel (rule B6). One by one, they would expire as fast as they are
 * sent.
 */
const REPEATS_AT_ONCE = 8;

/** Sends one chunk after the other. */
interface Sender {
  readonly quorum: Quorum;
  /** The coordinators that have not answered it yet. It sends them no further chunk. */
  readonly busy: Set<string>;
}

export class NatsBodyUploader implements BodyUploader {
  private readonly options: BodyUploaderOptions;
  private readonly uploads = new Semaphore(UPLOADS_AT_ONCE);

  constructor(options: BodyUploaderOptions) {
    this.options = options;
  }

  upload(text: string, signal: AbortSignal): Promise<BodyRef> {
    return this.uploads.run(() => {
      signal.throwIfAborted();
      return this.store(text.toWellFormed(), signal);
    });
  }

  private async store(text: string, signal: AbortSignal): Promise<BodyRef> {
    const { clock } = this.options;
    const { body, chunks } = splitBody(text, new TextEncoder().encode(text), sha256);
    const quorum = new Quorum();
    const sentAtMs = new Map<string, number>();
    const listOlderThan = (ms: number): readonly [string, Uint8Array][] =>
      [...chunks].filter(([hash]) => clock.monotonicMs() - Number(sentAtMs.get(hash)) >= ms);
    const send = async (queue: Iterable<[string, Uint8Array]>): Promise<void> => {
      const busy = new Set<string>();
      for (const [hash, bytes] of queue) {
        sentAtMs.set(hash, clock.monotonicMs());
        await this.storeChunk(hash, bytes, { quorum, busy }, signal);
      }
    };

    await send(chunks);

    // Also send the chunks that are due soon. Otherwise some chunk would always be due, for ever.
    while (listOlderThan(quorum.graceMs / 2).length > 0) {
      const queue = listOlderThan(quorum.graceMs / 4).values();
      await Promise.all(Array.from({ length: REPEATS_AT_ONCE }, () => send(queue)));
    }
    return body;
  }

  /** Sends one chunk until a majority of the coordinators has it on disk (rules B4 and B5). */
  private async storeChunk(
    hash: string,
    bytes: Uint8Array,
    { quorum, busy }: Sender,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, directory } = this.options;
    const stored = new Set<string>();
    const quorumReached = Promise.withResolvers<void>();
    await untilAnswered<void>({
      clock,
      signal,
      ask: async () => {
        const missing = directory.coordinators.filter((id) => !stored.has(id) && !busy.has(id));
        const replies = missing.map(async (id) => {
          const { promise: replyOrTimeout, resolve } = Promise.withResolvers<void>();
          const cancel = clock.schedule(WRITE_MS + directory.paceMs, resolve);
          busy.add(id);
          void this.put(id, hash, bytes, quorum).then((isStored) => {
            if (isStored) stored.add(id);
            if (quorum.isReached(stored.size)) quorumReached.resolve();
            cancel();
            resolve();
          });
          await replyOrTimeout;
          if (!stored.has(id)) directory.silent.add(id);
          busy.delete(id);
        });
        const all = Promise.all(replies);
        await Promise.race([all, quorumReached.promise]);
        if (!quorum.isReached(stored.size)) {
          await directory.refresh();
          return { kind: "again" };
        }
        const awaited = missing.flatMap((id, i) => (directory.silent.has(id) ? [] : [replies[i]]));
        await Promise.race([Promise.all(awaited), pause(clock, STRAGGLER_WAIT_MS)]);
        return { kind: "answer", value: undefined };
      },
    });
  }

  /** Returns true if that coordinator now has the chunk on disk. */
  private async put(id: string, hash: string, bytes: Uint8Array, quorum: Quorum): Promise<boolean> {
    const { bus, directory } = this.options;
    try {
      const reply = await bus.request(
        directory.subjects.chunk(id),
        { kind: "chunkPut", hash, bytes },
        limits.LATE_ANSWER_MS,
      );
      if (
        reply.kind !== "reply" ||
        reply.message.kind !== "chunkStored" ||
        reply.message.hash !== hash
      )
        return false;
      quorum.heard(reply.message);
      directory.silent.delete(id);
      return true;
    } catch (error) {
      // An error of the bus counts as silence, so that the upload goes on.
      this.options.log.error(
        { error: error instanceof Error ? error.message : String(error) },
        "a chunk could not be sent",
      );
      return false;
    }
  }
}

/** The number of voting coordinators and their grace time, as learned from their confirmations. */
class Quorum {
  graceMs: number = Number.POSITIVE_INFINITY;
  private voters = 0;

  heard({ voters, graceMs }: { readonly voters: number; readonly graceMs: number }): void {
    this.voters = Math.max(this.voters, voters);
    this.graceMs = Math.min(this.graceMs, graceMs);
  }

  isReached(count: number): boolean {
    return this.voters > 0 && count > this.voters / 2;
  }
}
