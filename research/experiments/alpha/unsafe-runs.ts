/**
 * Runs a seed's teams without a limit on the step size, and calculates the theoretical result of
 * each run. There are three schedules: all agents at once, one agent repeatedly, and agents in
 * turn.
 */
import type { Json } from "../harness/experiment.ts";
import {
  BETA,
  degreesOf,
  fieldMatrix,
  type Graph,
  graphsOf,
  LAMBDA,
  scaledToL,
  scaledToStiffness,
  uniformGraph,
  type Weights,
} from "./graphs.ts";
import { growthOf } from "./growth.ts";
import { play, type Run } from "./lab.ts";
import { eigenpairs } from "./symmetric-eigen.ts";

export interface UnsafeOptions {
  /** Number of graphs per seed. */
  readonly graphs: number;
  readonly rounds: number;
  readonly sweeps: number;
}

export type Schedule = "together" | "mean" | "one" | "turns";

/** A run, and how to evaluate its values. */
interface Lane {
  readonly schedule: Schedule;
  readonly seed: number;
  readonly graph: Graph;
  readonly run: Run;
  /**
   * Theoretical growth per round. For `turns`, growth per sweep according to the same iteration in
   * plain arithmetic.
   */
  readonly theory: number;
  readonly fixedPoint: number;
  readonly measure: (seen: readonly number[]) => {
    readonly growth: number;
    readonly error: number;
    readonly rounds: number;
  };
}

/** Runs everything for one α·L and several seeds. */
export function unsafeRuns(
  seeds: readonly number[],
  alphaL: number,
  options: UnsafeOptions,
): readonly Readonly<Record<string, Json>>[] {
  return seeds.map((seed) => ({
    seed,
    runs: lanesOf(seed, alphaL, options).map((lane) => resultOf(lane, alphaL)),
  }));
}

function lanesOf(
  seed: number,
  alpha: number,
  { graphs, rounds, sweeps }: UnsafeOptions,
): readonly Lane[] {
  return [
    ...graphsOf(seed, graphs).flatMap((graph) => {
      const [together, one] = [scaledToL(graph), scaledToStiffness(graph)];
      return [
        togetherLane("together", seed, together, alpha, rounds),
        togetherLane("mean", seed, together, alpha, rounds),
        oneLane(seed, one, alpha, rounds),
      ];
    }),
    turnsLane(seed, scaledToStiffness(uniformGraph(seed)), alpha, sweeps),
  ];
}

function resultOf(
  { schedule, graph, theory, run, fixedPoint: fixed, measure }: Lane,
  alpha: number,
): Record<string, Json> {
  const seen = play(run, { alpha, lambda: LAMBDA, beta: BETA });
  const distance = Math.abs((seen.at(-1)! - fixed) / (seen[0]! - fixed));
  return {
    schedule,
    graph: graph.name,
    n: graph.weights.length,
    theory,
    ...measure(seen),
    distance,
  };
}

/** (λ Lap + β I)⁻¹ β E, calculated from the field's eigenvectors. */
function fixedPointOf(weights: Weights, evidence: readonly number[]): readonly number[] {
  const result = evidence.map(() => 0);
  for (const { value, vector } of eigenpairs(fieldMatrix(weights))) {
    const share = vector.reduce((sum, x, i) => sum + x * evidence[i]!, 0);
    for (let i = 0; i < result.length; i++) result[i]! += (BETA / value) * share * vector[i]!;
  }
  return result;
}

/**
 * E lies along the top eigenvector or along the mean, and C starts at 0. These are the fastest and
 * the slowest direction of the team.
 */
function togetherLane(
  schedule: "together" | "mean",
  seed: number,
  graph: Graph,
  alpha: number,
  rounds: number,
): Lane {
  const pairs = eigenpairs(fieldMatrix(graph.weights));
  const { value, vector } = schedule === "together" ? pairs.at(-1)! : pairs[0]!;
  const said = vector.map((x) => Math.fround(x));
  const watched = vector.reduce(
    (best, x, i) => (Math.abs(x) > Math.abs(vector[best]!) ? i : best),
    0,
  );
  const run = runOf(graph, said, "team", () => watched, rounds + 1);
  const fixed = fixedPointOf(graph.weights, said)[watched]!;
  return laneOf(schedule, seed, graph, run, fixed, Math.abs(1 - alpha * value));
}

