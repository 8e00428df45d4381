/**
 * Runs a conversation through the agents' functions in one thread, without a cluster. Facts are
 * passed on in a plain object. This measures the grammar alone, before anything can get lost
 * between agents. The demo's own results come from the cluster.
 */

import type { Script } from "../conversations/script.ts";
import type { Dialogue, Domain } from "../team/data/dialogue.ts";
import type { Tables } from "../team/data/tables.ts";
import { respond } from "../team/domain/respond.ts";
import { planTurn } from "../team/nlu/plan.ts";

export interface LoopResult {
  /** The conversation with its labels. With a simulated user, it depends on the answers. */
  readonly dialogue: Dialogue;
  /** Facts after each turn. */
  readonly facts: readonly Readonly<Record<string, string>>[];
  /** The domain chosen for each turn. */
  readonly picks: readonly Domain[];
  readonly outputs: readonly string[];
}

export function runClosedLoop(script: Script, tables: Tables, nlu: "rules" | "oracle"): LoopResult {
  const session = script.begin();
  const facts: Readonly<Record<string, string>>[] = [];
  const picks: Domain[] = [];
  const outputs: string[] = [];
  let known: Readonly<Record<string, string>> = {};
  for (
    let turn = session.next(undefined);
    turn !== undefined;
    turn = session.next(outputs.at(-1))
  ) {
    const words = { userText: turn.user, lastSystemText: turn.observed ?? outputs.at(-1) };
    const acts = nlu === "oracle" ? session.acts() : undefined;
    const plan = planTurn({ ...words, facts: known, acts }, tables);
    const said: string[] = [];
    for (const domain of plan) {
      const response = respond(domain, { ...words, facts: known, acts }, tables);
      known = { ...known, ...response.facts };
      said.push(response.output);
    }
    facts.push(known);
    // If a turn has several domains, the last one is its new subject.
    picks.push(plan.at(-1) ?? "general");
    outputs.push(said.join(" "));
  }
  return { dialogue: session.dialogue(), facts, picks, outputs };
}
