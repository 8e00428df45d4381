/**
 * Sends one tenant's webhook messages to one URL, several at a time, and retries each message until
 * it is accepted.
 *
 * - Q1: The log only records the position up to which all messages were accepted. After a change of
 *   leader, some later messages are sent again, with the same ids.
 * - Q2: A receiver that rejects some messages still gets the others. New messages come first, and
 *   retries take at most half of the concurrent requests.
 * - Q3: The messages of one group are sent in order. Each waits until the previous one is accepted.
 */
import { TimerQueue } from "../../leader/duties/timer-queue.ts";
import type { Clock } from "../../ports.ts";
import { MessageOrder } from "./message-order.ts";

/** The most concurrent requests, and how many of them may be retries. */
export const SENDING_MAX = 8;
const RETRYING_MAX = 4;
/** The most messages that are examined in one go, because each one reads the state. */
const ADMITTED_MAX = 256;
export const BACKOFF_MS_MIN = 2_000;
export const BACKOFF_MS_MAX: number = 10 * 60_000;
/**
 * Jitter: a backoff is randomly shortened by up to this share, so that messages that were rejected
 * together are not retried together.
 */
const JITTER = 0.25;

/**
 * Sends message `n`. Resolves with true if it needs no retry. Otherwise resolves with the
 * milliseconds for which the receiver wants no requests (Retry-After), or with 0.
 */
export type Delivery = (n: number) => Promise<true | number>;

export interface AddressPorts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly deliver: Delivery;
  /**
   * Takes one of the request slots that all queues share. Returns a function that frees the slot,
   * or undefined if none is free.
   */
  readonly take: () => (() => void) | undefined;
  readonly random: () => number;
  /** Absent if the order does not matter (Q3). */
  readonly findGroup?: (n: number) => string | undefined;
}

export class AddressQueue {
  private readonly ports: AddressPorts;
  /** Number of a message that was admitted and not accepted → its failed tries. */
  private readonly pending = new Map<number, number>();
  /** The scheduled retries. The `task` of a timer is the number of a message. */
  private readonly retryTimers = new TimerQueue();
  private readonly order = new MessageOrder();
  /** Those of `pending` whose first try may begin. */
  private readonly ready = new Set<number>();
  private next: number;
  private end = 0;
  private inFlight = 0;
  private retriesInFlight = 0;
  private pausedUntilMs = 0;
  private isClosed = false;

  constructor(first: number, ports: AddressPorts) {
    this.ports = ports;
    this.next = first;
  }

  /** The first message that is not accepted yet. */
  get position(): number {
    // Numbers are added in order, so the first of the map is the lowest.
    const [lowest = this.next] = this.pending.keys();
    return lowest;
  }

  /** Messages that are not accepted yet. */
  get size(): number {
    return this.pending.size + Math.max(0, this.end - this.next);
  }

  /**
   * Takes the outbox's current range, and sends what is due. Call this periodically.
   * @param first the oldest message that is kept
   * @param end the number after the last message
   */
  pass(first: number, end: number): void {
    this.next = Math.max(this.next, first);
    this.end = end;
    for (const n of this.pending.keys()) {
      if (n >= first) break;
      this.finish(n);
    }
    this.sendMore(true);
  }

  close(): void {
    this.isClosed = true;
  }

  /**
   * @param mayRetry false after a failure, so that a receiver that is down is not retried as fast
   *   as it rejects requests
   */
  private sendMore(mayRetry: boolean): void {
    const nowMs = this.ports.clock.monotonicMs();
    while (!this.isClosed && nowMs >= this.pausedUntilMs && this.inFlight < SENDING_MAX) {
      const fresh = this.findReady();
      const isNew = fresh !== undefined;
      const isDue =
        mayRetry &&
        this.retriesInFlight < RETRYING_MAX &&
        (this.retryTimers.nextAt ?? Number.POSITIVE_INFINITY) <= nowMs;
      const releaseSlot = isNew || isDue ? this.ports.take() : undefined;
      if (releaseSlot === undefined) return;
      // One request is reserved for retries, even if new messages keep coming.
      const isRetry = !isNew || (isDue && this.retriesInFlight === 0);
      const n = isRetry ? Number(this.retryTimers.takeDue(nowMs, 1)[0]?.task) : fresh;
      this.ready.delete(n);
      if (this.pending.has(n)) void this.send(n, isRetry ? 1 : 0, releaseSlot);
      else releaseSlot();
    }
  }

  private findReady(): number | undefined {
    const end = Math.min(this.end, this.next + ADMITTED_MAX);
    while (this.ready.size === 0 && this.next < end) {
      const n = this.next++;
      this.pending.set(n, 0);
      if (this.order.admit(n, this.ports.findGroup?.(n))) this.ready.add(n);
    }
    const [first] = this.ready;
    return first;
  }

  /** The message was accepted, or is no longer kept. */
  private finish(n: number): void {
    this.pending.delete(n);
    this.ready.delete(n);
    const following = this.order.finish(n);
    if (following !== undefined) this.ready.add(following);
  }

  private async send(n: number, repeating: number, releaseSlot: () => void): Promise<void> {
    const { clock, deliver, random } = this.ports;
    this.inFlight++;
    this.retriesInFlight += repeating;
    const outcome = await deliver(n);
    this.inFlight--;
    this.retriesInFlight -= repeating;
    releaseSlot();
    const tries = this.pending.get(n);
    if (outcome === true) this.finish(n);
    else if (tries !== undefined) {
      const nowMs = clock.monotonicMs();
      this.pending.set(n, tries + 1);
      this.pausedUntilMs = Math.max(this.pausedUntilMs, nowMs + outcome);
      this.retryTimers.add({
        at: nowMs + Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN * 2 ** tries) * (1 - JITTER * random()),
        task: String(n),
      });
    }
    this.sendMore(outcome === true);
  }
}
