/** Parses durations as people write them: "30m", "12h", "2 days". */
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(?:ms|milliseconds?)$/, 1],
  [/^(?:s|sec|seconds?)$/, 1_000],
  [/^(?:m|min|minutes?)$/, 60_000],
  [/^(?:h|hours?)$/, 3_600_000],
  [/^(?:d|days?)$/, 86_400_000],
  [/^(?:w|weeks?)$/, 604_800_000],
];

/**
 * Returns milliseconds, or undefined if it is no duration. A number is none if it is plainly a
 * timestamp, such as `Date.now() + 1000`: one from 2001 to 2065. Larger numbers stand for "never".
 */
export function durationMs(duration: number | string): number | undefined {
  return typeof duration === "number" && duration >= 1e12 && duration < 3e12
    ? undefined
    : toMs(duration);
}

/** A time after which data is deleted. A bare `m` is refused, because it may mean months. */
export function retentionMs(duration: number | string): number | undefined {
  return /\d\s*m\s*$/i.test(String(duration)) ? undefined : toMs(duration);
}

function toMs(duration: number | string): number | undefined {
  const [, count, unit = ""] =
    typeof duration === "string"
      ? (/^\s*(\d+(?:\.\d+)?)\s*([a-z]+)\s*$/i.exec(duration) ?? [])
      : [];
  const unitMs = UNITS.find(([names]) => names.test(unit.toLowerCase()))?.[1];
  const ms = typeof duration === "number" ? duration : Number(count) * (unitMs ?? Number.NaN);
  return Number.isFinite(ms) && ms >= 1 && ms <= Number.MAX_SAFE_INTEGER
    ? Math.round(ms)
    : undefined;
}
