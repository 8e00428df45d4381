/**
 * How well a text fits one agent: about 0 for an unrelated text, and above 1 for one of its own
 * examples. docs/internals/theory.md has the formula.
 */
import { addTo, dot } from "./vectors.ts";

export interface Known {
  /** Of length 1. */
  readonly vector: Float32Array;
  /** In [0, 1]. */
  readonly weight: number;
}

/** A cosine that is higher by this much counts e times as much. */
const SOFTNESS = 0.18;
/** A text is put together from this many of the nearest vectors, in this many passes. */
const PARTS = 8;
const PASSES = 2;
/** Prefers several small parts to one large part. */
const RIDGE = 0.3;

/**
 * @param misfits texts that were wrong for this agent. One counts if it is nearer than all that are
 *   right.
 */
export function affinityOf(
  text: Float32Array,
  known: readonly Known[],
  misfits: readonly Known[],
): number {
  const near = known
    .map(({ vector, weight }) => ({ vector, weight, cosine: dot(text, vector) }))
    .sort((a, b) => b.cosine - a.cosine);
  let sum = 0;
  let weights = 0;
  let against = 0;
  for (const { weight, cosine } of near) {
    sum += weight * Math.exp(cosine / SOFTNESS);
    weights += weight;
  }
  for (const { vector } of misfits)
    against = Math.max(against, dot(text, vector) - (near[0]?.cosine ?? 0));
  const nearness = weights === 0 ? 0 : SOFTNESS * Math.log(sum / weights);
  return nearness + covered(text, near.slice(0, PARTS)) - 2 * against;
}

/**
 * The share of the text that a sum of these vectors can express, by non-negative least squares. A
 * new sentence often joins parts of several known ones.
 */
function covered(text: Float32Array, parts: readonly Known[]): number {
  const rest = text.slice();
  const amounts = parts.map(() => 0);
  for (let pass = 0; pass < PASSES; pass++) {
    for (const [i, { vector }] of parts.entries()) {
      const amount = Math.max(0, (amounts[i]! + dot(rest, vector)) / (1 + RIDGE));
      if (amount !== amounts[i]) addTo(rest, vector, amounts[i]! - amount);
      amounts[i] = amount;
    }
  }
  return dot(text, text) - dot(text, rest);
}
