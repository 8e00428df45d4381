/**
 * Tells a slow start from one that is stuck. A state that was seen before is no progress, so a
 * cluster that goes back and forth does not keep its command waiting for ever.
 */
export class ProgressWatch {
  readonly #waitMs: number;
  readonly #seen = new Set<string>();
  #progressAtMs = 0;

  constructor(waitMs: number) {
    this.#waitMs = waitMs;
  }

  /** True if no new state has been seen for the whole waiting time. */
  isStuck(state: string, nowMs: number = performance.now()): boolean {
    if (!this.#seen.has(state)) this.#progressAtMs = nowMs;
    this.#seen.add(state);
    return nowMs - this.#progressAtMs > this.#waitMs;
  }
}
