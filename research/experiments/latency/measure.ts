/**
 * Turns one run of one policy into the numbers of a row. Leaves out the first tasks, because the
 * router has not learned anything yet.
 */
import { quantile } from "../../../bench/shared/statistics.ts";
import { DECLARED, learnedPolicy, oraclePolicy, type Variant } from "./learned-policy.ts";
import { type Policy, paperPolicy, SIMPLE, type SimplePolicy, simplePolicy } from "./policies.ts";
import { simulate, type TaskOutcome } from "./simulate.ts";
import type { Setting, World } from "./world.ts";

/** The share of tasks to leave out, by arrival. */
const WARM_UP_SHARE = 0.2;

/**
 * The time to route, commit and dispatch one attempt, in milliseconds. Our router is charged for
 * all of it, the other policies only for the dispatch.
 */
export interface HopCosts {
  readonly oursMs: number;
  readonly dispatchMs: number;
}

export const OURS = "ours";
export const OURS_FREE = "ours, hop not charged";
export const OURS_NO_QUEUE = "ours, blind to who waits";
export const OURS_NO_LOAD = "ours, blind to load";
export const OURS_NO_SKILL = "ours, blind to skill";
export const PAPERS = "the paper's rule";
export const ORACLE = "oracle";

/**
 * The order of a run's numbers in a row. Times are mean milliseconds per task, attempts a mean per
 * task, and `completed` is a share of tasks.
 */
export const METRICS = [
  "meanMs",
  "p50Ms",
  "p95Ms",
  "p99Ms",
  "waitingMs",
  "serviceMs",
  "backoffMs",
  "hopMs",
  "attempts",
  "completed",
] as const;
export type Metric = (typeof METRICS)[number];

const VARIANTS: Readonly<Record<string, Variant>> = {
  [OURS]: "as it is",
  [OURS_FREE]: "as it is",
  [OURS_NO_QUEUE]: "blind to who waits",
  [OURS_NO_LOAD]: "blind to load",
  [OURS_NO_SKILL]: "blind to skill",
};

/**
 * The policies to run in a setting. Identical agents also get our router without hop costs, as a
 * control. The reference size also gets the router with parts disabled, to show what each part
 * gains.
 */
export function policiesOf({ speeds, skills }: Setting, isReference: boolean): readonly string[] {
  const isControl = speeds === "equal" && skills === "equal";
  return [
    ...[...SIMPLE, PAPERS, OURS, OURS_NO_QUEUE, ORACLE],
    ...(isControl ? [OURS_FREE] : []),
    ...(isReference ? [OURS_NO_LOAD, OURS_NO_SKILL] : []),
  ];
}

function policyOf(name: string, world: World): Policy {
  if ((SIMPLE as readonly string[]).includes(name))
    return simplePolicy(name as SimplePolicy, world);
  if (name === PAPERS) return paperPolicy(world, DECLARED);
  return name === ORACLE ? oraclePolicy(world) : learnedPolicy(world, VARIANTS[name]);
}

export function measurePolicy(
  name: string,
  world: World,
  { oursMs, dispatchMs }: HopCosts,
): readonly number[] {
  const isCharged = name === ORACLE || (name in VARIANTS && name !== OURS_FREE);
  const outcomes = simulate(
    world,
    policyOf(name, world),
    isCharged ? oursMs + dispatchMs : dispatchMs,
  );
  return numbersOf(outcomes);
}

export function numbersOf(outcomes: readonly TaskOutcome[]): readonly number[] {
  const kept = outcomes.slice(Math.floor(outcomes.length * WARM_UP_SHARE));
  const latencies = kept.map(({ latencyMs }) => latencyMs);
  const mean = (value: (outcome: TaskOutcome) => number): number =>
    kept.reduce((sum, outcome) => sum + value(outcome), 0) / kept.length;
  const numbers: Readonly<Record<Metric, number>> = {
    meanMs: mean(({ latencyMs }) => latencyMs),
    p50Ms: quantile(latencies, 0.5),
    p95Ms: quantile(latencies, 0.95),
    p99Ms: quantile(latencies, 0.99),
    waitingMs: mean(({ waitingMs }) => waitingMs),
    serviceMs: mean(({ serviceMs }) => serviceMs),
    backoffMs: mean(({ backoffMs }) => backoffMs),
    hopMs: mean(({ hopMs }) => hopMs),
    attempts: mean(({ attempts }) => attempts),
    completed: mean(({ completed }) => (completed ? 1 : 0)),
  };
  return METRICS.map((name) =>
    name.endsWith("Ms")
      ? Math.round(numbers[name] * 10) / 10
      : Math.round(numbers[name] * 1e4) / 1e4,
  );
}
