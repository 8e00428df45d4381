/**
 * Round-robin load balancing over the coordinators' addresses. Serving a chat costs a coordinator
 * more than committing it, and the leader has the most other work. So chats are spread over the
 * followers, and the leader gets them only if no follower is ready.
 *
 * After a failure, an address is avoided until a probe of `/readyz` succeeds. Probes run in the
 * background, so no request waits for one.
 */
import { LEADER_HEADER } from "@triad/protocol/words";
import type { Transport } from "./transport.ts";

const PROBE_INTERVAL_MS = 2_000;
const PROBE_LIMIT_MS = 5_000;
/** One address may be a load balancer, so it gets as many tries as a cluster of three would. */
export const TRIES_MIN = 3;
/**
 * If other requests get responses, some coordinator works. A load balancer may still choose the
 * frozen one several times in a row.
 */
const TRIES_WHILE_OTHERS_SUCCEED = 8;

export class AddressTurns {
  readonly #transport: Pick<Transport, "addresses" | "fetch">;
  /** The failed addresses, each with the earliest time of its next probe. */
  readonly #unhealthy = new Map<string, number>();
  /** The address that has last answered as the leader. */
  #leader: string | undefined;
  #nextIndex = 0;
  #lastResponseAtMs: number = Number.NEGATIVE_INFINITY;

  constructor(transport: Pick<Transport, "addresses" | "fetch">) {
    this.#transport = transport;
  }

  /** The index of the address that gets the next chat. */
  takeTurn(): number {
    this.#probeUnhealthy();
    const at = this.findFollower(this.#nextIndex);
    this.#nextIndex = at + 1;
    return at;
  }

  /**
   * The index of the first ready address at or after `from`. If none is ready, any address counts.
   */
  findReady(from: number): number {
    const { addresses } = this.#transport;
    const order = addresses.map((_, n) => (from + n) % addresses.length);
    return order.find((at) => !this.#unhealthy.has(addresses[at] ?? "")) ?? from % addresses.length;
  }

  /** Like `findReady`, but skips the leader if another address is ready. */
  findFollower(from: number): number {
    const at = this.findReady(from);
    return this.#transport.addresses[at] === this.#leader ? this.findReady(at + 1) : at;
  }

  noteFailure(address: string): void {
    if (this.#transport.addresses.length > 1) {
      this.#unhealthy.set(address, performance.now() + PROBE_INTERVAL_MS);
    }
  }

  noteAnswer(address: string, { headers }: Response): void {
    if (headers.has(LEADER_HEADER)) this.#leader = address;
    else if (this.#leader === address) this.#leader = undefined;
    this.#unhealthy.delete(address);
    this.#lastResponseAtMs = performance.now();
  }

  /** How many tries without a response a request makes at least, if it began at `sinceMs`. */
  countTriesNeeded(sinceMs: number): number {
    const tries = this.#lastResponseAtMs > sinceMs ? TRIES_WHILE_OTHERS_SUCCEED : TRIES_MIN;
    return Math.max(tries, this.#transport.addresses.length);
  }

  #probeUnhealthy(): void {
    for (const [address, dueMs] of this.#unhealthy) {
      if (!this.#transport.addresses.includes(address)) {
        this.#unhealthy.delete(address);
      } else if (performance.now() >= dueMs) {
        this.#unhealthy.set(address, performance.now() + PROBE_LIMIT_MS);
        this.#probe(address).catch(() => this.noteFailure(address));
      }
    }
  }

  async #probe(address: string): Promise<void> {
    const signal = AbortSignal.timeout(PROBE_LIMIT_MS);
    const response = await this.#transport.fetch(`${address}/readyz`, { signal });
    await response.body?.cancel();
    // A proxy may keep this route to itself, and answer 404.
    if (response.status < 500) {
      this.noteAnswer(address, response);
    } else {
      this.noteFailure(address);
    }
  }
}
