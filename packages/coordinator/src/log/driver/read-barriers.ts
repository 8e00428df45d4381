/**
 * Tracks linearizable reads that wait for their index. Reads share numbered ReadIndex requests. The
 * answer to a request is valid for every read that began before the request was sent, however late
 * it comes.
 *
 * - Only a few requests are unanswered at a time, and further reads share the next one. So the
 *   number of reads does not add to the work of a slow leader.
 * - Every promise is settled: by an index, by loss of leadership, by timeout, or when the driver
 *   stops.
 * - The context of a request contains a random number drawn at the start of the process. An answer
 *   to an earlier process of this node may have a stale index, and so matches no request.
 */
import { limits } from "@triad/protocol";
import { BUSY_LEADER_MS } from "@triad/protocol/internal";
import type { Clock } from "../../ports.ts";
import type { ReadState } from "../../raft/types.ts";
import { ReadIndexError, type ReadIndexFailure } from "./ports.ts";

/** Most reads waiting at the same time. Further ones are refused. */
const READS_MAX = 65_536;
const UNANSWERED_REQUESTS_MAX = 2;
/** A request or its answer may be lost. Another request is sent after this time. */
const REPEAT_MS = 600;
const CONTEXT_BYTES = 16;

interface WaitingRead {
  /** The number of the first request whose answer is valid for this read. */
  readonly firstRequest: number;
  readonly sinceMs: number;
  readonly resolve: (index: number) => void;
  readonly reject: (error: ReadIndexError) => void;
}

export class ReadBarriers {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #nonce: readonly [number, number];
  /** Oldest first. */
  readonly #reads: WaitingRead[] = [];
  #lastRequest = 0;
  #lastRequestMs = 0;
  /** No request up to this number needs an answer any more. */
  #lastSettledRequest = 0;
  /** When an entry was last committed. A leader that commits entries is busy, and not lost. */
  #lastCommitMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, "monotonicMs">, rng: () => number) {
    const draw = (): number => Math.floor(rng() * 0x1_0000_0000);
    this.#clock = clock;
    this.#nonce = [draw(), draw()];
  }

  get waiting(): number {
    return this.#reads.length;
  }

  add(): Promise<number> {
    if (this.#reads.length >= READS_MAX) return Promise.reject(new ReadIndexError("busy"));
    const firstRequest = this.#lastRequest + 1;
    const sinceMs = this.#clock.monotonicMs();
    return new Promise((resolve, reject) => {
      this.#reads.push({ firstRequest, sinceMs, resolve, reject });
    });
  }

  /** Sends a request if one is due. `send` returns the reason if the core has dropped it. */
  ask(send: (context: Uint8Array) => ReadIndexFailure | undefined): void {
    const newest = this.#reads.at(-1);
    if (newest === undefined) return;

    const nowMs = this.#clock.monotonicMs();
    const hasNewReads = newest.firstRequest > this.#lastRequest;
    const hasRoom = this.#lastRequest - this.#lastSettledRequest < UNANSWERED_REQUESTS_MAX;
    const isOverdue = nowMs - this.#lastRequestMs >= REPEAT_MS;
    if (!(hasNewReads && hasRoom) && !isOverdue) return;

    this.#lastRequest++;
    this.#lastRequestMs = nowMs;
    const failure = send(this.#encodeContext(this.#lastRequest));
    if (failure !== undefined) this.failAsked(failure);
  }

  answer({ index, requestContext }: ReadState): void {
    const request = this.#decodeRequestNumber(requestContext);
    if (request === undefined) return;
    for (const { resolve } of this.#settleUpTo(request)) resolve(index);
  }

  noteCommit(): void {
    this.#lastCommitMs = this.#clock.monotonicMs();
  }

  /** Fails the reads that have waited for too long. */
  tick(): void {
    if (this.#reads.length === 0) return;
    const nowMs = this.#clock.monotonicMs();
    const isLeaderBusy = nowMs - this.#lastCommitMs < limits.FORWARD_MS;
    const waitMsMax = isLeaderBusy ? BUSY_LEADER_MS : limits.SILENT_LEADER_MS;
    const expired = this.#takeWhile(({ sinceMs }) => nowMs - sinceMs >= waitMsMax);
    rejectAll(expired, "timeout");
  }

  /** Fails the reads for which a request was sent. The others go to the next leader. */
  failAsked(reason: ReadIndexFailure): void {
    rejectAll(this.#settleUpTo(this.#lastRequest), reason);
  }

  failAll(reason: ReadIndexFailure): void {
    rejectAll(this.#reads.splice(0), reason);
  }

  #settleUpTo(request: number): readonly WaitingRead[] {
    this.#lastSettledRequest = Math.max(this.#lastSettledRequest, request);
    return this.#takeWhile(({ firstRequest }) => firstRequest <= request);
  }

  #takeWhile(matches: (read: WaitingRead) => boolean): readonly WaitingRead[] {
    const end = this.#reads.findIndex((read) => !matches(read));
    return this.#reads.splice(0, end === -1 ? this.#reads.length : end);
  }

  #encodeContext(counter: number): Uint8Array {
    const bytes = new Uint8Array(CONTEXT_BYTES);
    const view = new DataView(bytes.buffer);
    view.setUint32(0, this.#nonce[0], true);
    view.setUint32(4, this.#nonce[1], true);
    view.setFloat64(8, counter, true);
    return bytes;
  }

  #decodeRequestNumber(context: Uint8Array): number | undefined {
    if (context.length !== CONTEXT_BYTES) return undefined;
    const view = new DataView(context.buffer, context.byteOffset, CONTEXT_BYTES);
    if (view.getUint32(0, true) !== this.#nonce[0] || view.getUint32(4, true) !== this.#nonce[1])
      return undefined;
    return view.getFloat64(8, true);
  }
}

function rejectAll(reads: readonly WaitingRead[], reason: ReadIndexFailure): void {
  for (const { reject } of reads) reject(new ReadIndexError(reason));
}
