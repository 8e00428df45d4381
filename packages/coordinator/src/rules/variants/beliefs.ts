/**
 * For each variant of an agent, computes the gain in score that the agent believes the variant
 * brings (P in the paper on which Triad is based). The paper's equation 4 moves this belief towards
 * the measured gain, and towards the opinion of the neighbours, which are the other agents with the
 * same variant. Each variant's share of the conversations follows from the beliefs.
 * docs/internals/theory.md has the formulas.
 */
import { type Evidence, latest, WINDOW } from "./evidence.ts";

export interface Belief {
  readonly evidence: Evidence;
  /** The believed gain (P). */
  readonly gain: number;
  readonly isStopped: boolean;
  /**
   * What the other agents with this variant know: the number of their scores, and the sum of their
   * P, each times its number.
   */
  readonly neighbours: readonly [count: number, gains: number];
}

/** The variance of one score. */
const VARIANCE = 0.2;
/** The prior is a gain of 0, and weighs as much as this many scores. */
const PRIOR_WEIGHT = 8;
/**
 * The neighbours count like at most this many scores of one's own. With 16, agents follow each
 * other's luck.
 */
const NEIGHBOUR_WEIGHT_MAX = 8;
/**
 * The step size of equation 4. The weights of a step add up to 1, so the Lipschitz bound L is at
 * most 2. This value is below 1/(2L).
 */
export const ALPHA = 0.24;
const ROUNDS = 4;
/**
 * Scales the uncertainty of each belief in a draw. With 1, this would be Thompson sampling, which
 * explores more than pays off.
 */
const EXPLORATION_SCALE = 0.45;
/**
 * One conversation in twenty gets the prompt as written, and another one the variant with the
 * fewest scores.
 */
const RESERVED_SHARE = 0.05;
/**
 * A variant with a long good record must not hide a recent fall. So its mean counts as at most this
 * far above the mean of its latest scores.
 */
const ABOVE_RECENT = 0.05;

function computeCappedMean(evidence: Evidence): number {
  if (evidence.count === 0) return 0;
  const mean = evidence.sum / evidence.count;
  const recent = evidence.count > WINDOW ? latest(evidence) : evidence;
  return recent.count === 0 ? mean : Math.min(mean, recent.sum / recent.count + ABOVE_RECENT);
}

/** The weight of the neighbours' opinion, which never exceeds the number of their scores. */
const computeNeighbourWeight = ({ neighbours: [count] }: Belief): number =>
  (NEIGHBOUR_WEIGHT_MAX * count) / (NEIGHBOUR_WEIGHT_MAX + count);

/** The believed gains (P) after ROUNDS iterations of equation 4. */
export function advanced(beliefs: readonly Belief[]): readonly number[] {
  const means = beliefs.map(({ evidence }) => computeCappedMean(evidence));
  let gains = beliefs.map(({ gain }) => gain);
  for (let round = 0; round < ROUNDS; round++) {
    // A gain is the distance from the agent's own level, so that agents with easy and with hard
    // tasks can agree on it.
    let [baselineSum, totalCount] = [0, 0];
    for (const [k, { evidence }] of beliefs.entries()) {
      baselineSum += evidence.count * (means[k]! - gains[k]!);
      totalCount += evidence.count;
    }
    gains = gains.map((gain, k) => {
      const belief = beliefs[k]!;
      const { count } = belief.evidence;
      const neighbourWeight = computeNeighbourWeight(belief);
      // The prior pulls the gain towards 0. It fades as the neighbours' evidence grows.
      const priorWeight =
        PRIOR_WEIGHT *
        (1 - neighbourWeight / NEIGHBOUR_WEIGHT_MAX) *
        (1 - neighbourWeight / NEIGHBOUR_WEIGHT_MAX);
      const measuredTerm = count === 0 ? 0 : count * (means[k]! - baselineSum / totalCount);
      const neighbourTerm =
        neighbourWeight === 0 ? 0 : (neighbourWeight * belief.neighbours[1]) / belief.neighbours[0];
      return (
        gain +
        ALPHA * ((measuredTerm + neighbourTerm) / (count + neighbourWeight + priorWeight) - gain)
      );
    });
  }
  return gains;
}

/**
 * The share of new conversations that each variant gets. The first is the prompt as written, which
 * is never stopped.
 */
export function sharesOf(beliefs: readonly Belief[]): readonly number[] {
  const running = beliefs.filter(({ isStopped }) => !isStopped);
  const chances = estimateWinChances(running);
  const total = chances.reduce((sum, chance) => sum + chance, 0);
  const fewest = Math.min(...running.map(({ evidence }) => evidence.count));
  const leastScored = running.filter(({ evidence }) => evidence.count === fewest);
  return beliefs.map((belief, k) => {
    if (belief.isStopped) return 0;
    const reservedShare =
      (k === 0 ? RESERVED_SHARE : 0) +
      (leastScored.includes(belief) ? RESERVED_SHARE / leastScored.length : 0);
    return reservedShare + ((1 - 2 * RESERVED_SHARE) * chances[running.indexOf(belief)]!) / total;
  });
}

/** The middles of twelve parts of the normal distribution that are equally likely. */
const QUANTILES = [
  -1.732, -1.15, -0.812, -0.549, -0.319, -0.105, 0.105, 0.319, 0.549, 0.812, 1.15, 1.732,
];

/** For each variant, a number that is proportional to its chance of being the best. */
function estimateWinChances(beliefs: readonly Belief[]): readonly number[] {
  const deviations = beliefs.map(
    (belief) => EXPLORATION_SCALE * squareRoot(VARIANCE / (belief.evidence.count + PRIOR_WEIGHT)),
  );
  return beliefs.map(({ gain }, k) => {
    let chance = 0;
    for (const quantile of QUANTILES) {
      const drawn = gain + quantile * deviations[k]!;
      let wins = 1;
      for (let j = 0; j < beliefs.length; j++)
        if (j !== k) wins *= normalCdf((drawn - beliefs[j]!.gain) / deviations[j]!);
      chance += wins;
    }
    return chance;
  });
}

/** The normal distribution function, to 0.00025 (Abramowitz and Stegun, 26.2.18). */
function normalCdf(z: number): number {
  const x = z < 0 ? -z : z;
  const base = 1 + x * (0.196854 + x * (0.115194 + x * (0.000344 + x * 0.019527)));
  const tail = 0.5 / (base * base * base * base);
  return z < 0 ? tail : 1 - tail;
}

/** The square root of a number in (0, 1), by Heron's method. */
function squareRoot(square: number): number {
  let root = 1;
  for (let next = (1 + square) / 2; next < root; next = (root + square / root) / 2) root = next;
  return root;
}
