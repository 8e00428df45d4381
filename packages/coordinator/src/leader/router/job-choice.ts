/**
 * The second half of a routing decision. The message or the required skills have chosen a job, such
 * as billing. Several agents may do that job, for example one with a cheap model and one with a
 * strong one. This chooses among them, by their statistics and by their models' capacity
 * (`places`).
 *
 * The halves are separate so that a slow or unavailable model never sends a billing question to an
 * agent with another job.
 */

import { getDefaults } from "@triad/protocol";
import { nameService } from "@triad/protocol/internal";
import { declaresJob, findSharedJobs } from "@triad/protocol/meaning";
import type { RoutedAgent, RoutingCandidate, RoutingRequest } from "../../rules/routing/router.ts";
import { type JobCandidate, routeWithinJob } from "../../rules/routing/same-job.ts";
import { listRequiredSkills } from "../../rules/state/learning/candidates.ts";
import { hashJob, OWN_JOB, readMatrixRows } from "../../rules/state/learning/capability-matrix.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { ModelLoad } from "../model-limits/model-places.ts";

export interface ModelStates {
  isUnavailable(service: string): boolean;
  /** Undefined unless the model has limits, declared or learned from its refusals. */
  readLoad(model: string): ModelLoad | undefined;
}

/**
 * Agents that differ only in their names have the same job, unless the message's similarity
 * (affinity) to them differs by this much.
 */
const NAME_AFFINITY_MIN = 0.05;

export function chooseWithinJob(
  tx: StateReader,
  routed: RoutedAgent,
  request: RoutingRequest,
  candidates: readonly RoutingCandidate[],
  models: ModelStates,
): RoutedAgent {
  if (candidates.length < 2 || !getDefaults(tx.team()).drawsAmongAgents) return routed;
  const skills = listRequiredSkills(request.requires ?? {});
  const allowed = candidates.filter(({ agent }) => request.exclude?.includes(agent) !== true);
  const sameJob =
    skills.length === 0
      ? listSameJob(tx, routed.agent, allowed)
      : allowed.filter((one) => skills.every((skill) => Object.hasOwn(one.skills, skill)));
  if (sameJob.length < 2) return routed;

  const job = hashJob(routed.requires);
  const available = sameJob.flatMap((one) => toJobCandidate(tx, one, job, models) ?? []);
  // An agent without skills has its statistics under the placeholder skill OWN_JOB.
  const requires = Object.keys(routed.requires).length > 0 ? routed.requires : { [OWN_JOB]: 1 };
  const chosen = routeWithinJob({ ...request, requires }, available);
  if (chosen === undefined) return routed;
  if (skills.length > 0) return chosen;
  // The decision keeps the scores of the text, because `failover` and learning read them.
  if (chosen.agent === routed.agent) return routed;
  const reason = chosen.decision.reason === "explore" ? "explore" : "nearTie";
  return {
    ...routed,
    agent: chosen.agent,
    decision: { ...routed.decision, runnerUp: routed.agent, reason },
  };
}

function listSameJob(
  tx: StateReader,
  name: string,
  candidates: readonly RoutingCandidate[],
): readonly RoutingCandidate[] {
  const own = tx.agent(name)?.manifest;
  const first = candidates.find(({ agent }) => agent === name);
  const jobs = findSharedJobs(candidates.flatMap(({ agent }) => tx.agent(agent)?.manifest ?? []));
  if (own === undefined || first === undefined || !jobs.has(name)) return [];
  return candidates.filter(({ agent, affinity }) => {
    const isNear = declaresJob(own) || Math.abs(first.affinity - affinity) < NAME_AFFINITY_MIN;
    return isNear && jobs.get(agent) === jobs.get(name);
  });
}

/** Undefined if the agent has no places: no worker runs it, or all of its models are unavailable. */
function toJobCandidate(
  tx: StateReader,
  candidate: RoutingCandidate,
  job: number,
  models: ModelStates,
): JobCandidate | undefined {
  const agent = tx.agent(candidate.agent);
  if (agent === undefined || candidate.capacity === 0) return undefined;
  const { manifest, attempts = [] } = agent;
  const model = manifest.models?.find(({ label }) => !models.isUnavailable(nameService(label)));
  if (manifest.models !== undefined && model === undefined) return undefined;
  const load = model && models.readLoad(model.label);
  const places = load?.places ?? model?.concurrency ?? candidate.capacity;
  return {
    ...candidate,
    skills: readMatrixRows(tx, agent),
    attempts: attempts.filter(([, , attemptJob]) => attemptJob === job),
    // Other agents may use the model too.
    ...(places < candidate.capacity && {
      capacity: places,
      inFlight: Math.max(candidate.inFlight, load?.calls ?? 0),
    }),
  };
}
