/**
 * Limits the influence of ratings on the capability matrix. Only a few ratings of each customer count
 * per day, so that no single customer decides for all. Old ratings fade, so that an agent which has
 * changed is judged by its recent work.
 */
import type { SkillStatistics } from "@triad/protocol";
import { PRIOR_WEIGHT } from "../../routing/statistics.ts";
import { CUSTOMER_MAX, DAY_MS, WINDOW } from "../../variants/evidence.ts";
import type { AgentRecord } from "../records/records.ts";

/** After this long without a rating, the earlier ratings count half. */
const RATINGS_FADE_MS = 7 * DAY_MS;

export interface RatingEvent {
  readonly agent: AgentRecord | undefined;
  /** The hash of the tenant or user who has rated the agent (customer-hash.ts). */
  readonly customer: number;
  readonly at: number;
}

export interface AcceptedRating {
  /** Lowers the weight of the earlier ratings in a row, before the new rating is added. */
  readonly fadeEarlierRatings: (row: SkillStatistics) => SkillStatistics;
  /** The changes to the agent's record. */
  readonly agentFields: Pick<AgentRecord, "raters">;
}

/** Returns undefined if the customer has reached the daily limit for this agent. */
export function acceptRating({ agent, customer, at }: RatingEvent): AcceptedRating | undefined {
  const raters = agent?.raters ?? [];
  const ratingsOfLastDay = raters.filter(
    ([by, ratedAt]) => by === customer && ratedAt > at - DAY_MS,
  );
  // The hash 0 stands for a task without a known customer, which has no limit.
  if (customer !== 0 && ratingsOfLastDay.length >= CUSTOMER_MAX) return undefined;

  const [, lastRatedAt = at] = raters.at(-1) ?? [];
  const fading = RATINGS_FADE_MS / (RATINGS_FADE_MS + Math.max(0, at - lastRatedAt));
  return {
    fadeEarlierRatings: (row) => ({
      ...row,
      qualityWeight: Math.max(PRIOR_WEIGHT, row.qualityWeight * fading),
    }),
    agentFields: { raters: [...raters.slice(1 - WINDOW), [customer, at]] },
  };
}
