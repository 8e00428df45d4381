/**
 * The leader's wall clock, adjusted so that it never falls behind log time.
 *
 * Log time is ahead of the wall clock if the clock was set back or the previous leader's clock ran
 * ahead. Log time never goes back. If it stood still until the clock caught up, deadlines given
 * meanwhile would be past already or never come. So it advances with the monotonic clock at 0.9
 * times its speed until the wall clock has caught up.
 */

import type { Clock, NextPass } from "../../ports.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

const SLOWER = 0.9;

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
    const goneOnMs = this.from.at + Math.floor((nowMs - this.from.seenMs) * SLOWER);
    if (wallMs >= Math.max(at, goneOnMs)) return wallMs;
    if (at <= goneOnMs) return goneOnMs;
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
