/**
 * Generates a seed's team graphs: a random one (sparse or dense), a standard one, and the other
 * kind of random one. The weights are scaled so that, with λ = 1 and β = BETA, each schedule's
 * constant is 1. So the same α is the same α·L for all graphs. Pure.
 */
import { SeededRandom } from "@triad/testkit";
import { eigenpairs } from "./symmetric-eigen.ts";

export type Weights = readonly (readonly number[])[];

export interface Graph {
  readonly name: string;
  readonly weights: Weights;
}

export const LAMBDA = 1;
export const BETA = 0.1;
const MEMBERS_MIN = 3;
/** The largest team of a conversation (limits.TEAM_MEMBERS_MAX). */
const MEMBERS_MAX = 8;
const NAMED = ["complete", "ring", "star", "path"] as const;

export function graphsOf(seed: number, count: number): readonly Graph[] {
  const random = new SeededRandom(seed);
  const size = (): number => random.integer(MEMBERS_MIN, MEMBERS_MAX);
  const named = NAMED[seed % NAMED.length]!;
  const randomGraph = (kind: "sparse" | "dense"): Graph => ({
    name: `${kind} ${seed}`,
    weights: randomWeights(random, size(), kind === "sparse" ? 0.2 : 0.8),
  });
  const kinds = seed % 2 === 0 ? (["sparse", "dense"] as const) : (["dense", "sparse"] as const);
  const all = [
    randomGraph(kinds[0]),
    { name: `${named} ${seed}`, weights: namedWeights(named, size()) },
    randomGraph(kinds[1]),
  ];
  return all.slice(0, count);
}

/**
 * A complete graph with equal weights, like the product's `uniform` weights. Its size goes from 2
 * to MEMBERS_MAX with the seed.
 */
export function uniformGraph(seed: number): Graph {
  const n = 2 + (seed % (MEMBERS_MAX - 1));
  return { name: `uniform of ${n}`, weights: namedWeights("complete", n) };
}

/** A path that connects all members, plus random edges; weights in (0.05, 1]. */
function randomWeights(random: SeededRandom, n: number, density: number): Weights {
  return symmetric(n, (i, j) =>
    j === i - 1 || random.chance(density) ? random.between(0.05, 1) : 0,
  );
}

function namedWeights(name: (typeof NAMED)[number], n: number): Weights {
  const edge: Record<typeof name, (i: number, j: number) => boolean> = {
    complete: () => true,
    ring: (i, j) => j === i - 1 || (i === n - 1 && j === 0),
    star: (_, j) => j === 0,
    path: (i, j) => j === i - 1,
  };
  return symmetric(n, (i, j) => (edge[name](i, j) ? 1 : 0));
}

function symmetric(n: number, weightOf: (i: number, j: number) => number): Weights {
  const weights = Array.from({ length: n }, () => new Array<number>(n).fill(0));
  for (let i = 0; i < n; i++) {
    for (let j = 0; j < i; j++) {
      const weight = weightOf(i, j);
      weights[i]![j] = weight;
      weights[j]![i] = weight;
    }
  }
  return weights;
}

export function degreesOf(weights: Weights): readonly number[] {
  return weights.map((row) => row.reduce((sum, weight) => sum + weight, 0));
}

/** λ (D − W) + β I. */
export function fieldMatrix(
  weights: Weights,
  lambda: number = LAMBDA,
  beta: number = BETA,
): readonly (readonly number[])[] {
  const degrees = degreesOf(weights);
  return weights.map((row, i) =>
    row.map((weight, j) => (i === j ? lambda * degrees[i]! + beta : -lambda * weight)),
  );
}

/**
 * Scales the graph so that the field's largest eigenvalue is 1. If all agents step together, α then
 * equals α·L.
 */
export function scaledToL(graph: Graph): Graph {
  const top = eigenpairs(fieldMatrix(graph.weights, 1, 0)).at(-1)!.value;
  return scaled(graph, (1 - BETA) / (LAMBDA * top));
}

/**
 * Scales the graph so that the largest λ d + β is 1. If one agent steps at a time, α then equals
 * α·(λ d + β).
 */
export function scaledToStiffness(graph: Graph): Graph {
  return scaled(graph, (1 - BETA) / (LAMBDA * Math.max(...degreesOf(graph.weights))));
}

function scaled({ name, weights }: Graph, factor: number): Graph {
  return { name, weights: weights.map((row) => row.map((weight) => weight * factor)) };
}
