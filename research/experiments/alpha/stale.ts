/**
 * Simulates the iteration in which all agents step together on a state that is τ rounds old. It
 * uses the product's own step function (protocol/src/negotiation).
 */
import {
  type TransitionField,
  transitionStep,
  type Vector,
} from "../../../packages/protocol/src/negotiation/transition-step.ts";
import { LAMBDA, type Weights } from "./graphs.ts";

type State = readonly Vector[];

/** Rounds per run. During the first half, the faster-decaying modes disappear. */
const ROUNDS = 1_600;
const HALVINGS = 12;
const SEARCH: readonly [from: number, to: number] = [0.05, 3];

/**
 * x ← x − α F(x of τ rounds ago), with the fixed point at 0. The state is rescaled in each round to
 * avoid overflow.
 */
export function staleGrowth(
  weights: Weights,
  beta: number,
  alpha: number,
  staleness: number,
  start: readonly number[],
): number {
  const n = weights.length;
  const field: TransitionField = {
    weights,
    evidence: weights.map(() => new Float64Array(1)),
    lambda: LAMBDA,
    beta,
  };
  const everyone = weights.map((_, i) => i);
  let history: State[] = Array.from({ length: staleness + 1 }, () =>
    start.map((x) => Float64Array.of(x)),
  );
  let [logarithm, from] = [0, 0];
  for (let round = 1; round <= ROUNDS; round++) {
    const [newest, stale] = [history.at(-1)!, history[0]!];
    const moved = transitionStep(stale, everyone, alpha, field);
    const next = newest.map((own, i) => Float64Array.of(own[0]! + moved[i]![0]! - stale[i]![0]!));
    history = [...history.slice(1), next];
    let square = 0;
    for (const state of history) for (let i = 0; i < n; i++) square += state[i]![0]! ** 2;
    const size = Math.sqrt(square);
    logarithm += Math.log(size);
    history = history.map((state) => state.map((own) => Float64Array.of(own[0]! / size)));
    if (round === ROUNDS / 2) from = logarithm;
  }
  return Math.exp((logarithm - from) / (ROUNDS / 2));
}

/** The largest α·L without growth, by bisection. The weights are scaled to L = 1. */
export function staleBoundary(
  weights: Weights,
  beta: number,
  staleness: number,
  start: readonly number[],
): number {
  let [stable, unstable] = SEARCH;
  for (let i = 0; i < HALVINGS; i++) {
    const middle = (stable + unstable) / 2;
    if (staleGrowth(weights, beta, middle, staleness, start) <= 1) stable = middle;
    else unstable = middle;
  }
  return (stable + unstable) / 2;
}

/** 2 cos(τπ / (2τ + 1)). */
export function staleTheory(staleness: number): number {
  return 2 * Math.cos((staleness * Math.PI) / (2 * staleness + 1));
}
