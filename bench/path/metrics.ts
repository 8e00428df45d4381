/**
 * The change of a histogram between two readings of /metrics, in milliseconds. NaN if there were no
 * new values.
 */
import { type Metrics, quantileBetween, total } from "@triad/client/metrics";

export interface HistogramGain {
  readonly count: number;
  readonly meanMs: number;
  /**
   * Interpolated within its bucket, like histogram_quantile(), so it is only as precise as the
   * buckets.
   */
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export function histogramGain(before: Metrics, after: Metrics, name: string): HistogramGain {
  const gained = (series: string): number =>
    (total(after, series) ?? 0) - (total(before, series) ?? 0);
  const quantileMs = (share: number): number =>
    (quantileBetween(before, after, name, share) ?? Number.NaN) * 1000;
  const count = gained(`${name}_count`);
  return {
    count,
    meanMs: (gained(`${name}_sum`) / count) * 1000,
    p50Ms: quantileMs(0.5),
    p99Ms: quantileMs(0.99),
  };
}
