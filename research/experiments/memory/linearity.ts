/**
 * Decides whether throughput grows linearly with the number of agents. The rule was fixed before
 * the clusters ran.
 *
 * Efficiency is steps per second divided by the rate that agents would reach if hand-offs took no
 * time. A line of efficiency over agents is fitted to all clusters with up to 500 agents. Growth is
 * near-linear if the line at the most agents keeps at least 90 % of its value at the fewest, with
 * its whole interval, and no single cluster is below 90 % of the fewest's mean. This is refuted if
 * the whole interval is below 90 %. Otherwise, the result is open.
 *
 * The bootstrap resamples the residuals of the line, not the clusters. The sizes are chosen, not
 * random, and a sample without the large clusters would say nothing about them. If the true curve
 * is not a line, the interval gets wide.
 */
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, type Estimate, leastSquares } from "../../shared/estimates.ts";

/** The number of agents up to which the paper claims near-linear scaling. */
export const LINEAR_UNTIL = 500;
export const NEAR_LINEAR = 0.9;
/** Two points for the line, and one more for a residual. */
const CLUSTERS_MIN = 3;

export interface Throughput {
  readonly agents: number;
  readonly stepsPerSecond: number;
  /** The rate if hand-offs took no time. */
  readonly waitingPerSecond: number;
}

export interface Linearity {
  readonly few: number;
  readonly many: number;
  readonly clusters: number;
  /** Efficiency at the most agents divided by that at the fewest, both on the line. */
  readonly kept: Estimate;
  /** The lowest efficiency of any cluster, divided by the mean at the fewest agents. */
  readonly worst: number;
  readonly efficiencyAtMany: number;
  readonly verdict: "shown" | "refuted" | "neither";
}

export const efficiencyOf = ({ stepsPerSecond, waitingPerSecond }: Throughput): number =>
  stepsPerSecond / waitingPerSecond;

/** Undefined if there are too few clusters, or only one size. */
export function linearityOf(all: readonly Throughput[]): Linearity | undefined {
  const clusters = all.filter(({ agents }) => agents <= LINEAR_UNTIL);
  const [few, many] = [
    Math.min(...clusters.map(({ agents }) => agents)),
    Math.max(...clusters.map(({ agents }) => agents)),
  ];
  if (clusters.length < CLUSTERS_MIN || few === many) return undefined;
  const at = (agents: number): number =>
    mean(clusters.filter((one) => one.agents === agents).map(efficiencyOf));
  const kept = keptOf(clusters, few, many);
  const worst = Math.min(...clusters.map((one) => efficiencyOf(one) / at(few)));
  const isShown = kept.low >= NEAR_LINEAR && worst >= NEAR_LINEAR;
  const verdict = isShown ? "shown" : kept.high < NEAR_LINEAR ? "refuted" : "neither";
  return { few, many, clusters: clusters.length, kept, worst, efficiencyAtMany: at(many), verdict };
}

function keptOf(clusters: readonly Throughput[], few: number, many: number): Estimate {
  const points = clusters.map((one) => ({ x: one.agents, y: efficiencyOf(one) }));
  const line = leastSquares(points);
  const on = ({ slope, intercept }: typeof line, x: number): number => intercept + slope * x;
  // A fitted line uses up two degrees of freedom. The bootstrap only corrects for a mean, which
  // uses one.
  const inflation = Math.sqrt((points.length - 1) / (points.length - 2));
  const left = points.map(({ x, y }) => (y - on(line, x)) * inflation);
  return bootstrap(left, (sample) => {
    const again = leastSquares(points.map(({ x }, i) => ({ x, y: on(line, x) + sample[i]! })));
    return on(again, many) / on(again, few);
  });
}
