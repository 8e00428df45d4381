/**
 * Says which agents of a team could get a request, for `triad deploy --check`. It uses the rules by
 * which a cluster admits a request and opens its first step.
 */
import { limits } from "@triad/protocol";
import type { PendingRequest } from "@triad/protocol/internal";
import { checkAddress } from "../rules/state/features/actors/addresses.ts";
import { listCapableAgents, listRequiredSkills } from "../rules/state/learning/candidates.ts";
import { findFixedAgent } from "../rules/state/learning/first-agent.ts";
import type { StateReader } from "../rules/state/store/state-reader.ts";
import { validateTaskOrder } from "../rules/state/tasks/lifecycle/admission.ts";
import { createConversation } from "../rules/state/tasks/lifecycle/open-task.ts";

const EMPTY_ORDER = {
  input: "",
  observations: [],
  facts: {},
  maxTransitions: limits.MAX_TRANSITIONS_DEFAULT,
};

export type Receivers = { readonly agents: readonly string[] } | { readonly problem: string };

/** @param tx a state that has the new team */
export function findReceivers(tx: StateReader, request: PendingRequest): Receivers {
  const { kind, asker, lastAgent, requires, strategy, chatRequest, actorKey } = request;
  const fixed = findFixedAgent(tx, { ...createConversation(""), lastAgent });
  const skills = listRequiredSkills(requires ?? {});
  const isForAnybody = skills.length === 0 && strategy.kind === "single";
  const keeper = fixed?.rule === "keeps" ? fixed.agent : undefined;
  const to = kind === "report" ? (keeper ?? request.to) : request.to;

  const named = { ...(to && { to }), ...(requires && { requires }), ...(actorKey && { actorKey }) };
  const order = { ...EMPTY_ORDER, ...named, strategy, ...(chatRequest && { chatRequest }) };
  const refusal =
    validateTaskOrder({ tx }, order, asker) ?? checkAddress(tx, { ...named, conversation: "" });
  if (refusal !== undefined) return { problem: `${refusal.code}: ${refusal.message}` };
  if (to !== undefined) return { agents: [to] };
  if (isForAnybody && fixed !== undefined) return { agents: [fixed.agent] };

  const agents = listCapableAgents(tx, skills, asker);
  const needed = strategy.kind === "ensemble" ? strategy.agents : 1;
  if (agents.length >= needed) return { agents };
  return { problem: `${agents.length} agents have the required skills, and it needs ${needed}` };
}