/** The agent with the largest degree steps repeatedly, while the others stay at 0. */
function oneLane(seed: number, graph: Graph, alpha: number, rounds: number): Lane {
  const degrees = degreesOf(graph.weights);
  const mover = degrees.indexOf(Math.max(...degrees));
  const stiffness = LAMBDA * degrees[mover]! + BETA;
  const said = degrees.map((_, i) => (i === mover ? 1 : -1));
  const run = runOf(graph, said, "pair", () => mover, rounds + 1);
  return laneOf(
    "one",
    seed,
    graph,
    run,
    (BETA * said[mover]!) / stiffness,
    Math.abs(1 - alpha * stiffness),
  );
}

function laneOf(
  schedule: Schedule,
  seed: number,
  graph: Graph,
  run: Run,
  fixedPoint: number,
  theory: number,
): Lane {
  const measure = (seen: readonly number[]) => {
    const { perRound, rounds } = growthOf(seen, fixedPoint);
    return { growth: perRound, error: Math.abs(perRound - theory), rounds };
  };
  return { schedule, seed, graph, run, theory, fixedPoint, measure };
}

/** Each agent hands over to the next. Each step moves the agent and then the next one. */
function turnsLane(seed: number, graph: Graph, alpha: number, sweeps: number): Lane {
  const n = graph.weights.length;
  const said = graph.weights.map((_, i) => (i % 2 === 0 ? 1 : -1 / i));
  const evidence = said.map(Math.fround);
  const run = runOf(graph, evidence, "pair", (turn) => turn % n, n * sweeps);
  const fixed = fixedPointOf(graph.weights, evidence);
  const expected = turnsInPlainNumbers(graph.weights, evidence, alpha, run.steps);
  const perSweep = (values: readonly number[]): number => {
    // The distance over a whole sweep, with each agent at its turn. A single agent may cross its
    // fixed point on the way.
    const distance = (sweep: number): number =>
      Math.hypot(...fixed.map((at, i) => values[n * sweep + i]! - at));
    const half = Math.floor(sweeps / 2);
    return (distance(sweeps - 1) / distance(half)) ** (1 / (sweeps - 1 - half));
  };
  const size = Math.max(...expected.map(Math.abs));
  return {
    schedule: "turns",
    seed,
    graph,
    run,
    theory: perSweep(expected),
    fixedPoint: fixed[0]!,
    measure: (seen) => ({
      growth: perSweep(seen),
      error: Math.max(...seen.map((value, t) => Math.abs(value - expected[t]!))) / size,
      rounds: sweeps,
    }),
  };
}

/**
 * A second implementation of the same iteration, in doubles. Returns C of the acting agent before
 * each step.
 */
function turnsInPlainNumbers(
  weights: Weights,
  evidence: readonly number[],
  alpha: number,
  steps: number,
): readonly number[] {
  const c = evidence.map(() => 0);
  const n = c.length;
  const move = (i: number): void => {
    const field =
      LAMBDA * weights[i]!.reduce((sum, weight, j) => sum + weight * (c[i]! - c[j]!), 0) +
      BETA * (c[i]! - evidence[i]!);
    c[i]! -= alpha * field;
  };
  return Array.from({ length: steps }, (_, turn) => {
    const seen = c[turn % n]!;
    move(turn % n);
    if (turn + 1 < steps) move((turn + 1) % n);
    return seen;
  });
}

/** All contexts start at 0. C = E would hide the mean mode, whose fixed point is E itself. */
function runOf(
  { weights }: Graph,
  evidence: readonly number[],
  movers: Run["movers"],
  turnOf: Run["turnOf"],
  steps: number,
): Run {
  return { weights, evidence, start: evidence.map(() => 0), movers, turnOf, steps };
}
