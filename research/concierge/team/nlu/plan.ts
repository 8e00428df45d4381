/**
 * Decides which agents act in a turn, and in which order. The domain served before comes first,
 * because its part of the turn replies to what was said. Every agent calculates the same plan and
 * hands on to the next one, so no list has to be passed along. Pure.
 */
import type { Domain, GoldAct } from "../data/dialogue.ts";
import type { Tables } from "../data/tables.ts";
import { domainOfTurn } from "./domain-of-turn.ts";
import type { Facts } from "./frame.ts";
import { domainsOfActs } from "./oracle.ts";
import { trailOf } from "./references.ts";

export interface PlanInput {
  readonly userText: string;
  readonly lastSystemText?: string | undefined;
  /** The facts before this turn. */
  readonly facts: Facts;
  readonly acts?: readonly GoldAct[] | undefined;
}

/** The domains of a turn in the order in which they act; never empty. */
export function planTurn(input: PlanInput, tables: Tables): readonly Domain[] {
  const incumbent = trailOf(input.facts)[0];
  const byWords = domainOfTurn(tables, input.userText, incumbent, input.lastSystemText).domains;
  const byActs = input.acts ? domainsOfActs(input.acts) : [];
  const domains = byActs.length > 0 ? byActs : byWords;
  return incumbent && domains.includes(incumbent)
    ? [incumbent, ...domains.filter((domain) => domain !== incumbent)]
    : domains;
}

/**
 * What an agent should do: answer if the turn is also for it, and hand on to the next agent that
 * has not acted.
 */
export interface Decision {
  readonly answer: boolean;
  readonly handTo: Domain | undefined;
}

/** `acted`: the agents that have already taken part in this task, in any order. */
export function decide(self: Domain, plan: readonly Domain[], acted: readonly Domain[]): Decision {
  const answer = plan.includes(self) || acted.length > 0;
  const handTo = plan.find((domain) => domain !== self && !acted.includes(domain));
  return { answer, handTo };
}
