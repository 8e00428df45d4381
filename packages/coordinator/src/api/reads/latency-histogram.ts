/**
 * A histogram of the durations of one second, for percentiles. Each bucket's bound is 5 % above the
 * previous one, so a percentile is at most 5 % off. Memory does not depend on the number of steps.
 */

const GROWTH = 1.05;
/** Smaller differences (in milliseconds) are clock noise. */
const LEAST_MS = 1;
/** The last bucket holds everything above a day. */
const BUCKETS = Math.ceil(Math.log(86_400_000 / LEAST_MS) / Math.log(GROWTH)) + 1;

export class LatencyHistogram {
  private counts = new Uint32Array(BUCKETS);
  private total = 0;

  get count(): number {
    return this.total;
  }

  add(ms: number): void {
    const bucket =
      ms <= LEAST_MS
        ? 0
        : Math.min(BUCKETS - 1, Math.ceil(Math.log(ms / LEAST_MS) / Math.log(GROWTH)));
    this.counts[bucket] = (this.counts[bucket] ?? 0) + 1;
    this.total++;
  }

  /**
   * The upper bound of the bucket that contains this percentile, or null if there are no durations.
   * `share` is in (0, 1].
   */
  percentileMs(share: number): number | null {
    if (this.total === 0) return null;
    let left = Math.ceil(share * this.total);
    for (let bucket = 0; bucket < BUCKETS; bucket++) {
      left -= this.counts[bucket] ?? 0;
      if (left <= 0) return LEAST_MS * GROWTH ** bucket;
    }
    return LEAST_MS * GROWTH ** (BUCKETS - 1);
  }

  clear(): void {
    this.counts.fill(0);
    this.total = 0;
  }
}
