/**
 * Tracks what a step spends its time on: which model it is waiting for, and how long its clock was
 * paused, for example because an endpoint was overloaded. Paused time does not count towards the
 * step's timeout.
 */

import { callTimer } from "../effects/timeouts/call-timeouts.ts";

/** If a call took this share of the step's time, another attempt is not expected to be faster. */
const NEARLY_ALL = 0.8;

/**
 * When a step times out, a model counts as silent if it has sent nothing for this long, or for half
 * of the step's timeout if that is shorter.
 */
const SILENT_MS = 60_000;

export interface WatchedRequest {
  /** The `ownMs` at which the request was sent, or at which the last piece of its response came. */
  readonly heardAtMs: number;
  /** Cuts the request off. Returns false if the step should time out instead. */
  cutAtTimeout(): boolean;
}

export class ModelClock {
  readonly requests: Set<WatchedRequest> = new Set();
  private readonly nowMs: () => number;
  private readonly open = new Map<symbol, { readonly label: string; readonly sinceMs: number }>();
  private pauses = 0;
  private pausedAtMs = 0;
  private pausedForMs = 0;

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
  }

  /** Marks the step as waiting for an answer until the returned function is called. */
  waitFor(label: string): () => void {
    const key = Symbol(label);
    this.open.set(key, { label, sinceMs: this.ownMs });
    return () => void this.open.delete(key);
  }

  /**
   * Stops the step's clock, and that of the running tool, until the returned function is called.
   * Overlapping pauses count once.
   */
  pause(): () => void {
    if (this.pauses++ === 0) this.pausedAtMs = this.nowMs();
    const resumeCall = callTimer.getStore()?.pause();
    return () => {
      resumeCall?.();
      if (--this.pauses === 0) this.pausedForMs += this.nowMs() - this.pausedAtMs;
    };
  }

  /**
   * Call this when the step reaches its timeout. It cuts off the requests of silent models, and
   * gives the step back the time that it has lost on them. Returns whether there were any.
   */
  cutSilentRequests(timeoutMs: number): boolean {
    let lostMs = 0;
    for (const request of this.requests) {
      const silentMs = this.ownMs - request.heardAtMs;
      if (silentMs >= Math.min(SILENT_MS, timeoutMs / 2) && request.cutAtTimeout())
        lostMs = Math.max(lostMs, silentMs);
    }
    this.pausedForMs += lostMs;
    return lostMs > 0;
  }

  get pausedMs(): number {
    return this.pausedForMs + (this.pauses === 0 ? 0 : this.nowMs() - this.pausedAtMs);
  }

  /** The `ownMs` at which the oldest open call of a model began. */
  get waitsSinceMs(): number | undefined {
    return this.open.values().next().value?.sinceMs;
  }

  /** The time without pauses. */
  get ownMs(): number {
    return this.nowMs() - this.pausedMs;
  }

  /**
   * The model that the step has waited for longest, and whether another attempt would be hopeless.
   */
  awaited(
    timeoutMs: number,
  ): { readonly label: string; readonly isPermanent: boolean } | undefined {
    const [first] = [...this.open.values()].sort((a, b) => a.sinceMs - b.sinceMs);
    if (first === undefined) return undefined;
    return {
      label: first.label,
      isPermanent: this.ownMs - first.sinceMs >= timeoutMs * NEARLY_ALL,
    };
  }
}
