/**
 * Computes ‖F(y) − F(x)‖² / ‖y − x‖² for a move of the negotiation from x to y, where F is the
 * field of transition-step.ts. The value never exceeds L², the square of F's Lipschitz constant. So
 * a value above L̄² shows that the assumed bound L̄ was wrong.
 */
import type { TeamWeights } from "./team-weights.ts";

/**
 * If one member moves alone, this is the squared norm of one column of the field's matrix: (λ d_i +
 * β)² + λ² Σ_j w_ji², whatever its direction.
 */
export function soloSecantSquare(
  member: number,
  weights: TeamWeights,
  lambda: number,
  beta: number,
): number {
  let degree = 0;
  for (const weight of weights[member] ?? []) degree += weight;
  const stiffness = lambda * degree + beta;
  let square = stiffness * stiffness;
  for (const row of weights) {
    const pull = lambda * (row[member] ?? 0);
    square += pull * pull;
  }
  return square;
}
