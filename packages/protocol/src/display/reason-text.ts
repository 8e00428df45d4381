/** Explains in a short phrase why the router chose an agent, for the dashboard and the CLI. */
import type { RouteReason } from "../tasks/enums.ts";
import type { RoutingDecision } from "../tasks/task.ts";

/** A decision's `rule` says more than its `reason`. */
type Reason = RouteReason | NonNullable<RoutingDecision["rule"]>;

const REASONS: Readonly<Record<Reason, string>> = {
  best: "the best score",
  nearTie: "one of several with nearly the best score",
  incumbent: "it was the previous agent, and no other was clearly better",
  only: "no other agent can take it",
  deferred: "a model or the user chooses the agent",
  fallback: "no other agent fits the text",
  entry: "it is the entry of the team",
  keeps: "it answered last, and keeps the conversation",
  named: "it was requested by name",
  explore: "chosen to learn how good it is",
  ensemble: "one of several that answer together",
  retry: "a further attempt after a failure",
  lost: "started again after its worker was lost",
};

export function reasonInWords(reason: string): string {
  return Object.hasOwn(REASONS, reason) ? REASONS[reason as Reason] : reason;
}

/**
 * Explains a routing decision. If the team's `entry` names a skill, the router still chooses among
 * the agents with that skill, so the decision has both a rule and a reason.
 */
export function describeDecision({
  rule,
  reason,
  replaces,
}: Pick<RoutingDecision, "rule" | "reason" | "replaces">): string {
  // The rule, the reason and the scores are those of the first choice.
  if (replaces !== undefined) return `it took over from ${replaces.join(" and ")}, which failed`;
  return rule === "entry" && reason !== "named"
    ? `it has the skill of the team's entry (${reasonInWords(reason)})`
    : reasonInWords(rule ?? reason);
}
