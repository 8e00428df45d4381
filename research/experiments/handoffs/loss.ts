/**
 * Fits an exponential decay to a recall curve: the share lost per hop, and how well this model
 * fits.
 */
import { mean } from "../../../bench/shared/statistics.ts";
import {
  bootstrap,
  type Estimate,
  leastSquares,
  type PlanePoint,
  rSquareOf,
} from "../../shared/estimates.ts";

/** Below this recall, the logarithm is mostly noise. */
const RECALL_MIN = 0.02;

export interface Loss {
  /** 1 − ρ, where recall ≈ ρ^h after h hops. */
  readonly perHop: Estimate;
  /**
   * R² of a line through ln recall. Near 1, each hop loses the same share; far below 1, the loss is
   * not a steady decay. NaN if nothing is lost.
   */
  readonly rSquare: number;
}

/** @param curves the recall at hops 1, 2, …; one list per seed. */
export function lossOf(curves: readonly (readonly number[])[]): Loss {
  return {
    perHop: bootstrap(curves, (sample) => 1 - Math.exp(leastSquares(logarithmsOf(sample)).slope)),
    rSquare: rSquareOf(logarithmsOf(curves)),
  };
}

function logarithmsOf(curves: readonly (readonly number[])[]): readonly PlanePoint[] {
  return meanCurve(curves)
    .map((y, at) => ({ x: at + 1, y }))
    .filter(({ y }) => y >= RECALL_MIN)
    .map(({ x, y }) => ({ x, y: Math.log(y) }));
}

/** The mean over seeds at each position. */
export function meanCurve(curves: readonly (readonly number[])[]): readonly number[] {
  return (curves[0] ?? []).map((_, at) => mean(curves.map((curve) => curve[at]!)));
}
