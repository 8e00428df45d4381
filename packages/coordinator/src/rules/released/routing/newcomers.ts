/**
 * Exploration for teams with `defaults` before "0.8". Now and then a step goes to a new agent
 * instead of the best one, so that the router learns about it. Only new agents are tried.
 */
import { sumMeasurements } from "../../routing/expectation.ts";
import type { RoutingRequest } from "../../routing/request.ts";
import type { RouterSettings } from "../../routing/router-settings.ts";
import type { ScoredCandidate } from "../../routing/utility.ts";

/**
 * Returns the agent with the fewest steps (`samples`), if it is new while others are not.
 */
export function pickNewcomer(
  request: RoutingRequest,
  ranked: readonly ScoredCandidate[],
  settings: RouterSettings,
): ScoredCandidate | undefined {
  const isDrawn = request.explore !== undefined && request.explore < settings.exploreShare;
  if (!isDrawn) return undefined;
  const isNew = ({ samples }: ScoredCandidate): boolean => samples < settings.newBelowSamples;
  if (ranked.every(isNew)) return undefined;

  const [best] = ranked as readonly [ScoredCandidate];
  // If its other skills show that it takes much longer, we would only learn that it is slow.
  const isWorthTrying = ({ candidate, expectedMs }: ScoredCandidate): boolean =>
    sumMeasurements(candidate).steps < settings.newBelowSamples ||
    expectedMs <= settings.exploreSlowdown * best.expectedMs;
  const newest = ranked.reduce(
    (least, scored) => (scored.samples < least.samples && isWorthTrying(scored) ? scored : least),
    best,
  );
  return isNew(newest) ? newest : undefined;
}
