/**
 * Receives one answer over NATS. Pieces are put in order and passed on as the body of a Response.
 * Each is acknowledged when it is read, so that a slow reader is not sent too much.
 *
 * - I1: If a piece is missing, the answer fails, because NATS repeats nothing. The caller must ask
 *   again.
 * - I2: After API_SILENT_MS of silence, the answer fails, because a coordinator sends beats more
 *   often. After two missed beats, the last acknowledgement is sent again as a request. If the
 *   coordinator is gone, nats-server then reports that nobody is listening.
 */
import { type ApiAnswer, limits } from "@triad/protocol";
import { later } from "./later.ts";

export interface AnswerPorts {
  /**
   * All pieces up to `n` have been read. `asks`: send it as a request, to learn whether anybody is
   * listening.
   */
  took(n: number, asks: boolean): void;
  /** The reader stopped before the end of the answer. */
  stop(): void;
  /** Nothing more is expected. */
  ended(): void;
}

export class IncomingAnswer {
  readonly response: Promise<Response>;
  readonly #pendingResponse: PromiseWithResolvers<Response> = later();
  readonly #ports: AnswerPorts;
  #queue: ApiAnswer[] = [];
  /** The sequence number of the latest piece. Pieces count from 1. */
  #lastReceived = 0;
  #lastAcknowledged = 0;
  #heardAtMs: number;
  #wake: (() => void) | undefined;
  #error: Error | undefined;
  /** No more pieces will arrive, though the reader may still have some in the queue. */
  #hasEnded = false;

  constructor(ports: AnswerPorts, nowMs: number) {
    this.#ports = ports;
    this.#heardAtMs = nowMs;
    this.response = this.#pendingResponse.promise;
  }

  receive(piece: ApiAnswer, nowMs: number): void {
    if (this.#hasEnded || piece.n <= this.#lastReceived) return;
    // A piece is missing (I1).
    if (piece.n > this.#lastReceived + 1) {
      this.fail(new Error(`piece ${this.#lastReceived + 1} of an answer over NATS was lost`));
      return;
    }
    this.#lastReceived = piece.n;
    this.#heardAtMs = nowMs;
    if (piece.head !== undefined) this.#pendingResponse.resolve(this.#buildResponse(piece.head));
    // An empty piece is acknowledged at once, unless earlier pieces still wait for the reader.
    if (piece.bytes.length === 0 && !piece.last && this.#queue.length === 0)
      this.#acknowledge(piece.n);
    else this.#queue.push(piece);
    if (piece.last) this.#finish();
    this.#wakeUp();
  }

  /** Checks for silence (I2). The coordinator is not silent while pieces wait for the reader. */
  check(nowMs: number): void {
    if (this.#hasEnded || this.#queue.length > 0) return;
    const silentMs = nowMs - this.#heardAtMs;
    if (silentMs > limits.API_SILENT_MS)
      this.fail(new Error(`the coordinator sent nothing for ${limits.API_SILENT_MS} ms`));
    else if (silentMs > 2 * limits.API_BEAT_MS) this.#ports.took(this.#lastAcknowledged, true);
  }

  /** Fails the answer, and tells the coordinator to stop. */
  fail(error: Error): void {
    if (this.#error !== undefined) return;
    this.#error = error;
    this.#queue = [];
    if (!this.#hasEnded) this.#ports.stop();
    this.#finish();
    this.#pendingResponse.promise.catch(() => undefined); // perhaps only the body is being awaited
    this.#pendingResponse.reject(error);
    this.#wakeUp();
  }

  #acknowledge(n: number): void {
    this.#lastAcknowledged = n;
    this.#ports.took(n, false);
  }

  #finish(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#ports.ended();
  }

  #wakeUp(): void {
    this.#wake?.();
    this.#wake = undefined;
  }

  #buildResponse({
    status,
    contentType,
    retryAfter,
    headers: extraHeaders,
  }: NonNullable<ApiAnswer["head"]>): Response {
    const headers = {
      ...extraHeaders,
      "content-type": contentType,
      ...(retryAfter === "" ? {} : { "retry-after": retryAfter }),
    };
    const body = new ReadableStream<Uint8Array<ArrayBuffer>>(
      {
        pull: (controller) => this.#pull(controller),
        cancel: () => this.fail(new Error("the reader cancelled the answer")),
      },
      { highWaterMark: 0 },
    );
    return new Response(body, { status, headers });
  }

  /** Delivers the next piece with bytes, or the end. */
  async #pull(controller: ReadableStreamDefaultController<Uint8Array<ArrayBuffer>>): Promise<void> {
    for (;;) {
      if (this.#error !== undefined) throw this.#error;
      const piece = this.#queue.shift();
      if (piece === undefined) {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
        continue;
      }
      if (!piece.last) this.#acknowledge(piece.n);
      // A copy, because the bytes are a view into a larger buffer of the NATS client.
      if (piece.bytes.length > 0) controller.enqueue(piece.bytes.slice());
      if (piece.last) controller.close();
      if (piece.bytes.length > 0 || piece.last) return;
    }
  }
}
