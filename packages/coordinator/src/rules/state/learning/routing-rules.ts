/**
 * The parts of routing that depend on a team's `defaults`, and the current rules for them. The rules
 * of teams with older `defaults` are in rules/released/routing/older-rules.ts, and team-routing.ts
 * selects the object that applies.
 */
import type { Requirements } from "@triad/protocol";
import { createRouterSettings, type RouterSettings } from "../../routing/router-settings.ts";
import { createRowLearner, type RowLearner } from "../../routing/row-learner.ts";
import type { StepMeasure } from "../../routing/statistics.ts";
import type { AgentRecord } from "../records/records.ts";
import type { StateReader } from "../store/state-reader.ts";
import { type AcceptedRating, acceptRating, type RatingEvent } from "./rating-limits.ts";
import { type FailedStep, findAgentsWithSameSkills, type Replacement } from "./replacements.ts";

/** An agent's attempt at a step, which has succeeded or failed. */
export interface Attempt {
  readonly at: number;
  /** The hash of the tenant or user (customer-hash.ts). */
  readonly customer: number;
  readonly requires: Requirements;
  /** Undefined if the attempt has failed. */
  readonly measure: StepMeasure | undefined;
}

export interface RoutingRules {
  // Choosing an agent.

  /**
   * Whether a declared skill is a job (jobs.ts). If so, `handoffs` and `calls` may name a skill, and
   * failover also replaces an agent that got the step because it keeps its conversation.
   */
  readonly jobsAreSkills: boolean;
  /** What decides among the agents that do the same job. With "nothing", the first choice stays. */
  readonly choosesWithinJobBy: "matrix" | "recentAttempts" | "nothing";
  /** @param ratingWeight the team's option of that name */
  readonly createRouterSettings: (ratingWeight: number | undefined) => RouterSettings;

  // Learning from steps and ratings.

  /** Whether an agent that declares no skills has one row of the capability matrix for all work. */
  readonly measuresAgentsWithoutSkills: boolean;
  readonly createRowLearner: (at: number, customer: number) => RowLearner;
  /** Returns undefined if the rating must not change the capability matrix. */
  readonly acceptRating: (rating: RatingEvent) => AcceptedRating | undefined;
  /** Returns the fields that the agent's record stores about an attempt, apart from the matrix. */
  readonly recordAttempt?: (
    agent: AgentRecord | undefined,
    attempt: Attempt,
  ) => Pick<AgentRecord, "attempts">;

  // Failover.

  /** Returns the agent that takes over the step, or undefined if no agent fits. */
  readonly findReplacement: (tx: StateReader, failed: FailedStep) => Replacement | undefined;
  /**
   * What happens to a step when the models of its agent are unavailable.
   * - "rotate": another agent takes over at once. If its models are unavailable too, the agents take
   *   turns until one of them succeeds.
   * - "replace": another agent takes over at once, and the step never returns to the first one.
   * - "retry": the agent uses up its attempts before another one takes over.
   */
  readonly onModelOutage: "rotate" | "replace" | "retry";
}

/** For teams with `defaults: "0.8"` or later. */
export const CURRENT_ROUTING_RULES: RoutingRules = {
  jobsAreSkills: true,
  choosesWithinJobBy: "matrix",
  createRouterSettings,
  measuresAgentsWithoutSkills: true,
  createRowLearner,
  acceptRating,
  findReplacement: findAgentsWithSameSkills,
  onModelOutage: "rotate",
};
