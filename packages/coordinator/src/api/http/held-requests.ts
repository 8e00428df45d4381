/**
 * Manages requests that stay open: `?wait` and event streams. Limits their number, and ends each
 * one when its client disconnects, the server closes, or its sender loses access.
 */
import type { ServerResponse } from "node:http";
import { TriadError } from "@triad/protocol";
import { SharedSlots } from "./shared-slots.ts";

export interface HeldRequest {
  /**
   * Aborted when the client disconnects or the server closes. If the sender has lost access, the
   * signal's reason is a TriadError.
   */
  readonly signal: AbortSignal;
  /** Frees the slot. Must be called once, however the request ends. */
  release(): void;
}

export class HeldRequests {
  readonly #held = new Set<AbortController>();
  readonly #senders = new WeakMap<
    ServerResponse,
    { readonly space: string; readonly check: () => Promise<void> }
  >();
  readonly #slots: SharedSlots;
  readonly #recheckMs: number;
  #closing = false;

  constructor(max: number, recheckMs: number) {
    this.#slots = new SharedSlots(max);
    this.#recheckMs = recheckMs;
  }

  /**
   * Registers the tenant (`space`) of a request that has passed its access check.
   * @param check rejects if the sender may not send this request. It is repeated while the request
   * is held.
   */
  checked(response: ServerResponse, space: string, check: () => Promise<void>): void {
    this.#senders.set(response, { space, check });
  }

  get closing(): boolean {
    return this.#closing;
  }

  get count(): number {
    return this.#held.size;
  }

  /** Throws TRIAD_OVERLOADED if too many requests are open. */
  hold(response: ServerResponse): HeldRequest {
    const held = this.tryHold(response);
    if (held !== undefined) return held;
    throw new TriadError(
      "TRIAD_OVERLOADED",
      "Too many requests are open at this coordinator. Repeat this one later.",
    );
  }

  /** Returns nothing if too many requests are open. */
  tryHold(response: ServerResponse): HeldRequest | undefined {
    const { space = "", check } = this.#senders.get(response) ?? {};
    const releaseSlot = this.#slots.take(space);
    if (releaseSlot === undefined) return undefined;
    const controller = new AbortController();
    const abort = (): void => controller.abort();
    // "close" is also emitted after a normal end, but release() has removed the listener by then.
    response.once("close", abort);
    this.#held.add(controller);
    const recheckTimer = setInterval(
      () => void check?.().catch((error: unknown) => isRefusal(error) && controller.abort(error)),
      this.#recheckMs,
    );
    if (this.#closing || response.destroyed) controller.abort();
    return {
      signal: controller.signal,
      release: () => {
        clearInterval(recheckTimer);
        response.off("close", abort);
        if (this.#held.delete(controller)) releaseSlot();
      },
    };
  }

  /** Ends all held requests, because the server is closing. */
  close(): void {
    this.#closing = true;
    for (const controller of this.#held) controller.abort();
  }
}

/**
 * Whether the sender has lost access. Other errors only mean that it can't be checked right now.
 */
const isRefusal = (error: unknown): boolean =>
  error instanceof TriadError && (error.status === 401 || error.status === 403);
