/**
 * The graph that an experiment declares instead of a team's own weights. Its edges may also be
 * directed or signed, to show cases that the theory does not cover. The code runs when a log entry
 * is applied, so it uses only + − × ÷ and comparisons, which give the same result on every
 * coordinator.
 */
import type { NegotiationExperiment } from "../team/triple.ts";

type Edges = NegotiationExperiment["edges"];

interface Sums {
  degree: number;
  listens: number;
  speaks: number;
}

/**
 * An upper bound for the Lipschitz constant L of the field on such a graph: the largest absolute
 * row or column sum of its matrix, which is at least √(‖M‖₁ ‖M‖∞) ≥ ‖M‖₂. If edges are signed or
 * directed, a step below 1 / (2L) may still not converge.
 */
export function declaredBound(edges: Edges, lambda: number, beta: number): number {
  const sums = new Map<string, Sums>();
  const of = (agent: string): Sums => {
    const known = sums.get(agent) ?? { degree: 0, listens: 0, speaks: 0 };
    sums.set(agent, known);
    return known;
  };
  for (const { listener, speaker, weight } of edges) {
    if (listener === speaker) continue;
    const size = weight < 0 ? -weight : weight;
    of(listener).degree += weight;
    of(listener).listens += size;
    of(speaker).speaks += size;
  }
  let largest = beta;
  for (const { degree, listens, speaks } of sums.values()) {
    const diagonal = lambda * degree + beta;
    const sum = (diagonal < 0 ? -diagonal : diagonal) + lambda * Math.max(listens, speaks);
    if (sum > largest) largest = sum;
  }
  return largest;
}
