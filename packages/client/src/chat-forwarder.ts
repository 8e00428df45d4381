/**
 * Passes the requests of `chatHandler` on to a coordinator. Unlike the client, it returns a refusal
 * as it came, and it does not wait for a cluster that is down.
 */
import { AddressTurns } from "./address-turns.ts";
import { backOffMs } from "./back-off.ts";
import { retryAfterOf } from "./errors.ts";
import { pause } from "./pause.ts";
import { RETRY_MS_DEFAULT, TRY_MS_DEFAULT } from "./request-sender.ts";
import type { Fetch } from "./transport.ts";
import { createTryHeader, type TryHeader } from "./try-header.ts";

/** A coordinator that is not ready answers 503. The others are from a proxy before one. */
const ANOTHER_CAN: ReadonlySet<number> = new Set([502, 503, 504]);
/** A deletion waits for the undos of its chat. */
const DELETE_MS = 40_000;

interface Forwarded extends RequestInit {
  readonly signal: AbortSignal;
}

export class ChatForwarder {
  readonly #addresses: readonly string[];
  readonly #fetch: Fetch;
  readonly #turns: AddressTurns;

  constructor(addresses: readonly string[], fetch: Fetch) {
    this.#addresses = addresses;
    // The `fetch` of some runtimes refuses to be called as a method.
    this.#fetch = (url, init) => fetch(url, init);
    this.#turns = new AddressTurns({ addresses, fetch: this.#fetch });
  }

  /** Waits out a short overload. @param isSpread the coordinators take turns with such requests */
  async send(target: string, init: Forwarded, isSpread: boolean = false): Promise<Response> {
    const tryHeader = createTryHeader();
    const endMs = performance.now() + RETRY_MS_DEFAULT;
    for (let tries = 1; ; tries++) {
      const first = isSpread ? this.#turns.takeTurn() : this.#turns.findReady(0);
      const answer = await this.#tryEach(first, target, init, tryHeader);

      const { retryAfterMs = 0 } = retryAfterOf(answer.headers);
      const waitMs = Math.max(retryAfterMs, backOffMs(tries, 1, Math.random()));
      const isOverloaded = answer.headers.get("triad-error-code") === "TRIAD_OVERLOADED";
      if (!isOverloaded || performance.now() + waitMs > endMs) {
        return answer;
      }
      await answer.body?.cancel();
      await pause(waitMs, init.signal);
    }
  }

  async #tryEach(
    first: number,
    target: string,
    init: Forwarded,
    tryHeader: TryHeader,
  ): Promise<Response> {
    init.signal.throwIfAborted();
    const order = [...this.#addresses.slice(first), ...this.#addresses.slice(0, first)];
    const limitMs = init.method === "DELETE" ? DELETE_MS : TRY_MS_DEFAULT;
    let answer: Response | undefined;
    for (const [n, address] of order.entries()) {
      // A request that is slow at every coordinator must still succeed.
      const isLastHope = n === order.length - 1 && answer === undefined;
      const late = new AbortController();
      const timer = isLastHope ? undefined : setTimeout(() => late.abort(), limitMs);
      try {
        answer = await this.#fetch(`${address}${target}`, {
          ...init,
          headers: new Headers([...new Headers(init.headers), ...Object.entries(tryHeader())]),
          signal: isLastHope ? init.signal : AbortSignal.any([init.signal, late.signal]),
        });
        if (!ANOTHER_CAN.has(answer.status)) {
          this.#turns.noteAnswer(address);
          return answer;
        }
      } catch {
        init.signal.throwIfAborted();
      } finally {
        clearTimeout(timer);
      }
      this.#turns.noteFailure(address);
    }
    return answer ?? new Response("The agents can't be reached. Try again later.", { status: 503 });
  }
}
