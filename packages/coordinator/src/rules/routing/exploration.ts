/**
 * Decides when a task goes to an agent that is not the best. The matrix learns only from the work
 * that an agent gets. Without such exploration, one whose model was down could never win its work
 * back.
 */
import { ANONYMOUS, type MatrixRow, mayHaveRecovered } from "./matrix-row.ts";
import type { RoutingRequest } from "./request.ts";
import type { RouterSettings } from "./router-settings.ts";
import { toSkillShares } from "./statistics.ts";
import type { ScoredCandidate } from "./utility.ts";

/** The share of the tasks that goes to an agent that may have recovered. */
const RECOVERY_SHARE = 0.3;
/**
 * With this exponent, an agent that seems a fifth worse is drawn a quarter as often. WEIGHT_MIN
 * ensures that no agent is ever left out.
 */
const SCORE_EXPONENT = 6;
const WEIGHT_MIN = 0.01;

/** Now and then, returns an agent that may have recovered, or draws one that may be the best. */
export function pickForExploration(
  { explore = 1, requires, customer = ANONYMOUS }: RoutingRequest,
  ranked: readonly ScoredCandidate[],
  { exploreShare, newBelowSamples }: RouterSettings,
): ScoredCandidate | undefined {
  // While all agents are new, nothing is explored, so a team's first tasks follow its declarations.
  if (explore >= RECOVERY_SHARE || ranked.every(({ samples }) => samples < newBelowSamples))
    return undefined;
  const skills = toSkillShares(requires);
  const listRows = ({ candidate }: ScoredCandidate): readonly MatrixRow[] =>
    skills.flatMap(({ skill }) => candidate.skills[skill] ?? []);

  const others = ranked.slice(1).filter(({ utilisation }) => utilisation < 1);
  const recovering = others.find((scored) =>
    listRows(scored).some((row) => mayHaveRecovered(row, customer)),
  );
  if (recovering !== undefined || explore >= exploreShare) return recovering;

  // An agent that has broken has a very low score, and yet it may be the best again by now.
  const bestScore = ranked[0]?.score ?? 0;
  const weights = others.map((scored) =>
    listRows(scored).some(({ trend }) => trend?.hasFallen)
      ? 1
      : Math.max(WEIGHT_MIN, Math.exp(SCORE_EXPONENT * (scored.score - bestScore))),
  );
  return others[drawIndex(weights, explore / exploreShare)];
}

/** @param random uniform in [0, 1) */
function drawIndex(weights: readonly number[], random: number): number {
  let left = random * weights.reduce((sum, weight) => sum + weight, 0);
  return weights.findIndex((weight) => {
    left -= weight;
    return left < 0;
  });
}
