/**
 * Measures the agents' functions on recorded or simulated conversations, without a cluster:
 *   node research/concierge/score/offline.ts [--nlu rules|oracle] [--data simulated|multiwoz]
 *   [--seed N] [--dialogues N] [--json] [--show]
 */
import { parseArgs } from "node:util";
import { loadScripts } from "../conversations/conversations.ts";
import { DATA_VARIABLE, findDataSource, loadTables } from "../team/data/source.ts";
import { ontologyOf } from "../team/nlu/ontology.ts";
import { runClosedLoop } from "./closed-loop.ts";
import { factsView } from "./facts-view.ts";
import { RoutingScorer } from "./routing.ts";
import { SlotScorer } from "./slots.ts";
import { baselineViews, ViewScorer } from "./views.ts";

const { values } = parseArgs({
  options: {
    nlu: { type: "string", default: "rules" },
    data: { type: "string" },
    seed: { type: "string" },
    dialogues: { type: "string" },
    json: { type: "boolean", default: false },
    show: { type: "boolean", default: false },
  },
});
const nlu = values.nlu === "oracle" ? "oracle" : "rules";
const number = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : Number(text);
const source = findDataSource(
  values.data === undefined ? process.env : { ...process.env, [DATA_VARIABLE]: values.data },
);
const tables = loadTables(source);
const ontology = ontologyOf(tables);
const scripts = loadScripts(source, { most: number(values.dialogues), seed: number(values.seed) });

/**
 * A rough token count (words and punctuation) for these tables. The runner counts like the product.
 */
const countTokens = (text: string): number =>
  text.match(/[\p{L}\p{N}]+|[^\s\p{L}\p{N}]/gu)?.length ?? 0;

const slots = new SlotScorer(ontology);
const routing = new RoutingScorer();
const views = new ViewScorer(ontology, countTokens, {
  ...baselineViews(countTokens),
  "facts, no text": factsView,
});
const startedMs = performance.now();
let turns = 0;
for (const script of scripts) {
  const { dialogue, facts, picks, outputs } = runClosedLoop(script, tables, nlu);
  if (values.show) {
    console.log(`\n${dialogue.id}`);
    for (const [at, turn] of dialogue.turns.entries())
      console.log(`  user: ${turn.user}\n  team (${picks[at]}): ${outputs[at]}`);
  }
  slots.add(dialogue, facts);
  routing.add(dialogue, picks);
  views.add(dialogue, facts);
  turns += dialogue.turns.length;
}
const summary = {
  data: source.kind,
  nlu,
  dialogues: scripts.length,
  turns,
  slots: slots.result(),
  routing: routing.result(),
  views: views.result(),
  msPerTurn: (performance.now() - startedMs) / turns,
};

if (values.json) console.log(JSON.stringify(summary, null, 2));
else {
  const percent = (value: number): string => value.toFixed(3);
  const { slots: score, routing: route } = summary;
  console.log(
    `${summary.data}, ${nlu}: ${summary.dialogues} dialogues, ${turns} turns, ${summary.msPerTurn.toFixed(2)} ms a turn with scoring`,
  );
  console.log(`slots: precision ${percent(score.precision)}, recall ${percent(score.recall)}`);
  console.log(
    `carried: ${score.carriedRight} of ${score.carriedGold} (slotRecall ${percent(score.slotRecall)}); made ${score.carriedMade}, wrongCarry ${percent(score.wrongCarry)}, never right ${percent(score.wrongCarryEver)}`,
  );
  console.log(
    `domain by words: ${percent(route.routingAccuracy)} of ${route.turns} one-domain turns, at ${route.switches} switches ${percent(route.switchAccuracy)}, incumbent ${percent(route.incumbentAccuracy)}`,
  );
  for (const [row, { turns: count, fits }] of Object.entries(route.others))
    console.log(`  turns with ${row} gold domain(s): ${count}, fits ${percent(fits)}`);
  for (const [name, { slotRecall, tokensPerHop }] of Object.entries(summary.views))
    console.log(
      `  view ${name.padEnd(34)} ${percent(slotRecall)}  ${tokensPerHop.toFixed(0)} tokens a hop`,
    );
}
