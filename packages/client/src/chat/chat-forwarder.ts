/**
 * Forwards the requests of `chatHandler` to a coordinator, and tries the next coordinator if one
 * fails. Unlike `TriadClient`, it returns a coordinator's error response unchanged, and it does not
 * wait for a cluster that is down.
 */
import { describeProxyAnswer, readErrorPart } from "@triad/protocol/words";
import { AddressTurns } from "../address-turns.ts";
import { backOffMs } from "../back-off.ts";
import { retryAfterOf } from "../errors.ts";
import { pause } from "../pause.ts";
import { RETRY_MS_DEFAULT, TRY_MS_DEFAULT } from "../request-sender.ts";
import type { Fetch } from "../transport.ts";
import { createTryHeader, type TryHeader } from "../try-header.ts";

/**
 * The statuses after which the next coordinator is tried. A coordinator that is not ready responds
 * with 503. The other two come from a proxy in front of a coordinator.
 */
const FAILOVER_STATUSES: ReadonlySet<number> = new Set([502, 503, 504]);
/** A deletion waits for the undos of its chat. */
const DELETE_MS = 40_000;

interface ForwardInit extends RequestInit {
  readonly signal: AbortSignal;
}

export class ChatForwarder {
  readonly #addresses: readonly string[];
  readonly #fetch: Fetch;
  readonly #balancer: AddressTurns;

  constructor(addresses: readonly string[], fetch: Fetch) {
    this.#addresses = addresses;
    // The `fetch` of some runtimes refuses to be called as a method.
    this.#fetch = (url, init) => fetch(url, init);
    this.#balancer = new AddressTurns({ addresses, fetch: this.#fetch });
  }

  /**
   * Waits out a short overload.
   * @param isRoundRobin if false, the first healthy coordinator gets the request
   */
  async send(target: string, init: ForwardInit, isRoundRobin: boolean = false): Promise<Response> {
    const tryHeader = createTryHeader();
    const endMs = performance.now() + RETRY_MS_DEFAULT;
    for (let tries = 1; ; tries++) {
      const first = isRoundRobin ? this.#balancer.takeTurn() : this.#balancer.findReady(0);
      const response = await this.#tryEach(first, target, init, tryHeader);

      const { retryAfterMs = 0 } = retryAfterOf(response.headers);
      const waitMs = Math.max(retryAfterMs, backOffMs(tries, 1, Math.random()));
      const isOverloaded = response.headers.get("triad-error-code") === "TRIAD_OVERLOADED";
      if (!isOverloaded || performance.now() + waitMs > endMs) {
        return response;
      }
      await response.body?.cancel();
      await pause(waitMs, init.signal);
    }
  }

  async #tryEach(
    first: number,
    target: string,
    init: ForwardInit,
    tryHeader: TryHeader,
  ): Promise<Response> {
    init.signal.throwIfAborted();
    const addresses = this.#addresses;
    const limitMs = init.method === "DELETE" ? DELETE_MS : TRY_MS_DEFAULT;
    const beganAtMs = performance.now();
    let response: Response | undefined;
    for (let tries = 1, isLast = false; !isLast; tries++) {
      const address = addresses[(first + tries - 1) % addresses.length] ?? "";
      isLast = tries >= this.#balancer.countTriesNeeded(beganAtMs);
      // The last try has no timeout, so a request that is slow everywhere can still succeed.
      const isLastChance = isLast && response === undefined;
      const timeout = new AbortController();
      const timer = isLastChance ? undefined : setTimeout(() => timeout.abort(), limitMs);
      try {
        response = await replaceProxyError(
          await this.#fetch(`${address}${target}`, {
            ...init,
            headers: new Headers([...new Headers(init.headers), ...Object.entries(tryHeader())]),
            signal: isLastChance ? init.signal : AbortSignal.any([init.signal, timeout.signal]),
          }),
        );
        if (!FAILOVER_STATUSES.has(response.status)) {
          this.#balancer.noteAnswer(address, response);
          return response;
        }
        // More tries without a backoff would add to the load of a busy cluster.
        isLast ||= tries >= addresses.length && response.headers.has("retry-after");
      } catch {
        init.signal.throwIfAborted();
      } finally {
        clearTimeout(timer);
      }
      this.#balancer.noteFailure(address);
    }
    return (
      response ?? new Response("The agents can't be reached. Try again later.", { status: 503 })
    );
  }
}

/** Replaces a proxy's error page, which the chat UI would show as HTML source. */
async function replaceProxyError(response: Response): Promise<Response> {
  const { status } = response;
  if (status < 400 || response.headers.has("triad-error-code")) return response;
  const text = await response.text();
  if (readErrorPart(text) !== undefined) return new Response(text, response);
  const headers = new Headers({ "triad-error-code": "TRIAD_CLUSTER_UNREACHABLE" });
  const retryAfter = response.headers.get("retry-after");
  if (retryAfter !== null) headers.set("retry-after", retryAfter);
  return new Response(describeProxyAnswer(status), { status, headers });
}
