/**
 * Decides whether a curve keeps growing, based on the last half of the run. Before that, caches
 * fill up and LMDB's file, which never shrinks, reaches its size.
 */

export interface Curve {
  readonly name: string;
  readonly seconds: readonly number[];
  readonly values: readonly number[];
}

export interface Verdict {
  readonly name: string;
  /** The mean values. */
  readonly firstThird: number;
  readonly lastThird: number;
  /**
   * The slope of the least-squares line through the last half, multiplied by that half's duration.
   */
  readonly growth: number;
  /** The largest growth that counts as flat; see RULE. */
  readonly allowed: number;
  readonly flat: boolean;
}

/** Growth below any of these limits counts as flat. First, a share of the half's mean. */
const SHARE_MAX = 0.1;
/** Second, a multiple of the samples' standard deviation about the line. */
const SCATTER_MAX = 2;
/**
 * Third, an absolute limit by the start of the curve's name: a segment of the log, the garbage
 * between two full collections, or a few connections.
 */
const FLOORS: readonly (readonly [prefix: string, floor: number])[] = [
  ["disk", 2],
  ["RSS nats", 8],
  ["RSS", 48],
  ["anonymous nats", 8],
  ["anonymous", 48],
  ["descriptors", 4],
  ["tasks", 16],
];

export const RULE: string =
  "flat: over the last half of the run, the least-squares line rises by at most the largest of 10 % of the half's mean, twice the " +
  `standard deviation about the line, and a floor (${FLOORS.map(([prefix, floor]) => `${prefix} ${floor}`).join(", ")})`;

export function judge({ name, seconds, values }: Curve): Verdict {
  const third = Math.max(1, Math.floor(values.length / 3));
  const from = Math.floor(values.length / 2);
  const half = { x: seconds.slice(from), y: values.slice(from) };
  const { slope, scatter } = line(half.x, half.y);
  const growth = slope * ((half.x.at(-1) ?? 0) - (half.x[0] ?? 0));
  const floor = FLOORS.find(([prefix]) => name.startsWith(prefix))?.[1] ?? 0;
  const allowed = Math.max(SHARE_MAX * mean(half.y), SCATTER_MAX * scatter, floor);
  // A missing value (NaN) makes this comparison false, so the curve is not flat.
  return {
    name,
    firstThird: mean(values.slice(0, third)),
    lastThird: mean(values.slice(-third)),
    growth,
    allowed,
    flat: growth <= allowed,
  };
}

function line(
  x: readonly number[],
  y: readonly number[],
): { readonly slope: number; readonly scatter: number } {
  const [mx, my] = [mean(x), mean(y)];
  const spread = sum(x.map((one) => (one - mx) ** 2));
  const slope = spread === 0 ? 0 : sum(x.map((one, i) => (one - mx) * ((y[i] ?? 0) - my))) / spread;
  const residuals = y.map((one, i) => one - my - slope * ((x[i] ?? 0) - mx));
  return { slope, scatter: Math.sqrt(mean(residuals.map((one) => one ** 2))) };
}

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
const mean = (values: readonly number[]): number => sum(values) / Math.max(1, values.length);
