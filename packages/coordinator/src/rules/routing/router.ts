/**
 * Chooses the agent for the next step. A pure function of candidates, loads and affinities. The
 * leader calls it and records the choice in the log entry; apply never calls it. The caller also
 * supplies the random number for exploration.
 *
 * A decision takes these steps: find the eligible candidates, score each one, and take the least
 * loaded of those close to the best. The incumbent stays unless the choice leads by more than the
 * incumbent's bonus. Now and then another agent is tried instead.
 *
 * Affinity is how well the message fits an agent. The incumbent is the agent of the conversation's
 * last step.
 *
 * - The same arguments give the same decision. On a tie, the candidate that was given first wins.
 * - The parts of a candidate's score add up to the score. The chosen candidate is always among
 *   those shown.
 * - No candidate is excluded because of its load. If the chosen agent has no free worker, the step
 *   waits.
 */

import type { CandidateScore, Requirements, RouteReason, RoutingDecision } from "@triad/protocol";
import { voteWeight } from "../aggregation/vote-weight.ts";
import type { RoutingCandidate } from "./candidate.ts";
import { computePoolMean } from "./expectation.ts";
import { pickForExploration } from "./exploration.ts";
import { ANONYMOUS } from "./matrix-row.ts";
import type { RoutingRequest } from "./request.ts";
import { ROUTER_DEFAULTS, type RouterSettings } from "./router-settings.ts";
import { type SkillShare, toSkillShares } from "./statistics.ts";
import {
  computeGeometricMean,
  type ScoredCandidate,
  scoreCandidate,
  selectSkillShares,
} from "./utility.ts";

export type { RoutingCandidate } from "./candidate.ts";
export type { RoutingRequest } from "./request.ts";
export { ROUTER_DEFAULTS, type RouterSettings } from "./router-settings.ts";

/** Most candidates shown in a decision. */
const SHOWN_MAX = 8;

export interface RoutedAgent {
  readonly agent: string;
  readonly decision: RoutingDecision;
  /**
   * The skill weights of the step: those requested, or else all skills that the agent declares,
   * with equal weights.
   */
  readonly requires: Requirements;
}

export interface EnsemblePick extends RoutedAgent {
  /**
   * Depends only on the judged quality. Whether an agent usually finishes says nothing about
   * whether it is right.
   */
  readonly voteWeight: number;
}

/** Chooses the agent for one step. */
export function route(
  request: RoutingRequest,
  candidates: readonly RoutingCandidate[],
  settings: RouterSettings = ROUTER_DEFAULTS,
): RoutedAgent | { readonly refused: "noCandidate" } {
  const required = toSkillShares(request.requires);
  const ranked = rankCandidates(request, required, candidates, settings);
  const choice = chooseCandidate(request, ranked, required.length > 0, settings);
  if (choice === null) return { refused: "noCandidate" };
  return describePick(choice.picked, ranked, choice.reason, required);
}

/** The eligible candidates, best first. */
function rankCandidates(
  request: RoutingRequest,
  required: readonly SkillShare[],
  candidates: readonly RoutingCandidate[],
  settings: RouterSettings,
): readonly ScoredCandidate[] {
  const eligible = listEligible(request, required, candidates);
  // An agent with few measurements is assumed to be about as fast and costly as the others.
  const poolMean = computePoolMean(eligible, settings.poolWeight) ?? {
    serviceMs: settings.serviceMsPrior,
    costUsd: 0,
  };
  const pool = { ...poolMean, size: eligible.length };
  const incumbent = {
    agent: request.incumbent,
    bonus: request.incumbentBonus ?? settings.incumbentBonus,
  };
  return eligible
    .map((candidate, order) =>
      scoreCandidate(
        candidate,
        order,
        required,
        incumbent,
        pool,
        settings,
        request.customer ?? ANONYMOUS,
      ),
    )
    .sort((a, b) => b.score - a.score || a.utilisation - b.utilisation || a.order - b.order);
}

/**
 * The candidates that can take the step. With requirements: those that declare all of them. With a
 * text only: those with example texts, if there are any, because an affinity of 0 says nothing
 * about the others. Otherwise all.
 */
function listEligible(
  request: RoutingRequest,
  required: readonly SkillShare[],
  candidates: readonly RoutingCandidate[],
): readonly RoutingCandidate[] {
  const excluded = new Set(request.exclude);
  const allowed = candidates.filter((candidate) => !excluded.has(candidate.agent));
  if (required.length > 0) {
    return allowed.filter((candidate) =>
      required.every(({ skill }) => Object.hasOwn(candidate.skills, skill)),
    );
  }
  const withExamples = request.hasText ? allowed.filter((candidate) => candidate.hasExamples) : [];
  return withExamples.length > 0 ? withExamples : allowed;
}

