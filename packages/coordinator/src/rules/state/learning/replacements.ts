/** Finds the agents that can take over the step of an agent that has failed (failover.ts). */

import { type AgentManifest, withoutTexts } from "@triad/protocol";
import { PICKED_MODEL } from "@triad/protocol/internal";
import type { Member, OpenStep } from "../records/records.ts";
import { sortedKeys } from "../sorted-fields.ts";
import type { StateReader } from "../store/state-reader.ts";
import { listCapableAgents, listRequiredSkills } from "./candidates.ts";

/** A waiting step stores the names of at most this many agents that could take it. */
export const ALTERNATIVES_MAX = 32;

export interface FailedStep {
  readonly step: OpenStep;
  /** The agent that has just failed. */
  readonly agent: AgentManifest;
  /** All agents that have failed at this step, including that one. */
  readonly tried: readonly string[];
  /** Only an agent whose `model` is a function may take the step. */
  readonly needsModelFunction: boolean;
}

/** If there are `alternatives`, the leader makes the final choice among them. */
export interface Replacement extends Pick<Member, "alternatives"> {
  readonly agent: string;
}

/** Finds the agents with the skills that the step requires, or else with all of the failed agent's. */
export function findAgentsWithSameSkills(
  tx: StateReader,
  { step, agent: failed, tried, needsModelFunction }: FailedStep,
): Replacement | undefined {
  const required = listRequiredSkills(step.requires ?? {});
  const skills = required.length > 0 ? required : sortedKeys(failed.capabilities);
  if (skills.length === 0) return undefined;
  // A failure must not give a user an agent that their message could not have reached.
  const asker = failed.internal === true || step.askedBy !== undefined ? "agent" : "user";
  const unroutable = new Set(required.length > 0 ? [] : listUnroutableAgents(tx));
  const agents = listCapableAgents(tx, skills, asker)
    .filter((name) => name !== step.askedBy && !tried.includes(name) && !unroutable.has(name))
    .filter((name) => !needsModelFunction || tx.agent(name)?.manifest.model === PICKED_MODEL)
    .slice(0, ALTERNATIVES_MAX);
  const [agent] = agents;
  return agent === undefined ? undefined : { agent, alternatives: { agents, skills } };
}

/** The agents that the router never chooses by the text of a message. */
function listUnroutableAgents(tx: StateReader): readonly string[] {
  const team = (tx.team()?.agents ?? []).flatMap((name) => tx.agent(name)?.manifest ?? []);
  return withoutTexts(team).map(({ name }) => name);
}
