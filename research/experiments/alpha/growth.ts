/**
 * Measures growth per round from contexts. These are float32, so each move rounds a component by up
 * to 6e-8 of its size. If the distance from the fixed point shrinks, it is measured from the start,
 * only while it is still a good part of the initial distance. If it grows, it is measured over the
 * later half, where rounding errors are relatively small. Pure.
 */

/** Below this share of the initial distance, rounding affects the digits that are needed. */
const SHARE_MIN = 0.1;

export interface Growth {
  /** |distance| after a round ÷ before it. */
  readonly perRound: number;
  /** The number of rounds of the measurement. */
  readonly rounds: number;
}

/** `values[t]` is one coordinate after t rounds. Values that no longer change are ignored. */
export function growthOf(values: readonly number[], fixedPoint: number): Growth {
  const distances = values.map((value) => Math.abs(value - fixedPoint));
  const start = distances[0] ?? Number.NaN;
  let last = 1;
  for (let t = 2; t < distances.length; t++) {
    if (distances[t]! < SHARE_MIN * start || values[t] === values[t - 1]) break;
    last = t;
  }
  const from = distances[last]! > start ? Math.floor(last / 2) : 0;
  return {
    perRound: (distances[last]! / distances[from]!) ** (1 / (last - from)),
    rounds: last - from,
  };
}

/**
 * Growth for a pair of complex eigenvalues a ± bi. Each coordinate obeys c(t+1) = 2a c(t) − (a² +
 * b²) c(t−1). The last coefficient of the fit is the square of the growth.
 */
export function growthOfRotation(values: readonly number[]): Growth {
  let [xx, xy, yy, xz, yz] = [0, 0, 0, 0, 0];
  for (let t = 1; t + 1 < values.length; t++) {
    const [before, now, next] = [values[t - 1]!, values[t]!, values[t + 1]!];
    // Normalises each equation, because in a growing run the late ones would outweigh all others.
    const size = before * before + now * now + next * next;
    if (size === 0) continue;
    xx += (now * now) / size;
    xy += (now * before) / size;
    yy += (before * before) / size;
    xz += (now * next) / size;
    yz += (before * next) / size;
  }
  return {
    perRound: Math.sqrt(-(xx * yz - xy * xz) / (xx * yy - xy * xy)),
    rounds: values.length - 1,
  };
}

/**
 * The α·L at which growth crosses 1, interpolated between the last value that shrinks and the next
 * one, which grows. Undefined if it never crosses.
 */
export function boundaryOf(
  points: readonly { readonly alphaL: number; readonly growth: number }[],
): number | undefined {
  const sorted = points.toSorted((a, b) => a.alphaL - b.alphaL);
  for (let i = sorted.length - 1; i > 0; i--) {
    const [below, above] = [sorted[i - 1]!, sorted[i]!];
    if (below.growth > 1 || above.growth <= 1) continue;
    const [low, high] = [Math.log(below.growth), Math.log(above.growth)];
    return below.alphaL + ((above.alphaL - below.alphaL) * -low) / (high - low);
  }
  return undefined;
}
