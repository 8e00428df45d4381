/**
 * Remembers the fences of steps that have ended lately, so that a second dispatch of such a step is
 * dropped instead of run again.
 */
import { limits } from "@triad/protocol";
import type { Clock } from "../../ports.ts";

/**
 * V8 finds the oldest key of a map only by passing over all deleted ones, so that is not done for
 * each step.
 */
const FORGET_EVERY_MS = 1_000;

export class EndedFences {
  private readonly clock: Clock;
  /** Fence → when it may be forgotten. Ordered by time. */
  private readonly untilMs = new Map<number, number>();
  private forgetAtMs = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  add(fence: number): void {
    this.untilMs.delete(fence);
    this.untilMs.set(fence, this.clock.monotonicMs() + limits.ENDED_FENCES_MS);
  }

  has(fence: number): boolean {
    const nowMs = this.clock.monotonicMs();
    if (nowMs >= this.forgetAtMs) this.forget(nowMs);
    return (this.untilMs.get(fence) ?? nowMs) > nowMs;
  }

  private forget(nowMs: number): void {
    this.forgetAtMs = nowMs + FORGET_EVERY_MS;
    for (const [fence, untilMs] of this.untilMs) {
      if (untilMs > nowMs) return;
      this.untilMs.delete(fence);
    }
  }
}
