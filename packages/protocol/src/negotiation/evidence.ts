/**
 * The evidence E of an agent: a vector that summarises what its steps settled, as a moving average. The worker sends int8 bytes and a scale, with
 * value = byte × scale / 127. Apply calls this, so it uses no square root: a vector outside the unit ball is divided by its squared norm instead.
 *
 * Invariant: whatever a worker sends, the result is finite and ‖E‖ ≤ 1 (up to float32 rounding).
 */
import { CONTEXT_DIM } from "../triple.ts";
import { newVector } from "./new-vector.ts";

/** The weight of a new step in the average. An agent's evidence covers about its last four steps in a conversation. */
export const EVIDENCE_SHARE = 0.25;
/** The same for an agent's profile, which covers about its last twenty steps in all conversations. */
export const PROFILE_SHARE = 0.05;

/**
 * Decodes a worker's vector into the unit ball. Returns undefined if the length or the scale is invalid. The result is only valid until the next
 * call.
 */
export function settledEvidence(vector: Uint8Array, scale: number): Float64Array | undefined {
  if (vector.length !== CONTEXT_DIM || !(scale >= 0 && scale <= Number.MAX_VALUE)) return undefined;
  // Divided first, because the largest scales would overflow.
  const unit = scale / 127;
  let square = 0;
  for (let k = 0; k < CONTEXT_DIM; k++) {
    // Converts the byte to int8.
    const x = ((vector[k]! << 24) >> 24) * unit;
    settled[k] = x;
    square += x * x;
  }
  if (square > 1) shrinkIntoUnitBall(settled, square);
  return settled;
}

/** Kept in double precision, so that it is rounded only once. */
const settled = new Float64Array(CONTEXT_DIM);

/**
 * v / ‖v‖² for ‖v‖ > 1. This is shorter than v / ‖v‖, so it lies inside the ball without a square root. If the norm is infinite, the result is zero.
 */
function shrinkIntoUnitBall(vector: Float64Array, square: number): void {
  for (let k = 0; k < vector.length; k++) vector[k] = square <= Number.MAX_VALUE ? vector[k]! / square : 0;
}

/** E ← E + η (e − E). The first evidence is taken as it is. Without new evidence, E stays unchanged (zeros if there was none). */
export function foldEvidence(
  current: Float32Array | undefined,
  evidence: Float64Array | undefined,
  share: number = EVIDENCE_SHARE,
): Float32Array {
  if (evidence === undefined) return current ?? new Float32Array(CONTEXT_DIM);
  const result = newVector(CONTEXT_DIM);
  if (current === undefined) result.set(evidence);
  else for (let k = 0; k < CONTEXT_DIM; k++) result[k] = current[k]! + share * (evidence[k]! - current[k]!);
  return result;
}
