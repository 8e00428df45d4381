/**
 * Measures the product's router on the concierge's conversations, without a cluster. A turn that
 * was handed on teaches the agent that took it. node research/concierge/score/router.ts [--level 1]
 * [--dialogues N] The cluster's own result is the runner's `routingAccuracy`.
 */
import { parseArgs } from "node:util";
import { FEATURE_LEVEL } from "@triad/protocol";
import { RouterDesk } from "../../shared/router-desk.ts";
import { loadScripts } from "../conversations/conversations.ts";
import type { Domain } from "../team/data/dialogue.ts";
import { findDataSource, loadTables } from "../team/data/source.ts";
import { domainOfTurn } from "../team/nlu/domain-of-turn.ts";
import team from "../team/team.ts";
import { runClosedLoop } from "./closed-loop.ts";
import { RoutingScorer } from "./routing.ts";

const { values } = parseArgs({
  options: { level: { type: "string" }, dialogues: { type: "string" } },
});

await using desk = new RouterDesk(team, Number(values.level ?? FEATURE_LEVEL));
const source = findDataSource();
const tables = loadTables(source);
const routed = new RoutingScorer();
const settled = new RoutingScorer();
for (const script of loadScripts(source, {
  most: values.dialogues === undefined ? undefined : Number(values.dialogues),
})) {
  // In a simulation, the answers come from the agents' functions without a cluster.
  const { dialogue } = runClosedLoop(script, tables, "rules");
  const first: Domain[] = [];
  const last: Domain[] = [];
  let incumbent: Domain | undefined;
  let lastSystemText: string | undefined;
  for (const turn of dialogue.turns) {
    const choice = desk.open(turn.user, dialogue.id) as Domain;
    const { domains } = domainOfTurn(tables, turn.user, incumbent, lastSystemText);
    const taker = domains.includes(choice) ? choice : (domains[0] ?? choice);
    if (taker !== choice) desk.endStep({ kind: "handoff", to: taker });
    desk.endStep();
    first.push(choice);
    last.push(taker);
    if (taker !== "general") incumbent = taker;
    lastSystemText = turn.system;
  }
  routed.add(dialogue, first);
  settled.add(dialogue, last);
}
for (const [name, scorer] of [
  ["first choice", routed],
  ["settled after hand-off", settled],
] as const) {
  const { routingAccuracy, switchAccuracy, incumbentAccuracy, turns, switches } = scorer.result();
  console.log(
    `${name}: ${routingAccuracy.toFixed(3)} of ${turns}, at ${switches} switches ${switchAccuracy.toFixed(3)}, incumbent ${incumbentAccuracy.toFixed(3)}`,
  );
}
