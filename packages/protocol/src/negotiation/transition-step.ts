/**
 * The state transition of the negotiation (docs/internals/theory.md). The members that move take
 * the step C ← C − α F(C), where F is the field below. C_i is member i's context vector, E_i its
 * evidence, w_ij the weight that it gives to member j, and d_i the sum of those weights.
 *
 * F_i(C) = λ Σ_j w_ij (C_i − C_j) + β (C_i − E_i) = (λ d_i + β) C_i − (λ Σ_j w_ij C_j + β E_i)
 *
 * The code uses only + − × ÷, in a fixed order and in double precision, so that every process
 * computes the same result.
 */
import type { TeamWeights } from "./team-weights.ts";

/** Stored vectors are float32. Calculations always use doubles. */
export type Vector = Float32Array | Float64Array;

export interface TransitionField {
  readonly weights: TeamWeights;
  readonly evidence: readonly Vector[];
  readonly lambda: number;
  readonly beta: number;
}

/** F_i for one member in a given state. */
export function fieldOf(
  member: number,
  contexts: readonly Vector[],
  field: TransitionField,
): Float64Array {
  const stiffness = stiffnessOf(member, field);
  const pull = pullOf(member, contexts, field);
  const context = contexts[member]!;
  const result = new Float64Array(context.length);
  for (let k = 0; k < result.length; k++) result[k] = stiffness * context[k]! - pull[k]!;
  return result;
}

/**
 * The state after one round in which all `movers` step at once. The other vectors are shared with
 * the input.
 */
export function transitionStep(
  contexts: readonly Vector[],
  movers: readonly number[],
  alpha: number,
  field: TransitionField,
): readonly Vector[] {
  const next = contexts.slice();
  for (const member of movers) next[member] = soloRounds(contexts, member, 1, alpha, field);
  return next;
}

/**
 * A member's position after several rounds in which it moves alone. Its pull p stays constant, so R
 * rounds of x ← x − α (s x − p) can be computed at once: x ← a^R x + α (1 + a + … + a^(R−1)) p with
 * a = 1 − α s. The result is rounded once, to the precision of `into`.
 */
export function soloRounds<V extends Vector = Float64Array<ArrayBuffer>>(
  contexts: readonly Vector[],
  member: number,
  rounds: number,
  alpha: number,
  field: TransitionField,
  into: V = new Float64Array(contexts[member]!.length) as Vector as V,
): V {
  const stiffness = stiffnessOf(member, field);
  const pull = pullOf(member, contexts, field);
  const context = contexts[member]!;
  const decay = 1 - alpha * stiffness;
  let [contextFactor, pullFactor] = [1, 0];
  for (let round = 0; round < rounds; round++)
    [contextFactor, pullFactor] = [contextFactor * decay, pullFactor * decay + alpha];
  const { length } = into;
  for (let k = 0; k < length; k++) into[k] = contextFactor * context[k]! + pullFactor * pull[k]!;
  return into;
}

/** λ d_i + β: the total strength of the pull on a member. */
function stiffnessOf(member: number, field: TransitionField): number {
  let degree = 0;
  for (const weight of field.weights[member] ?? []) degree += weight;
  return field.lambda * degree + field.beta;
}

/** Reused by all calls, because each result is used before the next call. */
let pullBuffer = new Float64Array(0);

/**
 * λ Σ_j w_ij C_j + β E_i: the weighted sum of the positions that pull the member. It has no weight
 * for itself. The result is only valid until the next call.
 */
function pullOf(member: number, contexts: readonly Vector[], field: TransitionField): Float64Array {
  const evidence = field.evidence[member]!;
  const { length } = evidence;
  if (pullBuffer.length !== length) pullBuffer = new Float64Array(length);
  const pull = pullBuffer;
  const { beta } = field;
  for (let k = 0; k < length; k++) pull[k] = beta * evidence[k]!;
  const row = field.weights[member] ?? [];
  for (let j = 0; j < contexts.length; j++) {
    const strength = field.lambda * (row[j] ?? 0);
    // This also protects a member from a non-finite neighbour that it does not listen to: 0 × ∞ is
    // NaN.
    if (strength === 0) continue;
    const other = contexts[j]!;
    for (let k = 0; k < length; k++) pull[k]! += strength * other[k]!;
  }
  return pull;
}
