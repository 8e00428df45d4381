/**
 * Tests the agents' functions on simulated conversations, and on recorded ones if they are
 * available. The limits are a little below the results in the README, so noise passes but a broken
 * rule fails.
 */
import { describe, expect, it } from "vitest";
import { loadScripts } from "../conversations/conversations.ts";
import { runClosedLoop } from "../score/closed-loop.ts";
import { factsView } from "../score/facts-view.ts";
import { RoutingScorer } from "../score/routing.ts";
import { SlotScorer } from "../score/slots.ts";
import { baselineViews, ViewScorer } from "../score/views.ts";
import type { DataSource } from "../team/data/source.ts";
import { findDataSource, loadTables } from "../team/data/source.ts";
import { ontologyOf } from "../team/nlu/ontology.ts";

const DIALOGUES = 250;
const SIMULATED = 60;
const countTokens = (text: string): number =>
  text.match(/[\p{L}\p{N}]+|[^\s\p{L}\p{N}]/gu)?.length ?? 0;

function score(source: DataSource, nlu: "rules" | "oracle") {
  const tables = loadTables(source);
  const ontology = ontologyOf(tables);
  const slots = new SlotScorer(ontology);
  const routing = new RoutingScorer();
  const views = new ViewScorer(ontology, countTokens, {
    ...baselineViews(countTokens),
    facts: factsView,
  });
  for (const script of loadScripts(source, {
    most: source.kind === "simulated" ? SIMULATED : DIALOGUES,
  })) {
    const { dialogue, facts, picks } = runClosedLoop(script, tables, nlu);
    slots.add(dialogue, facts);
    routing.add(dialogue, picks);
    views.add(dialogue, facts);
  }
  return { slots: slots.result(), routing: routing.result(), views: views.result() };
}

const recorded = findDataSource();
let ofRecorded: ReturnType<typeof score> | undefined;
const recordedByRules = (): ReturnType<typeof score> => {
  ofRecorded ??= score(recorded, "rules");
  return ofRecorded;
};

describe("the first simulated conversations", () => {
  it("have scores with the rules above the minimum and below 1", () => {
    const { slots, routing, views } = score({ kind: "simulated" }, "rules");
    expect(routing.routingAccuracy).toBeGreaterThan(0.82);
    expect(routing.routingAccuracy).toBeLessThan(0.99);
    expect(slots.slotRecall).toBeGreaterThan(0.65);
    expect(slots.slotRecall).toBeLessThan(0.97);
    expect(slots.carriedGold).toBeGreaterThan(40);
    expect(slots.wrongCarry).toBeLessThan(0.15);
    const facts = views["facts"]?.slotRecall ?? 0;
    for (const name of [
      "no context",
      "last 2 utterances",
      "last 4 utterances",
      "user turn as query, 128 tokens",
    ])
      expect(facts).toBeGreaterThan(views[name]?.slotRecall ?? 1);
  });
});

describe.skipIf(recorded.kind === "simulated")(
  "the first recorded conversations (skipped without recordings)",
  () => {
    it("have scores with the rules above the minimum", () => {
      const { slots, routing, views } = recordedByRules();
      expect(routing.routingAccuracy).toBeGreaterThan(0.95);
      expect(routing.switchAccuracy).toBeGreaterThan(0.9);
      expect(routing.routingAccuracy).toBeGreaterThan(routing.incumbentAccuracy);
      expect(slots.precision).toBeGreaterThan(0.85);
      expect(slots.recall).toBeGreaterThan(0.86);
      expect(slots.slotRecall).toBeGreaterThan(0.72);
      expect(slots.wrongCarry).toBeLessThan(0.28);
      const facts = views["facts"]?.slotRecall ?? 0;
      for (const name of [
        "no context",
        "last 2 utterances",
        "last 4 utterances",
        "user turn as query, 128 tokens",
      ])
        expect(facts).toBeGreaterThan(views[name]?.slotRecall ?? 1);
    });

    it("have no lower slot recall with the labels than with the rules", () => {
      expect(score(recorded, "oracle").slots.recall).toBeGreaterThanOrEqual(
        recordedByRules().slots.recall,
      );
    });
  },
);
