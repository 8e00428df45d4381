/**
 * Ticks the Raft core. A process that was suspended must not make up for lost ticks. It would start
 * an election although the leader's messages are waiting unread in its socket.
 *
 * - However late it is, at most one tick is due.
 * - A tick that is more than a period late is skipped once, so that waiting messages are read
 *   first. An event loop that is always late still ticks every second time.
 */
import { schedulePass } from "../../passes.ts";
import type { Clock } from "../../ports.ts";

export class Ticker {
  readonly #clock: Clock;
  readonly #periodMs: number;
  readonly #onTick: () => void;
  #expectedMs = 0;
  #passedOver = false;
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, periodMs: number, onTick: () => void) {
    this.#clock = clock;
    this.#periodMs = periodMs;
    this.#onTick = onTick;
  }

  start(): void {
    this.#schedule(this.#clock.monotonicMs());
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #schedule(fromMs: number): void {
    const { dueMs, cancel } = schedulePass(this.#clock, this.#periodMs, () => this.#fire(), fromMs);
    this.#expectedMs = dueMs;
    this.#cancel = cancel;
  }

  #fire(): void {
    const nowMs = this.#clock.monotonicMs();
    const late = nowMs - this.#expectedMs > this.#periodMs;
    this.#schedule(late ? nowMs : this.#expectedMs);
    this.#passedOver = late && !this.#passedOver;
    if (!this.#passedOver) this.#onTick();
  }
}
