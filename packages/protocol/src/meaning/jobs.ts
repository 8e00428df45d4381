/**
 * A message chooses a job, such as billing, and the capability matrix then chooses an agent for it.
 * This finds a team's jobs, and the texts (purposes) that the message is compared with.
 *
 * - J1: A second agent for a job changes no choice between jobs.
 * - J2: Agents with one description, but not one job, are told apart by their instructions.
 */
import { guessSharedJobs } from "../compat/guessed-jobs.ts";
import type { ReleasedDefaults } from "../compat/released-defaults.ts";
import {
  type Described,
  describeDeclaredJob,
  groupByJob,
  listDescriptionPhrases,
  listOwnPhrases,
  type Purposes,
  purposesOf,
  type SharedJobs,
} from "./purposes.ts";

export interface TeamJobs {
  readonly shared: SharedJobs;
  readonly purposes: Purposes;
  /** The further agents of each job. Their texts don't count as more texts of the team (J1). */
  readonly spares: ReadonlySet<string>;
}

export function findSharedJobs(
  agents: readonly Described[],
  defaults?: ReleasedDefaults,
): SharedJobs {
  return defaults?.jobsAreSkills
    ? groupByJob(agents, describeDeclaredJob)
    : guessSharedJobs(agents);
}

/** @param agents those that take texts */
export function describeJobs(agents: readonly Described[], defaults: ReleasedDefaults): TeamJobs {
  const shared = findSharedJobs(defaults.drawsAmongAgents ? agents : [], defaults);
  if (!defaults.jobsAreSkills)
    return { shared, purposes: purposesOf(agents, shared), spares: new Set() };
  const spares = new Set([...shared.keys()].filter((name) => shared.get(name) !== name));
  const byJob = findPurposesOfJobs(agents.filter(({ name }) => !spares.has(name)));
  const purposes = new Map(agents.map(({ name }) => [name, byJob.get(shared.get(name) ?? name)!]));
  return { shared, purposes, spares };
}

/** Follows J2. @param agents one for each job */
function findPurposesOfJobs(agents: readonly Described[]): Purposes {
  const purposes = new Map(purposesOf(agents));
  for (const [description, alike] of Map.groupBy(agents, (agent) => agent.description)) {
    if (description === undefined || alike.length < 2) continue;
    // Even if most agents have this description, it tells their texts from those of the rest.
    const described = listDescriptionPhrases(alike[0]!);
    for (const [name, own] of listOwnPhrases(alike, agents.length))
      purposes.set(name, [...new Set([...purposes.get(name)!, ...described, ...own])]);
  }
  return purposes;
}
