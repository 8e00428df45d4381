/**
 * The routing rules of teams whose `defaults` are older than "0.8". Each field is explained in
 * rules/state/learning/routing-rules.ts, which also has the current rules.
 */
import { ROUTER_DEFAULTS } from "../../routing/router-settings.ts";
import { observeCommitted, observeFailed, observeQuality } from "../../routing/statistics.ts";
import { acceptRating } from "../../state/learning/rating-limits.ts";
import type { Attempt, RoutingRules } from "../../state/learning/routing-rules.ts";
import type { AgentRecord } from "../../state/records/records.ts";
import { hashJob } from "./job-hash.ts";
import { addAttempt, type RecentAttempt } from "./recent-attempts.ts";
import { findMostSimilarAgent } from "./similar-agent.ts";

/** For teams with `defaults: "0.6"`, and for teams without `defaults`. */
export const ROUTING_RULES_0_6: RoutingRules = {
  jobsAreSkills: false,
  choosesWithinJobBy: "nothing",
  createRouterSettings: () => ROUTER_DEFAULTS,
  measuresAgentsWithoutSkills: false,
  createRowLearner: () => ({ observeCommitted, observeFailed, observeQuality }),
  // Every rating counts, and none fades.
  acceptRating: () => ({ fadeEarlierRatings: (row) => row, agentFields: {} }),
  findReplacement: (tx, failed) =>
    findMostSimilarAgent(tx, failed, { prefersSameDescription: false }),
  onModelOutage: "retry",
};

/** For teams with `defaults: "0.7"`. */
export const ROUTING_RULES_0_7: RoutingRules = {
  ...ROUTING_RULES_0_6,
  choosesWithinJobBy: "recentAttempts",
  measuresAgentsWithoutSkills: true,
  acceptRating,
  recordAttempt,
  findReplacement: (tx, failed) =>
    findMostSimilarAgent(tx, failed, { prefersSameDescription: true }),
  onModelOutage: "replace",
};

function recordAttempt(
  agent: AgentRecord | undefined,
  { at, customer, requires, measure }: Attempt,
): Pick<AgentRecord, "attempts"> {
  const common = [at, customer, hashJob(requires)] as const;
  const attempt: RecentAttempt = measure ? [...common, measure.serviceMs, measure.costUsd] : common;
  return { attempts: addAttempt(agent?.attempts ?? [], attempt) };
}
