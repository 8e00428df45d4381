/**
 * A new team's router as a policy, with a capability matrix that learns from each attempt. The
 * oracle is the same router, but it knows the true values.
 */
import { createStatistics } from "../../../packages/coordinator/src/rules/routing/statistics.ts";
import { CapabilityMatrix } from "../../shared/capability-matrix.ts";
import type { AgentLoad, Choice, Policy } from "./policies.ts";
import { CAPACITY, SKILLS, type World } from "./world.ts";

/** Every agent declares this value for every skill, so the team file contains no information. */
export const DECLARED = 0.9;
/**
 * The weight of the oracle's true values. It exceeds the router's memory, so the pool's mean hardly
 * changes them.
 */
const TOLD_STEPS = 10_000;
const NEVER_EXPLORE = 1;

/** The product's router, unchanged or with one part disabled. */
export type Variant = "as it is" | "blind to load" | "blind to skill" | "blind to who waits";

export function learnedPolicy({ agents }: World, variant: Variant = "as it is"): Policy {
  const rows = agents.map(() => CapabilityMatrix.declare(SKILLS, DECLARED));
  const matrix = new CapabilityMatrix(rows, CAPACITY);
  return {
    choose: ({ skill, explore }, load) =>
      toChoice(matrix.choose(skill, seenLoad(load, variant), explore), skill),
    learnCommitted: (agent, { skill }, serviceMs) =>
      matrix.learn(agent, skill, { measure: { serviceMs, costUsd: 0 } }),
    learnFailed: (agent, { skill }) => {
      if (variant !== "blind to skill") matrix.learn(agent, skill, {});
    },
  };
}

export function oraclePolicy({ agents }: World): Policy {
  const rows = agents.map(({ success, meanServiceMs }) =>
    Object.fromEntries(
      SKILLS.map((skill) => [
        skill,
        {
          ...createStatistics(DECLARED),
          done: success[skill]!,
          doneWeight: TOLD_STEPS,
          latencyMs: meanServiceMs,
          samples: TOLD_STEPS,
        },
      ]),
    ),
  );
  const matrix = new CapabilityMatrix(rows, CAPACITY);
  return {
    choose: ({ skill }, load) =>
      toChoice(matrix.choose(skill, seenLoad(load, "as it is"), NEVER_EXPLORE), skill),
    learnCommitted: () => undefined,
    learnFailed: () => undefined,
  };
}

function seenLoad({ inFlight, waiting }: AgentLoad, variant: Variant): readonly number[] {
  if (variant === "blind to load") return inFlight.map(() => 0);
  return variant === "blind to who waits"
    ? inFlight
    : inFlight.map((steps, agent) => steps + waiting[agent]!);
}

const toChoice = (agent: number, skill: string): Choice => ({
  agent,
  group: `${agent} ${skill}`,
  bound: false,
});
