/**
 * Ticks the Raft core. A process that was suspended must not make up for lost ticks. It would start an election although the leader's messages are
 * waiting unread in its socket.
 *
 * - However late it is, at most one tick is due.
 * - A tick that is more than a period late is skipped once, so that waiting messages are read first. An event loop that is always late still ticks
 *   every second time.
 * - After five seconds without a commit or a late tick, it wakes half as often, and makes two ticks at once. A follower does so only while it hears its leader, so
 *   a failover is no slower. But a shorter stall of the leader then causes an election.
 */
import { schedulePass } from "../../passes.ts";
import type { Clock } from "../../ports.ts";

/** Five seconds. */
const CALM_TICKS = 100;
/** A tick that is later than this shows a busy machine. */
const LATE_MS = 25;

export interface TickerPorts {
  /** When this node last heard its leader. Undefined if it leads. */
  heardMs(): number | undefined;
  onTicks(ticks: number): void;
}

export class Ticker {
  readonly #clock: Clock;
  readonly #periodMs: number;
  readonly #ports: TickerPorts;
  #fromMs = 0;
  #expectedMs = 0;
  #passedOver = false;
  #calmTicks = 0;
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, periodMs: number, ports: TickerPorts) {
    this.#clock = clock;
    this.#periodMs = periodMs;
    this.#ports = ports;
  }

  start(): void {
    this.#schedule(this.#clock.monotonicMs(), 1);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  committed(): void {
    this.#calmTicks = 0;
  }

  #schedule(fromMs: number, ticks: number): void {
    const { dueMs, cancel } = schedulePass(this.#clock, ticks * this.#periodMs, () => this.#fire(), fromMs);
    this.#fromMs = fromMs;
    this.#expectedMs = dueMs;
    this.#cancel = cancel;
  }

  #fire(): void {
    const nowMs = this.#clock.monotonicMs();
    const lateMs = nowMs - this.#expectedMs;
    const late = lateMs > this.#periodMs;
    const heardMs = this.#ports.heardMs() ?? this.#fromMs;
    const passedTicks = Math.round((this.#expectedMs - this.#fromMs) / this.#periodMs);
    // A tick before the leader's last message does not count towards an election.
    const isDouble = passedTicks === 2 && this.#expectedMs - heardMs > this.#periodMs;
    this.#calmTicks = lateMs > LATE_MS ? 0 : this.#calmTicks + passedTicks;
    const mayWait = this.#calmTicks > CALM_TICKS && heardMs >= this.#fromMs;
    this.#schedule(late ? nowMs : this.#expectedMs, mayWait ? 2 : 1);
    this.#passedOver = late && !this.#passedOver;
    if (!this.#passedOver) this.#ports.onTicks(isDouble && !late ? 2 : 1);
  }
}
