/**
 * Computes ‖F(y) − F(x)‖² / ‖y − x‖² for the steps taken. It never exceeds L², so a value above L̄² shows that the bound was wrong. Apply calls this,
 * so it uses only + − × ÷ and comparisons, and returns squares. The metrics take the root.
 */
import type { TeamWeights } from "./team-weights.ts";
import { fieldOf, type TransitionField, type Vector } from "./transition-step.ts";

/** If one member moves alone, this is the squared norm of one column of the field's matrix: (λ d_i + β)² + λ² Σ_j w_ji², whatever its direction. */
export function soloSecantSquare(member: number, weights: TeamWeights, lambda: number, beta: number): number {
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

/** For two states of the whole team. 0 if nothing moved. */
export function secantSquare(before: readonly Vector[], after: readonly Vector[], field: TransitionField): number {
  let fieldSquare = 0;
  let moveSquare = 0;
  for (let i = 0; i < before.length; i++) {
    const [from, to] = [fieldOf(i, before, field), fieldOf(i, after, field)];
    for (let k = 0; k < from.length; k++) {
      const change = to[k]! - from[k]!;
      const move = after[i]![k]! - before[i]![k]!;
      fieldSquare += change * change;
      moveSquare += move * move;
    }
  }
  return moveSquare === 0 ? 0 : fieldSquare / moveSquare;
}
