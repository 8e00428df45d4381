/**
 * Only for teams with `defaults: "0.7"`.
 *
 * Chooses among agents that do the same job, such as two billing agents with different models. This
 * is a multi-armed bandit. Each is scored by its latest attempts, and one is drawn by its chance of
 * being the best. One draw in twenty goes to the agent about which least is known. So an agent
 * whose model was down for a while can win its work back.
 */
import type { Requirements, SkillStatistics } from "@triad/protocol";
import type { RoutingCandidate } from "../../routing/candidate.ts";
import {
  chooseCandidate,
  describePick,
  type RoutedAgent,
  type RoutingRequest,
  rankCandidates,
} from "../../routing/router.ts";
import { ROUTER_DEFAULTS } from "../../routing/router-settings.ts";
import { toSkillShares } from "../../routing/statistics.ts";
import type { ScoredCandidate } from "../../routing/utility.ts";
import { sharesOf } from "../../variants/beliefs.ts";
import { NO_EVIDENCE } from "../../variants/evidence.ts";
import {
  computeHalfLifeMs,
  type RecentAttempt,
  type RecentSummary,
  summarizeAttempts,
} from "./recent-attempts.ts";

export interface JobCandidate extends RoutingCandidate {
  /** Only those at this job. */
  readonly attempts: readonly RecentAttempt[];
}

/** No pull towards the candidates' mean, and no exploration: this file does both in its own way. */
const SETTINGS = { ...ROUTER_DEFAULTS, poolWeight: 0, exploreShare: 0 };
/** How many agents take part in a draw, whose cost grows with the square of this number. */
const DRAWN_MAX = 8;

export function routeWithinJob(
  request: RoutingRequest & { readonly requires: Requirements },
  candidates: readonly JobCandidate[],
): RoutedAgent | undefined {
  // An attempt's first element is its time. The newest attempt serves as the clock.
  const now = Math.max(0, ...candidates.map(({ attempts }) => attempts.at(-1)?.[0] ?? 0));
  const halfLifeMs = computeHalfLifeMs(
    candidates.map(({ attempts }) => attempts),
    now,
  );
  const summaries = candidates.map(({ attempts }) => summarizeAttempts(attempts, halfLifeMs, now));
  const [bestKnown] = summaries.toSorted((a, b) => b.committed - a.committed);
  const updated = candidates.map((candidate, i) =>
    applyRecentAttempts(candidate, summaries[i]!, bestKnown!),
  );
  const required = toSkillShares(request.requires);
  const ranked = rankCandidates(request, required, updated, SETTINGS);
  const choice = chooseCandidate(request, ranked, true, SETTINGS);
  if (choice === null) return undefined;

  // `explore` is a random number below 1. A request without one wants no draw.
  const { explore = 1, incumbent } = request;
  // There is no draw if one of them has the conversation already, or before any has enough
  // attempts.
  const isDrawn =
    explore < 1 &&
    candidates.every(({ agent }) => agent !== incumbent) &&
    candidates.some(({ attempts }) => attempts.length >= SETTINGS.newBelowSamples);
  const picked = isDrawn ? drawCandidate(choice.picked, ranked, summaries, explore) : choice.picked;
  return describePick(
    picked,
    ranked,
    picked === choice.picked ? choice.reason : "explore",
    required,
  );
}

/**
 * Replaces the agent's long-term statistics with its recent ones. The prior is one success, as fast
 * as the agent with the most successes.
 */
function applyRecentAttempts(
  candidate: RoutingCandidate,
  { weight, committed, serviceMs, costUsd }: RecentSummary,
  bestKnown: RecentSummary,
): RoutingCandidate {
  if (weight === 0) return candidate;
  const usualMs = Math.max(SETTINGS.serviceMsFloor, bestKnown.serviceMs);
  const latest: Partial<SkillStatistics> = {
    done: (committed + 1) / (weight + 1),
    ...(committed > 0 && {
      // The geometric mean of its `committed` successes and of the prior.
      latencyMs: usualMs * (serviceMs / usualMs) ** (committed / (committed + 1)),
      costUsd,
    }),
  };
  const rows = Object.entries(candidate.skills).map(([skill, row]) => [
    skill,
    { ...row, ...latest },
  ]);
  return { ...candidate, skills: Object.fromEntries(rows) };
}

/** @param random uniform in [0, 1) */
function drawCandidate(
  best: ScoredCandidate,
  ranked: readonly ScoredCandidate[],
  summaries: readonly RecentSummary[],
  random: number,
): ScoredCandidate {
  const getEvidence = ({ order }: ScoredCandidate): number => summaries[order]?.evidence ?? 0;
  const others = ranked.filter(
    (one) => one !== best && one.candidate.inFlight < one.candidate.capacity,
  );
  const leastKnown = others.toSorted((a, b) => getEvidence(a) - getEvidence(b)).slice(0, 1);
  const entrants = [...new Set([best, ...leastKnown, ...others])].slice(0, DRAWN_MAX);
  // The bandit of prompt variants turns scores into chances. Its other inputs are not used here.
  const shares = sharesOf(
    entrants.map((entrant) => ({
      gain: entrant.score,
      evidence: { ...NO_EVIDENCE, count: getEvidence(entrant) },
      isStopped: false,
      neighbours: [0, 0],
    })),
  );
  let cumulativeShare = 0;
  for (let i = entrants.length - 1; i > 0; i--) {
    cumulativeShare += shares[i] ?? 0;
    if (random < cumulativeShare) return entrants[i]!;
  }
  return best;
}
