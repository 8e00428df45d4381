/**
 * Only for teams with `defaults: "0.7"`. Their agents have the same job if their texts are equal,
 * with or without a skill. This finds such agents among the candidates, and same-job.ts draws one.
 */
import { declaresJob, guessSharedJobs } from "@triad/protocol/internal";
import type { RoutedAgent, RoutingCandidate, RoutingRequest } from "../../routing/router.ts";
import { listRequiredSkills } from "../../state/learning/candidates.ts";
import { OWN_JOB, readMatrixRows } from "../../state/learning/capability-matrix.ts";
import type { StateReader } from "../../state/store/state-reader.ts";
import { hashJob } from "./job-hash.ts";
import { type JobCandidate, routeWithinJob } from "./same-job.ts";

/**
 * Agents that differ only in their names have the same job, unless the message's similarity
 * (affinity) to them differs by this much.
 */
const NAME_AFFINITY_MIN = 0.05;

/** @param addModelLoad returns undefined for an agent that can take no step now */
export function drawWithinGuessedJob(
  tx: StateReader,
  routed: RoutedAgent,
  request: RoutingRequest,
  candidates: readonly RoutingCandidate[],
  addModelLoad: (candidate: RoutingCandidate) => RoutingCandidate | undefined,
): RoutedAgent {
  const skills = listRequiredSkills(request.requires ?? {});
  const allowed = candidates.filter(({ agent }) => request.exclude?.includes(agent) !== true);
  const sameJob =
    skills.length === 0
      ? listSameJob(tx, routed.agent, allowed)
      : allowed.filter((one) => skills.every((skill) => Object.hasOwn(one.skills, skill)));
  if (sameJob.length < 2) return routed;

  const job = hashJob(routed.requires);
  const available = sameJob.flatMap((one) => toJobCandidate(tx, addModelLoad(one), job) ?? []);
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
  const routedManifest = tx.agent(name)?.manifest;
  const routedCandidate = candidates.find(({ agent }) => agent === name);
  const jobs = guessSharedJobs(candidates.flatMap(({ agent }) => tx.agent(agent)?.manifest ?? []));
  if (routedManifest === undefined || routedCandidate === undefined || !jobs.has(name)) return [];
  return candidates.filter(({ agent, affinity }) => {
    const isNear =
      declaresJob(routedManifest) ||
      Math.abs(routedCandidate.affinity - affinity) < NAME_AFFINITY_MIN;
    return isNear && jobs.get(agent) === jobs.get(name);
  });
}

function toJobCandidate(
  tx: StateReader,
  candidate: RoutingCandidate | undefined,
  job: number,
): JobCandidate | undefined {
  const agent = candidate && tx.agent(candidate.agent);
  if (candidate === undefined || agent === undefined) return undefined;
  const attempts = (agent.attempts ?? []).filter(([, , attemptJob]) => attemptJob === job);
  return { ...candidate, skills: readMatrixRows(tx, agent), attempts };
}
