/**
 * A wall clock for the leader that never falls behind log time: the timestamp of the latest log
 * entry, which never goes back.
 *
 * For example, the previous leader's clock was a minute ahead. If log time stood still for that
 * minute, no timeout would pass meanwhile. So this clock continues from log time at 0.9 times the
 * real speed, and the real clock catches up after ten minutes.
 */

import type { Clock, NextPass } from "../../ports.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

const SLEW_RATE = 0.9;

export class LogClock implements Clock {
  private readonly clock: Clock;
  private readonly state: StateReader;
  private readonly time: Pick<Clock, "wallMs">;
  /** A moment at which log time was ahead, from which it goes on. */
  private from = { at: 0, seenMs: 0 };

  /** @param time the time of day; default: that of `clock` */
  constructor(clock: Clock, state: StateReader, time: Pick<Clock, "wallMs"> = clock) {
    this.clock = clock;
    this.state = state;
    this.time = time;
  }

  monotonicMs(): number {
    return this.clock.monotonicMs();
  }

  /** Never below log time. */
  wallMs(): number {
    const wallMs = this.time.wallMs();
    const { at } = this.state.meta();
    const nowMs = this.clock.monotonicMs();
    const slewedMs = this.from.at + Math.floor((nowMs - this.from.seenMs) * SLEW_RATE);
    if (wallMs >= Math.max(at, slewedMs)) return wallMs;
    if (at <= slewedMs) return slewedMs;
    this.from = { at, seenMs: nowMs };
    return at;
  }

  schedule(delayMs: number, run: () => void): () => void {
    return this.clock.schedule(delayMs, run);
  }

  sharePass(periodMs: number, fromMs: number, run: () => void): NextPass | undefined {
    return this.clock.sharePass?.(periodMs, fromMs, run);
  }

  soon(run: () => void): void {
    this.clock.soon(run);
  }
}
