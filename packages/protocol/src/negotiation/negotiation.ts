/**
 * One move of the negotiation, by which the context vectors C of a team's agents approach each
 * other. One member takes R rounds of the consensus iteration (transition-step.ts), while the
 * others stand still. The input is never changed. docs/internals/theory.md defines the symbols.
 *
 * - N1: At α ≤ 1 / (2 L̄) a round is a convex average of contexts and evidence, so ‖C‖ ≤ 1 is
 *   preserved. A result that exceeds CONTEXT_NORM_SQUARE_MAX or is not finite is rejected, because
 *   a cosine would hide the divergence.
 * - N2: The order of members does not matter, except for the rounding of sums.
 */
import type { NegotiationTerms } from "../team/triple.ts";
import { newVector } from "./new-vector.ts";
import { soloSecantSquare } from "./secant.ts";
import { trustWeights, uniformWeights } from "./team-weights.ts";
import { soloRounds, type Vector } from "./transition-step.ts";

/** Rounds per move. With `auto` they cover most of the way to the neighbours. */
export const ROUNDS = 4;
/** A larger ‖C‖² can't result from a legal step: 1, plus room for float32 rounding. */
export const CONTEXT_NORM_SQUARE_MAX = 1.001;

/** All vectors of a team have the same length. */
export interface TeamMember {
  readonly agent: string;
  readonly context: Float32Array;
  readonly evidence: Float32Array;
  /** For trust weights, in [0, 1]. */
  readonly quality: number;
}

export interface Move {
  /** The team after the move. Unchanged if it was rejected. */
  readonly members: readonly TeamMember[];
  readonly rejected: null | "nonFinite" | "normTooLarge";
  /**
   * ‖F(y) − F(x)‖² / ‖y − x‖², or 0 if nothing moved. It never exceeds L², so a value above L̄²
   * proves the bound wrong.
   */
  readonly secantSquare: number;
}

/** @param mover its index in `members` */
export function negotiate(
  members: readonly TeamMember[],
  mover: number,
  terms: NegotiationTerms,
): Move {
  const [alpha, lambda, beta, trust] = terms;
  const weights =
    trust === null
      ? uniformWeights(members.length)
      : trustWeights(members.map(({ quality }) => quality));
  const field = { weights, evidence: members.map(({ evidence }) => evidence), lambda, beta };
  const contexts = members.map(({ context }) => context);
  const { agent, evidence, quality } = members[mover]!;
  const context = soloRounds(contexts, mover, ROUNDS, alpha, field, newVector(evidence.length));
  const rejected = faultOf(context);
  if (rejected !== null) return { members, rejected, secantSquare: 0 };
  const secantSquare = alpha > 0 ? soloSecantSquare(mover, weights, lambda, beta) : 0;
  return {
    members: members.with(mover, { agent, context, evidence, quality }),
    rejected,
    secantSquare,
  };
}

/**
 * How much a team's contexts point in one direction: 1 − Σ‖C_i − C̄‖² / Σ‖C_i‖², in [0, 1].
 * Computed as n ‖C̄‖² / Σ‖C_i‖², which is equal and loses no digits. 1 if there is only one context
 * or nothing to compare.
 */
export function agreementOf(contexts: readonly Vector[]): number {
  const n = contexts.length;
  const dimension = contexts[0]?.length ?? 0;
  if (n <= 1) return 1;
  let squares = 0;
  let sumSquare = 0;
  for (let k = 0; k < dimension; k++) {
    let sum = 0;
    for (let i = 0; i < n; i++) {
      const x = contexts[i]![k]!;
      sum += x;
      squares += x * x;
    }
    sumSquare += sum * sum;
  }
  if (squares === 0) return 1;
  const agreement = sumSquare / (n * squares);
  // NaN (from contexts that were never finite) compares as false, and so counts as no agreement.
  return agreement > 0 ? Math.min(agreement, 1) : 0;
}

function faultOf(context: Float32Array): Move["rejected"] {
  let square = 0;
  for (let k = 0; k < context.length; k++) square += context[k]! * context[k]!;
  if (!(square <= Number.MAX_VALUE)) return "nonFinite";
  return square > CONTEXT_NORM_SQUARE_MAX ? "normTooLarge" : null;
}
