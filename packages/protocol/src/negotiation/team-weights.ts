/**
 * The weights with which members of a negotiating team listen to each other, and the resulting
 * Lipschitz bound. The code runs when a log entry is applied, so it uses only + − × ÷ and
 * comparisons, which give the same result on every coordinator.
 *
 * Invariants: weights are symmetric, ≥ 0 and zero on the diagonal, and no member's weights add up
 * to more than 1. Therefore L̄ ≤ 2λ + β for every team, and a step size within this bound fits
 * every conversation of the team.
 */
import type { NegotiationManifest } from "../team/triple.ts";

/** Row i, column j: the weight of member j for member i. */
export type TeamWeights = readonly (readonly number[])[];

/**
 * The step size of `auto`, as a multiple of 1 / L̄. It stays a tenth below the bound 1 / (2 L̄).
 */
const AUTO_STEP = 0.45;
/** A step size that is lowered to the bound becomes this fraction of it. */
const CLAMP_SHARE = 0.99;

/** All other members have the same weight: 1 / (n − 1). A single member has no edges. */
export function uniformWeights(n: number): TeamWeights {
  const known = uniform[n] ?? uniformOf(n);
  uniform[n] = known;
  return known;
}

/** Cached by the size of the team, which has at most TEAM_MEMBERS_MAX members. */
const uniform: TeamWeights[] = [];

function uniformOf(n: number): TeamWeights {
  const weight = n > 1 ? 1 / (n - 1) : 0;
  return Array.from({ length: n }, (_, i) =>
    Array.from({ length: n }, (_, j) => (i === j ? 0 : weight)),
  );
}

/**
 * Better agents have more weight: q_i q_j, divided by the largest sum of any member, so that all
 * degrees stay ≤ 1.
 */
export function trustWeights(qualities: readonly number[]): TeamWeights {
  const q = qualities.map((quality) => (quality > 0 ? Math.min(quality, 1) : 0));
  const products = q.map((a, i) => q.map((b, j) => (i === j ? 0 : a * b)));
  let largest = 0;
  for (const degree of degrees(products)) if (degree > largest) largest = degree;
  return largest === 0 ? products : products.map((row) => row.map((product) => product / largest));
}

function degrees(weights: TeamWeights): readonly number[] {
  return weights.map((row) => {
    let sum = 0;
    for (const weight of row) sum += weight;
    return sum;
  });
}

/**
 * Computes a team's step size from its declaration. `auto` gives 0.45 / L̄. A declared size above 1
 * / (2 L̄) is refused, lowered to just below that with `clamp`, or accepted with `unsafe`, which
 * only an experiment's cluster allows (state/registry.ts). Negative λ, β or step sizes are refused.
 */
export function resolveAlpha(
  manifest: NegotiationManifest,
): { ok: true; alpha: number } | { ok: false; alphaMax: number } {
  const { alpha, lambda, beta, stepPolicy } = manifest;
  const bound = 2 * lambda + beta;
  if (!(lambda >= 0 && beta >= 0 && bound <= Number.MAX_VALUE)) return { ok: false, alphaMax: 0 };
  // Neighbours and evidence have no influence, or so little that the allowed step size overflows.
  // Then nothing ever moves.
  if (1 / bound > Number.MAX_VALUE) return { ok: true, alpha: 0 };
  if (alpha === "auto") return { ok: true, alpha: AUTO_STEP / bound };
  const alphaMax = 1 / (2 * bound);
  if (alpha >= 0 && (alpha <= alphaMax || stepPolicy === "unsafe")) return { ok: true, alpha };
  return stepPolicy === "clamp" && alpha > alphaMax
    ? { ok: true, alpha: CLAMP_SHARE * alphaMax }
    : { ok: false, alphaMax };
}
