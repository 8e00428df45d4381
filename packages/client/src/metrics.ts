/**
 * Parses the metrics that a process serves at /metrics. Supports the part of Prometheus's text
 * format that Triad uses, sums over labels, and quantiles of histograms. Pure. `triad top`, the
 * demo, the benchmarks and the tests use it.
 */

export interface MetricSample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** Samples by metric name. */
export type Metrics = ReadonlyMap<string, readonly MetricSample[]>;

/** No process of Triad has more lines, because the number of labels is limited. */
const LINES_MAX = 50_000;
const SAMPLE = /^([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\{(.*)\})?\s+(\S+)/;
const LABEL = /([a-zA-Z_][a-zA-Z0-9_]*)="((?:[^"\\]|\\.)*)"/g;

export function parseMetrics(text: string): Metrics {
  const metrics = new Map<string, MetricSample[]>();
  for (const line of text.split("\n", LINES_MAX)) {
    if (line === "" || line.startsWith("#")) continue;
    const match = SAMPLE.exec(line);
    const [name, labels, value] = [match?.[1], match?.[2], parseNumber(match?.[3])];
    if (name === undefined || value === undefined) continue;
    const samples = metrics.get(name) ?? [];
    samples.push({ labels: labels === undefined ? {} : parseLabels(labels), value });
    metrics.set(name, samples);
  }
  return metrics;
}

function parseNumber(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (text === "+Inf") return Number.POSITIVE_INFINITY;
  if (text === "-Inf") return Number.NEGATIVE_INFINITY;
  const value = Number(text);
  return Number.isNaN(value) ? undefined : value;
}

function parseLabels(text: string): Record<string, string> {
  const labels: Record<string, string> = {};
  for (const [, name, value] of text.matchAll(LABEL)) {
    if (name !== undefined && value !== undefined)
      labels[name] = value.replaceAll(/\\(.)/g, (_, letter: string) =>
        letter === "n" ? "\n" : letter,
      );
  }
  return labels;
}

/** Merges the metrics of several processes. Queries then return sums over all of them. */
export function together(all: readonly Metrics[]): Metrics {
  const merged = new Map<string, MetricSample[]>();
  for (const metrics of all) {
    for (const [name, samples] of metrics) {
      const known = merged.get(name);
      if (known === undefined) merged.set(name, [...samples]);
      else known.push(...samples);
    }
  }
  return merged;
}

/** The sum of all samples of a metric that have these labels. */
export function total(
  metrics: Metrics,
  name: string,
  labels: Readonly<Record<string, string>> = {},
): number | undefined {
  const samples = metrics
    .get(name)
    ?.filter((sample) =>
      Object.entries(labels).every(([label, value]) => sample.labels[label] === value),
    );
  return samples === undefined || samples.length === 0
    ? undefined
    : samples.reduce((sum, { value }) => sum + value, 0);
}

/** All values of a label in a metric. */
export function labelValues(metrics: Metrics, name: string, label: string): string[] {
  const values = (metrics.get(name) ?? []).flatMap(({ labels }) =>
    labels[label] === undefined ? [] : [labels[label]],
  );
  return [...new Set(values)];
}

/**
 * A quantile of the values that a histogram recorded between two snapshots, in its own unit,
 * interpolated within a bucket. Undefined if there were none. If a counter has gone down, the
 * process was restarted, and it counts from 0. Without `before`, everything counts.
 */
export function quantileBetween(
  before: Metrics | undefined,
  after: Metrics,
  name: string,
  share: number,
  labels: Readonly<Record<string, string>> = {},
): number | undefined {
  const now = sumBuckets(after, name, labels);
  const then = before === undefined ? new Map<number, number>() : sumBuckets(before, name, labels);
  const reset = [...now].some(([bound, count]) => count < (then.get(bound) ?? 0));
  const counts = [...now]
    .map(([bound, count]) => [bound, count - (reset ? 0 : (then.get(bound) ?? 0))] as const)
    .sort(([a], [b]) => a - b);
  const totalCount = counts.at(-1)?.[1] ?? 0;
  if (totalCount <= 0) return undefined;
  let [lowerBound, lowerCount] = [0, 0];
  for (const [bound, count] of counts) {
    if (count >= totalCount * share && count > lowerCount) {
      // The value lies beyond the last finite bound, which is the best estimate.
      if (!Number.isFinite(bound)) return lowerBound;
      return (
        lowerBound +
        ((totalCount * share - lowerCount) / (count - lowerCount)) * (bound - lowerBound)
      );
    }
    [lowerBound, lowerCount] = [Number.isFinite(bound) ? bound : lowerBound, count];
  }
  return lowerBound;
}

/** Cumulative counts by upper bound, summed over labels that are not given. */
function sumBuckets(
  metrics: Metrics,
  name: string,
  labels: Readonly<Record<string, string>>,
): Map<number, number> {
  const buckets = new Map<number, number>();
  for (const sample of metrics.get(`${name}_bucket`) ?? []) {
    if (!Object.entries(labels).every(([label, value]) => sample.labels[label] === value)) continue;
    const bound = parseNumber(sample.labels.le);
    if (bound !== undefined) buckets.set(bound, (buckets.get(bound) ?? 0) + sample.value);
  }
  return buckets;
}
