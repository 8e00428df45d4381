/**
 * The highest value of the last minute. Reading does not reset it, so any number of readers see
 * every peak if each reads once a minute.
 */
const KEPT_MS = 60_000;

export class RecentPeak {
  /** Kept in descending order. A value is dropped when a later one is at least as high. */
  private readonly falling: { readonly atMs: number; readonly value: number }[] = [];

  note(value: number, nowMs: number): void {
    while ((this.falling.at(-1)?.value ?? Number.POSITIVE_INFINITY) <= value) this.falling.pop();
    this.falling.push({ atMs: nowMs, value });
    this.forget(nowMs);
  }

  /** At least 0. */
  highest(nowMs: number): number {
    this.forget(nowMs);
    return Math.max(0, this.falling[0]?.value ?? 0);
  }

  private forget(nowMs: number): void {
    while ((this.falling[0]?.atMs ?? nowMs) < nowMs - KEPT_MS) this.falling.shift();
  }
}
