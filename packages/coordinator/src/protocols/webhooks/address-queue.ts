/**
 * Sends the messages of one address, several at a time, and repeats each until it is accepted.
 *
 * Q1: The log only knows up to where everything was accepted. After a change of the leader, some later messages are sent again, with the same ids.
 * Q2: An address that refuses one message still gets the others.
 */
import type { Clock } from "../../ports.ts";

/** Requests at a time, and messages that are read ahead. */
const SENDING_MAX = 8;
const PENDING_MAX = 1_000;
const PAUSE_MS_MIN = 2_000;
const PAUSE_MS_MAX = 10 * 60_000;

export type Delivery = (n: number) => Promise<boolean>;

interface Pending {
  tries: number;
  /** Monotonic time of the next try. */
  at: number;
  sending: boolean;
}

export class AddressQueue {
  private readonly clock: Pick<Clock, "monotonicMs">;
  /** Resolves with whether the message needs no further try. */
  private readonly deliver: Delivery;
  private readonly pending = new Map<number, Pending>();
  private next: number;

  constructor(clock: Pick<Clock, "monotonicMs">, first: number, deliver: Delivery) {
    this.clock = clock;
    this.next = first;
    this.deliver = deliver;
  }

  /** The first message that is not accepted yet. */
  get position(): number {
    // Numbers are added in order, so the first of the map is the lowest.
    const [lowest = this.next] = this.pending.keys();
    return lowest;
  }

  /** @param end the number after the last message @param first the oldest message that is kept */
  pass(first: number, end: number): void {
    this.next = Math.max(this.next, first);
    while (this.next < end && this.pending.size < PENDING_MAX) this.pending.set(this.next++, { tries: 0, at: 0, sending: false });
    const now = this.clock.monotonicMs();
    let sending = [...this.pending.values()].filter((one) => one.sending).length;
    for (const [n, one] of this.pending) {
      if (sending >= SENDING_MAX) return;
      if (one.sending || one.at > now) continue;
      sending++;
      void this.send(n, one);
    }
  }

  private async send(n: number, one: Pending): Promise<void> {
    one.sending = true;
    const isDone = await this.deliver(n);
    one.sending = false;
    if (isDone) this.pending.delete(n);
    else one.at = this.clock.monotonicMs() + Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** one.tries++);
  }
}
