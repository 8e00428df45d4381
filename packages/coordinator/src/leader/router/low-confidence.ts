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
  ROUTING_AGENT,
  type RouteReason,
  type RoutingDecision,
} from "@triad/protocol";
import { ROUTER_DEFAULTS } from "../../rules/routing/router-settings.ts";
import type { RoutedText } from "../../rules/routing/text-match.ts";
import { readRoutingSettings } from "../../rules/state/learning/routing-feedback.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { computeIncumbentBonus } from "./incumbent-bonus.ts";
import { VECTORS } from "./meaning-match.ts";
import { isBareReply, needsNoDecision } from "./short-messages.ts";

/**
 * A model is asked if the confidence (0 to 1) is below the setting `modelBelow`. For a team that
 * routes with an embedding model, that setting is 1, so that the model ranks every message.
 */
const ALWAYS_ASK_MODEL = 1;

/**
 * Returns the fallback agent or the routing agent, or undefined if the router's own choice stands.
 * It first handles messages without a topic, whose confidence means nothing. Then it compares the
 * confidence with `modelBelow`, and last with `minConfidence`.
 */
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
  // If the task may not hand off, the routing agent can't help, so the router's choice stands.
  const deferred = mayHandOff ? ({ agent: ROUTING_AGENT, reason: "deferred" } as const) : undefined;
  // A reply such as "By e-mail" stays with the fallback agent if that agent answered last. It is no
  // candidate of the router, so it gets no incumbent's bonus.
  if (fallback !== undefined && incumbent === fallback && isBareReply(input, decision))
    return { agent: fallback, reason: "fallback" };
  // A bare "Hi", or a short reply to the incumbent, goes to the best agent. An embedding model
  // still gets to rank it, because it may know a word that the built-in embedding does not.
  if (needsNoDecision(input, decision))
    return modelBelow === ALWAYS_ASK_MODEL ? deferred : undefined;
  if (confidence < modelBelow && mayHandOff) return deferred;
  // A longer greeting may go to a model above, but never to the fallback agent or to a question.
  if (decision.textKind === "greeting") return undefined;
  if (confidence >= minConfidence) return undefined;
  // In a running conversation, a message that fits no agent is normal, such as "Yes, please".
  const hasIncumbent = candidates.some(({ parts }) => parts.incumbent > 0);
  if (hasIncumbent) return undefined;
  return fallback === undefined ? deferred : { agent: fallback, reason: "fallback" };
}

/** What the routing agent is told. It comes from the log, so a replay of its step gets the same. */
export function describeChoice(
  tx: StateReader,
  task: string,
  decision: RoutingDecision | null,
): Pick<DispatchBody, "choice"> {
  if (decision?.reason !== "deferred") return {};
  // `lessons` counts the stored routing feedback.
  const { confidence = 0, lessons = 0 } = decision;
  // A score is the weighted affinity plus other parts, such as the incumbent's bonus. The routing
  // agent gets the two apart and in units of affinity, so that it can put in a model's affinity.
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
  if (incumbent === undefined) return { choice };
  // How much of the text the built-in embedding can read. The bonus depends on that.
  const readability = VECTORS.measureReadability(input);
  // An embedding model's affinities may need a larger bonus. `bonus` above includes the one for the
  // built-in embedding, so only the difference is sent.
  const builtInBonus = computeIncumbentBonus(readability, "built-in");
  const modelBonus = computeIncumbentBonus(readability, "model");
  return { choice: { ...choice, extraBonus: modelBonus - builtInBonus } };
}
