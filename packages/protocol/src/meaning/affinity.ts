/**
 * Computes the *affinity*: how well a text fits one agent. The router compares the affinities of
 * the agents to choose one. The value is about 0 for an unrelated text, and above 1 for one of the
 * agent's own examples. It comes from the cosines between the text's vector and the vectors of the
 * agent's examples, corrections and rated texts. docs/internals/theory.md has the formula.
 */
import { addTo, dot } from "./vectors.ts";

/** The embedding of a reference text, such as one of the agent's examples. */
export interface Known {
  /** Of length 1. */
  readonly vector: Float32Array;
  /** In [0, 1]. */
  readonly weight: number;
}

/** A cosine that is higher by this much counts e times as much. */
const TEMPERATURE = 0.18;
/**
 * `measureCoverage` approximates a text by this many of the nearest vectors, in this many passes.
 */
const BASIS_SIZE = 8;
const PASSES = 2;
/** The L2 penalty, which prefers several small coefficients to a large one. */
const RIDGE = 0.3;

/** From this cosine on, two texts count as the same. */
const SAME_TEXT_COSINE = 0.99;
/**
 * The smallest `misfitLead` of a text that was itself marked as wrong for the agent. It applies
 * even if the text is one of the agent's examples.
 */
const CORRECTED_LEAD = 0.5;
/** The most that the ratings of one user, and of all users together, can change an affinity. */
const RATER_EFFECT_MAX = 0.15;
const RATINGS_EFFECT_MAX = 0.7;
/** The limit for the first user who has rated. One user alone can only decide a near tie. */
const LONE_EFFECT_MAX = 0.02;
/** A badly rated text counts only if its cosine exceeds this share of the nearest right text's. */
const COMPLAINT_FROM = 0.6;

export interface Rated extends Known {
  readonly rater: string;
  readonly isGood: boolean;
}

/** All that is known about the texts of one agent. */
export interface Evidence {
  /** Texts that are right for the agent: the positive examples. */
  readonly fits: readonly Known[];
  /** Texts that were wrong for the agent. One counts if it is nearer than every right text. */
  readonly misfits: readonly Known[];
  readonly ratings: readonly Rated[];
  /** The number of further right texts, which were left out because they are far from this one. */
  readonly distant: number;
}

interface Neighbour<Text extends Known = Known> {
  readonly known: Text;
  readonly cosine: number;
}

const compareNearness = (a: Neighbour, b: Neighbour): number => b.cosine - a.cosine;

export function computeAffinity(text: Float32Array, evidence: Evidence): number {
  const rank = <Text extends Known>(texts: readonly Text[]): readonly Neighbour<Text>[] =>
    texts.map((known) => ({ known, cosine: dot(text, known.vector) })).sort(compareNearness);
  const fits = rank(evidence.fits);
  const ratings = rank(evidence.ratings);
  const good = ratings.filter(({ known }) => known.isGood);
  const bad = ratings.filter(({ known }) => !known.isGood);
  const nearestFit = fits[0]?.cosine ?? 0;
  const fit = addGoodRatings(good, (more) =>
    measureFit(text, [...fits, ...more].sort(compareNearness), evidence.distant),
  );
  const nearestRight = Math.max(nearestFit, good[0]?.cosine ?? 0);
  // No rating overrules an example or a correction of this very text.
  const countedBadRatings = nearestFit >= SAME_TEXT_COSINE ? [] : bad;
  const ratingPenalty = sumOverRaters(
    countedBadRatings,
    (cosine) => (cosine - COMPLAINT_FROM * nearestRight) / 2,
  );
  const nearestMisfit = rank(evidence.misfits)[0]?.cosine ?? nearestFit;
  const isCorrected = evidence.misfits.length > 0 && nearestMisfit >= SAME_TEXT_COSINE;
  const misfitLead = Math.max(isCorrected ? CORRECTED_LEAD : 0, nearestMisfit - nearestFit);
  return fit - ratingPenalty - 2 * misfitLead;
}

/**
 * Texts with a good rating count like examples, within two bounds. First, the user with the nearest
 * text can change the result of the other users only a little. Second, the total gain is limited by
 * the number of users who have rated.
 */
function addGoodRatings(
  good: readonly Neighbour<Rated>[],
  measureWith: (more: readonly Neighbour[]) => number,
): number {
  const unrated = measureWith([]);
  const [nearest] = good;
  if (nearest === undefined) return unrated;
  const byOthers = measureWith(good.filter(({ known }) => known.rater !== nearest.known.rater));
  const byAll = Math.max(measureWith(good), byOthers - RATER_EFFECT_MAX);
  const support = sumOverRaters(good, (cosine) => RATER_EFFECT_MAX * cosine);
  return Math.min(byAll, byOthers + RATER_EFFECT_MAX, unrated + support);
}

/** Each user counts once, with the nearest text. @param ratings nearest first */
function sumOverRaters(
  ratings: readonly Neighbour<Rated>[],
  weigh: (cosine: number) => number,
): number {
  const raters = [...Map.groupBy(ratings, ({ known }) => known.rater).values()];
  const [first = 0, ...others] = raters.map(([nearest]) =>
    Math.min(RATER_EFFECT_MAX, Math.max(0, weigh(nearest!.cosine))),
  );
  const sum = others.reduce((all, effect) => all + effect, Math.min(first, LONE_EFFECT_MAX));
  return Math.min(RATINGS_EFFECT_MAX, sum);
}

/**
 * A soft maximum (log-mean-exp) of the cosines, plus the coverage.
 * @param neighbours nearest first
 */
function measureFit(text: Float32Array, neighbours: readonly Neighbour[], distant: number): number {
  // A distant text counts with a cosine of 0.
  let sum = distant;
  let weights = distant;
  for (const { known, cosine } of neighbours) {
    sum += known.weight * Math.exp(cosine / TEMPERATURE);
    weights += known.weight;
  }
  const nearness = weights === 0 ? 0 : TEMPERATURE * Math.log(sum / weights);
  const basis = neighbours.slice(0, BASIS_SIZE).map(({ known }) => known);
  return nearness + measureCoverage(text, basis);
}

/**
 * The share of the text that a sum of these vectors can express, by non-negative least squares. A
 * new sentence often joins parts of several known ones.
 */
function measureCoverage(text: Float32Array, basis: readonly Known[]): number {
  const residual = text.slice();
  const coefficients = basis.map(() => 0);
  for (let pass = 0; pass < PASSES; pass++) {
    for (const [i, { vector }] of basis.entries()) {
      const coefficient = Math.max(0, (coefficients[i]! + dot(residual, vector)) / (1 + RIDGE));
      if (coefficient !== coefficients[i]) addTo(residual, vector, coefficients[i]! - coefficient);
      coefficients[i] = coefficient;
    }
  }
  return dot(text, text) - dot(text, residual);
}