/** Takes the best of the ranked candidates, with three exceptions. Null if there is none. */
function chooseCandidate(
  request: RoutingRequest,
  ranked: readonly ScoredCandidate[],
  hasRequiredSkills: boolean,
  settings: RouterSettings,
): { readonly picked: ScoredCandidate; readonly reason: RouteReason } | null {
  const best = ranked[0];
  if (best === undefined) return null;
  if (ranked.length === 1) return { picked: best, reason: "only" };
  const incumbent = ranked.find((scored) => scored.candidate.agent === request.incumbent);

  // 1. Now and then another agent is tried. This does not happen if only the text decides: an agent
  //    for another subject would give a wrong answer, and nothing would be learned.
  const mayExplore = incumbent === undefined && hasRequiredSkills;
  const tried = mayExplore ? pickForExploration(request, ranked, settings) : undefined;
  if (tried !== undefined) return { picked: tried, reason: tried === best ? "best" : "explore" };

  // 2. Among nearly equal scores, the load decides.
  const nearBest = ranked.filter((scored) => best.score - scored.score <= settings.nearTie);
  const leastLoaded = findLeastLoaded(best, nearBest);

  // 3. The incumbent stays, unless that choice leads by more than the bonus in its score.
  if (incumbent !== undefined && incumbent.score >= leastLoaded.score) {
    const scoreWithoutBonus = incumbent.score - incumbent.parts.incumbent;
    const bestAnyway = ranked.every(
      (scored) => scored === incumbent || scored.score <= scoreWithoutBonus,
    );
    return { picked: incumbent, reason: bestAnyway ? "best" : "incumbent" };
  }
  return { picked: leastLoaded, reason: leastLoaded === best ? "best" : "nearTie" };
}

/**
 * Of the candidates close to the best, the one that uses the smallest share of its capacity. `near`
 * is sorted, so the better one wins a tie.
 */
function findLeastLoaded(best: ScoredCandidate, near: readonly ScoredCandidate[]): ScoredCandidate {
  return near.reduce(
    (least, scored) => (scored.utilisation < least.utilisation ? scored : least),
    best,
  );
}

/** Adds the scores and the reason, which are stored with the step to explain the choice. */
function describePick(
  picked: ScoredCandidate,
  ranked: readonly ScoredCandidate[],
  reason: RouteReason,
  required: readonly SkillShare[],
): RoutedAgent {
  const shown = listShownCandidates(picked, ranked, required);
  return {
    agent: picked.candidate.agent,
    decision: {
      score: picked.score,
      runnerUp: ranked.find((scored) => scored !== picked)?.candidate.agent ?? null,
      candidates: shown.map(
        ({ candidate, score, parts }): CandidateScore => ({ agent: candidate.agent, score, parts }),
      ),
      reason,
    },
    requires: Object.fromEntries(
      selectSkillShares(picked.candidate, required).map(({ skill, share }) => [skill, share]),
    ),
  };
}

/** The best few. The last of them gives way to a candidate that must be shown. */
function listShownCandidates(
  picked: ScoredCandidate,
  ranked: readonly ScoredCandidate[],
  required: readonly SkillShare[],
): readonly ScoredCandidate[] {
  const shown = ranked.slice(0, SHOWN_MAX);
  // A model may be asked to decide for a text, and must know who had the conversation.
  const incumbent =
    required.length > 0 ? undefined : ranked.find(({ parts }) => parts.incumbent > 0);
  if (incumbent !== undefined && !shown.includes(incumbent)) shown[shown.length - 1] = incumbent;
  if (!shown.includes(picked)) shown[shown.length - 1] = picked;
  return shown;
}

/**
 * Routes to the agent that a hand-off names. There is no choice, but the decision has a score like
 * any other.
 */
export function routeNamed(
  agent: string,
  request: RoutingRequest,
  candidates: readonly RoutingCandidate[],
  settings: RouterSettings = ROUTER_DEFAULTS,
): RoutedAgent | { readonly refused: "noCandidate" } {
  // Scored by the agent's own skills, because other requirements must not exclude a named agent.
  const named = candidates.filter((candidate) => candidate.agent === agent);
  const ranked = rankCandidates(
    { ...request, requires: undefined, exclude: [] },
    [],
    named,
    settings,
  );
  const picked = ranked[0];
  return picked === undefined
    ? { refused: "noCandidate" }
    : describePick(picked, ranked, "named", []);
}

/**
 * Chooses the n best distinct agents for an ensemble, best first. The incumbent gets no bonus,
 * because an ensemble is meant to ask several.
 */
export function routeEnsemble(
  request: RoutingRequest,
  candidates: readonly RoutingCandidate[],
  n: number,
  settings: RouterSettings = ROUTER_DEFAULTS,
):
  | { readonly picks: readonly EnsemblePick[] }
  | { readonly refused: "tooSmall"; readonly available: number } {
  const required = toSkillShares(request.requires);
  const ranked = rankCandidates(
    { ...request, incumbent: undefined },
    required,
    candidates,
    settings,
  );
  if (ranked.length < n || n < 1) return { refused: "tooSmall", available: ranked.length };
  const picks = ranked.slice(0, n).map((scored) => ({
    ...describePick(scored, ranked, "ensemble", required),
    voteWeight: computeVoteWeight(scored.candidate, request.requires),
  }));
  return { picks };
}

/** How much the agent's answer counts in an ensemble, by its quality in the step's skills. */
export function computeVoteWeight(
  candidate: RoutingCandidate,
  requires: Requirements | undefined,
): number {
  const skillShares = selectSkillShares(candidate, toSkillShares(requires));
  const quality = computeGeometricMean(candidate, skillShares, (skill) => skill.quality);
  return voteWeight(quality);
}
