/**
 * Decides who gets a message when the router's confidence is low, in a team with `routing`. For
 * example, "It doesn't work" fits several agents equally. It may go to the team's `fallback` agent.
 * Or the choice is deferred: a coordinator can ask neither a model nor a person, so the built-in
 * routing agent does that on a worker, and then hands off.
 *
 * Affinity is how well the message fits an agent. The incumbent is the agent that answered last,
 * and its score has a bonus.
 */
import {
  type DispatchBody,
  getDefaults,
  ROUTING_AGENT,
  type RouteReason,
  type RoutingDecision,
} from "@triad/protocol";
import { ROUTER_DEFAULTS } from "../../rules/routing/router-settings.ts";
import type { RoutedText } from "../../rules/routing/text-match.ts";
import { readRoutingSettings } from "../../rules/state/learning/lessons.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { computeIncumbentBonus } from "./incumbent-bonus.ts";
import { VECTORS } from "./meaning-match.ts";
import { isBareReply, needsNoDecision } from "./short-messages.ts";

/** Undefined if the router's own choice stands. */
export function chooseFallbackAgent(
  tx: StateReader,
  decision: RoutingDecision,
  { input, incumbent }: RoutedText,
  mayHandOff: boolean,
): { readonly agent: string; readonly reason: RouteReason } | undefined {
  const { confidence, candidates } = decision;
  const routing = confidence === undefined ? undefined : readRoutingSettings(tx);
  if (confidence === undefined || routing === undefined) return undefined;
  const { minConfidence, modelBelow, fallback } = routing;
  const deferred = mayHandOff ? ({ agent: ROUTING_AGENT, reason: "deferred" } as const) : undefined;
  // The fallback is no candidate, so no bonus keeps the replies to its questions.
  if (fallback !== undefined && incumbent === fallback && isBareReply(input, decision))
    return { agent: fallback, reason: "fallback" };
  // An embedding model ranks every text. It may read a word that the built-in vectors can't.
  if (needsNoDecision(input, decision)) return modelBelow === 1 ? deferred : undefined;
  if (confidence < modelBelow && mayHandOff) return deferred;
  if (decision.textKind === "greeting") return undefined;
  // "Yes, please" fits no agent, but it belongs to the conversation.
  if (confidence >= minConfidence || candidates.some(({ parts }) => parts.incumbent > 0))
    return undefined;
  return fallback === undefined ? deferred : { agent: fallback, reason: "fallback" };
}

/** What the routing agent is told. It comes from the log, so it is the same in every start. */
export function describeChoice(
  tx: StateReader,
  task: string,
  decision: RoutingDecision | null,
): Pick<DispatchBody, "choice"> {
  if (decision?.reason !== "deferred") return {};
  const { confidence = 0, lessons = 0 } = decision;
  const candidates = decision.candidates.map(({ agent, score, parts }) => ({
    agent,
    affinity: parts.affinity / ROUTER_DEFAULTS.textAffinityWeight,
    bonus: (score - parts.affinity) / ROUTER_DEFAULTS.textAffinityWeight,
    isIncumbent: parts.incumbent > 0,
  }));
  const input = tx.input(task)?.input ?? "";
  const choice = {
    confidence,
    lessons,
    candidates,
    ...(needsNoDecision(input, decision) && { takesBest: true as const }),
    ...(decision.textKind === "greeting" && { mayBeGreeting: true as const }),
  };
  const incumbent = decision.candidates.find(({ parts }) => parts.incumbent > 0);
  if (incumbent === undefined || !getDefaults(tx.team()).adaptsIncumbentBonus) return { choice };
  const readability = VECTORS.measureReadability(input);
  const given = computeIncumbentBonus(readability, "built-in");
  return { choice: { ...choice, extraBonus: computeIncumbentBonus(readability, "model") - given } };
}
