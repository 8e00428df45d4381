/**
 * The product's router as a policy: `route` from the coordinator's core, with a capability matrix
 * that learns from each attempt through the coordinator's own statistics. The oracle is the same
 * router, but it knows the true values.
 */
import {
  type RoutingCandidate,
  route,
} from "../../../packages/coordinator/src/rules/routing/router.ts";
import {
  createStatistics,
  observeCommitted,
  observeFailed,
} from "../../../packages/coordinator/src/rules/routing/statistics.ts";
import type { AgentLoad, Choice, Policy } from "./policies.ts";
import { CAPACITY, type SimulatedAgent, SKILLS, type World } from "./world.ts";

type Skills = RoutingCandidate["skills"];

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
  const rows: Skills[] = agents.map(() =>
    Object.fromEntries(SKILLS.map((skill) => [skill, createStatistics(DECLARED)])),
  );
  const learn = (
    agent: number,
    skill: string,
    update: (row: Skills[string]) => Skills[string],
  ): void => {
    const skills = rows[agent]!;
    rows[agent] = { ...skills, [skill]: update(skills[skill]!) };
  };
  return {
    choose: (step, load) => routed(agents, rows, seenLoad(load, variant), step.skill, step.explore),
    learnCommitted: (agent, { skill }, serviceMs) =>
      learn(agent, skill, (row) => observeCommitted(row, 1, { serviceMs, costUsd: 0 })),
    learnFailed: (agent, { skill }) => {
      if (variant !== "blind to skill") learn(agent, skill, (row) => observeFailed(row, 1));
    },
  };
}

export function oraclePolicy({ agents }: World): Policy {
  const rows = agents.map(
    ({ success, meanServiceMs }): Skills =>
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
  return {
    choose: (step, load) =>
      routed(agents, rows, seenLoad(load, "as it is"), step.skill, NEVER_EXPLORE),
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

function routed(
  agents: readonly SimulatedAgent[],
  rows: readonly Skills[],
  inFlight: readonly number[],
  skill: string,
  explore: number,
): Choice {
  const candidates = agents.map(
    ({ name }, i): RoutingCandidate => ({
      agent: name,
      skills: rows[i]!,
      inFlight: inFlight[i]!,
      capacity: CAPACITY,
      affinity: 0,
      lastTurnAffinity: 0,
      hasExamples: false,
    }),
  );
  const outcome = route(
    { requires: { [skill]: 1 }, hasText: false, incumbent: undefined, explore },
    candidates,
  );
  if ("refused" in outcome) throw new Error("every agent declares every skill, and none was found");
  const agent = agents.findIndex(({ name }) => name === outcome.agent);
  return { agent, group: `${agent} ${skill}`, bound: false };
}
