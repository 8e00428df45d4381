/**
 * Reads a turn from its gold acts instead of its words. Remaining errors are then the
 * orchestrator's, not the grammar's. Only the current turn's acts are used, never the gold state.
 * Annotators left out many acts, and acts don't contain references ("the same day"), so the words
 * fill those gaps.
 */
import type { Domain, GoldAct } from "../data/dialogue.ts";
import type { Tables } from "../data/tables.ts";
import type { Facts, Frame } from "./frame.ts";
import { ontologyOf } from "./ontology.ts";
import { readRules, type Words } from "./rules.ts";
import { normaliseValue } from "./values.ts";

/**
 * The frame of a turn from its gold user acts. The words fill the slots that the acts leave open.
 */
export function readOracle(
  domain: Domain,
  words: Words,
  acts: readonly GoldAct[],
  facts: Facts,
  tables: Tables,
): Frame {
  const ontology = ontologyOf(tables);
  const inform: Record<string, string> = {};
  const requests: string[] = [];
  for (const act of acts) {
    if (act.domain !== domain || act.slot === "none") continue;
    if (act.value === "?") requests.push(act.slot);
    else if (act.intent === "inform" && act.value !== "none")
      inform[act.slot] = normaliseValue(ontology, `${domain}.${act.slot}`, act.value);
  }
  const byWords = readRules(domain, words, facts, tables);
  const carried = byWords.carried.filter((slot) => inform[slot] === undefined);
  for (const [slot, value] of Object.entries(byWords.inform))
    if (inform[slot] === undefined) inform[slot] = value;
  return {
    domain,
    inform,
    carried,
    requests,
    book: byWords.book || requests.includes("ref"),
    answer: byWords.answer,
  };
}

/** The domains in a turn's gold acts; none for a turn of thanks. */
export function domainsOfActs(acts: readonly GoldAct[]): readonly Domain[] {
  return [
    ...new Set(
      acts.flatMap(({ domain }) => (domain === "booking" || domain === "general" ? [] : [domain])),
    ),
  ];
}
