/**
 * The second half of a routing decision. The message or the required skills have chosen a job, such
 * as billing. Several agents may do that job, for example one with a cheap model and one with a
 * strong one. This chooses among them, by the capability matrix and by their models' capacity
 * (`places`).
 *
 * The halves are separate so that a slow or unavailable model never sends a billing question to an
 * agent with another job.
 */

import { nameService } from "@triad/protocol/internal";
import {
  type RoutedAgent,
  type RoutingCandidate,
  type RoutingRequest,
  route,
} from "../../rules/routing/router.ts";
import { getRouterSettings } from "../../rules/routing/router-settings.ts";
import { listRequiredSkills } from "../../rules/state/learning/candidates.ts";
import { listSameJob } from "../../rules/state/learning/jobs.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { ModelLoad } from "../model-limits/model-slots.ts";
import { LOOKED_AT_MAX } from "./shortlist.ts";

export interface ModelStates {
  isUnavailable(service: string): boolean;
  /** Undefined unless the model has limits, declared or learned from its rejections. */
  readLoad(model: string): ModelLoad | undefined;
}

export interface JobPorts {
  readonly models: ModelStates;
  /** Collects the figures of these agents, without a comparison with the message. */
  buildCandidates(names: readonly string[]): readonly RoutingCandidate[];
}

/** @param routed the best of the `candidates`, by the text or by the required skills */
export function chooseWithinJob(
  tx: StateReader,
  routed: RoutedAgent,
  request: RoutingRequest,
  candidates: readonly RoutingCandidate[],
  { models, buildCandidates }: JobPorts,
): RoutedAgent {
  if (candidates.length < 2) return routed;

  if (listRequiredSkills(request.requires ?? {}).length > 0) {
    const chosen = chooseByMatrix(tx, request, candidates, models);
    return chosen ? { ...chosen, decision: { ...routed.decision, ...chosen.decision } } : routed;
  }

  const sameJob = listSameJob(tx, routed.agent, LOOKED_AT_MAX);
  if (sameJob.length < 2) return routed;
  const forJob = { ...request, requires: routed.requires };
  const chosen = chooseByMatrix(tx, forJob, buildCandidates(sameJob), models);
  if (chosen === undefined) return routed;
  // `candidates` keeps the scores of the text, which say why it is this job.
  const { reason, runnerUp, candidates: jobCandidates } = chosen.decision;
  return { ...chosen, decision: { ...routed.decision, reason, runnerUp, jobCandidates } };
}

/** Undefined if none of the agents can take a step now. */
export function chooseByMatrix(
  tx: StateReader,
  request: RoutingRequest,
  candidates: readonly RoutingCandidate[],
  models: ModelStates,
): RoutedAgent | undefined {
  const available = candidates.flatMap((one) => addModelLoad(tx, one, models) ?? []);
  const chosen = route(request, available, getRouterSettings(tx.team()));
  return "refused" in chosen ? undefined : chosen;
}

/** Undefined if the agent has no slots: no worker runs it, or all of its models are unavailable. */
function addModelLoad(
  tx: StateReader,
  candidate: RoutingCandidate,
  models: ModelStates,
): RoutingCandidate | undefined {
  const manifest = tx.agent(candidate.agent)?.manifest;
  if (manifest === undefined || candidate.capacity === 0) return undefined;
  const model = manifest.models?.find(({ label }) => !models.isUnavailable(nameService(label)));
  if (manifest.models !== undefined && model === undefined) return undefined;
  const load = model && models.readLoad(model.label);
  const slots = load?.places ?? model?.concurrency ?? candidate.capacity;
  if (slots >= candidate.capacity) return candidate;
  // Other agents may use the model too.
  const inFlight = Math.max(candidate.inFlight, load?.calls ?? 0);
  return { ...candidate, capacity: slots, inFlight };
}
