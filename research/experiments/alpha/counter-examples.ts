/**
 * Two counter-examples to "α < 1/(2L) converges, where L is the Lipschitz constant of the
 * transition". They diverge at every α: f(x) = −x, as two agents that repel each other, and a cycle
 * of three agents that criticise each other. L is 1 for both, up to BETA, because in the product
 * every agent is pulled at least slightly towards its own evidence.
 */
import type { Json } from "../harness/experiment.ts";
import { type Growth, growthOf, growthOfRotation } from "./growth.ts";
import { play } from "./lab.ts";

export const COUNTER_BETA = 1e-9;
const START = 0.5;

interface Field {
  readonly name: string;
  /** Row i has the weights with which agent i listens to the others. */
  readonly weights: readonly (readonly number[])[];
  readonly start: readonly number[];
  readonly theory: (alpha: number) => number;
  readonly growthOf: (seen: readonly number[]) => Growth;
}

/** Each agent is attracted by the next and repelled by the previous one: eigenvalues 0 and ±i. */
const C = 1 / Math.sqrt(3);

const FIELDS: readonly Field[] = [
  {
    name: "f(x) = −x",
    weights: [
      [0, -0.5],
      [-0.5, 0],
    ],
    start: [START, -START],
    theory: (alpha) => 1 + alpha * (1 - COUNTER_BETA),
    growthOf: (seen) => growthOf(seen, 0),
  },
  {
    name: "critique cycle",
    weights: [
      [0, C, -C],
      [-C, 0, C],
      [C, -C, 0],
    ],
    start: [START, -START, 0],
    theory: (alpha) => Math.hypot(1 - alpha * COUNTER_BETA, alpha),
    growthOf: growthOfRotation,
  },
];

export function counterExamples(
  alphaLs: readonly number[],
  rounds: number,
): readonly Readonly<Record<string, Json>>[] {
  return alphaLs.flatMap((alphaL) =>
    FIELDS.map(({ name, weights, start, theory, growthOf: measured }) => {
      const run = {
        weights,
        evidence: start,
        start,
        movers: "team",
        turnOf: () => 0,
        steps: rounds + 1,
      } as const;
      const { perRound } = measured(play(run, { alpha: alphaL, lambda: 1, beta: COUNTER_BETA }));
      return {
        field: name,
        alphaL,
        growth: perRound,
        theory: theory(alphaL),
        error: Math.abs(perRound - theory(alphaL)),
        rounds,
      };
    }),
  );
}
