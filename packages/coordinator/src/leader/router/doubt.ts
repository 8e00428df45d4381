/**
 * Who gets a text when the router is not sure, in a team with `routing`. Coordinators can ask
 * neither a model nor a person. So the task's first step goes to the team's routing agent, which
 * does that on a worker, and hands off.
 */
import {
  type DispatchBody,
  ROUTING_AGENT,
  type RouteReason,
  type RoutingDecision,
} from "@triad/protocol";
import { ROUTER_DEFAULTS } from "../../rules/routing/router-settings.ts";
import { routingOf } from "../../rules/state/learning/lessons.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/** Undefined if the router's own choice stands. */
export function inDoubt(
  tx: StateReader,
  { confidence, candidates }: RoutingDecision,
  mayHandOff: boolean,
): { readonly agent: string; readonly reason: RouteReason } | undefined {
  const routing = confidence === undefined ? undefined : routingOf(tx);
  if (confidence === undefined || routing === undefined) return undefined;
  const { minConfidence, modelBelow, fallback } = routing;
  const deferred = mayHandOff ? ({ agent: ROUTING_AGENT, reason: "deferred" } as const) : undefined;
  if (confidence < modelBelow && mayHandOff) return deferred;
  // "Yes, please" fits no agent, but it belongs to the conversation.
  if (confidence >= minConfidence || candidates.some(({ parts }) => parts.incumbent > 0))
    return undefined;
  return fallback === undefined ? deferred : { agent: fallback, reason: "fallback" };
}

/** What the routing agent is told. It comes from the log, so it is the same in every start. */
export function choiceOf(decision: RoutingDecision | null): Pick<DispatchBody, "choice"> {
  if (decision?.reason !== "deferred") return {};
  const { confidence = 0, lessons = 0 } = decision;
  const candidates = decision.candidates.map(({ agent, score, parts }) => ({
    agent,
    affinity: parts.affinity / ROUTER_DEFAULTS.textAffinityWeight,
    bonus: (score - parts.affinity) / ROUTER_DEFAULTS.textAffinityWeight,
    isIncumbent: parts.incumbent > 0,
  }));
  return { choice: { confidence, lessons, candidates } };
}
