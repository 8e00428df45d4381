/**
 * Selects the facts for a prompt. If they exceed the budget, those that match the user's input and
 * the newest ones are shown, and a note counts and names the rest.
 *
 * Facts that match the input get at most half of the budget, because a conversation builds on its
 * newest facts.
 */
import { type Json, wordsOfName } from "@triad/protocol";
import { countTokens } from "../tokens.ts";
import { type Meaning, relevanceOf } from "./relevance.ts";

export type MeaningOf = (query: string, newestFirst: readonly string[]) => Meaning;

export interface ViewFact {
  readonly name: string;
  readonly value: Json;
  /**
   * Number of the event that set the fact, or a negative number if that event is not loaded. Higher
   * means newer.
   */
  readonly setBy: number;
}

export interface FactView {
  /** A JSON object, followed by the note on its own line if facts were left out. */
  readonly text: string;
  readonly tokens: number;
  readonly shown: readonly string[];
  readonly leftOut: readonly string[];
}

/** Reserved for the names of facts that are left out. */
const NOTE_TOKENS = 64;
/**
 * Share of the budget for facts that match the input, however old. By age alone, a returning user's
 * facts would be left out. The value is not tuned.
 */
const RELEVANT_SHARE = 0.5;

/** @param query the user's input @param tokensMax budget of the whole text, note included */
export function viewFacts(
  facts: readonly ViewFact[],
  query: string,
  tokensMax: number,
  meaningOf?: MeaningOf,
): FactView {
  const names = facts.map((fact) => fact.name);
  const fullText = formatAsJson(facts);
  const fullTokens = countTokens(fullText);
  if (fullTokens <= tokensMax)
    return { text: fullText, tokens: fullTokens, shown: names, leftOut: [] };

  const newestFirst = facts
    .map((fact, position) => ({ fact, position }))
    .sort((a, b) => b.fact.setBy - a.fact.setBy || b.position - a.position);
  const factBudget = tokensMax - Math.min(NOTE_TOKENS, Math.floor(tokensMax / 2));
  const selectedFacts = new Set<ViewFact>();
  let usedTokens = countTokens("{}");
  const keep = (candidates: readonly ViewFact[], upTo: number): void => {
    for (const fact of candidates) {
      const cost = countTokens(`${JSON.stringify(fact.name)}:${JSON.stringify(fact.value)},`);
      if (selectedFacts.has(fact) || usedTokens + cost > upTo) continue;
      usedTokens += cost;
      selectedFacts.add(fact);
    }
  };
  const byAge = newestFirst.map(({ fact }) => fact);
  keep(findRelevantFacts(byAge, query, meaningOf), factBudget * RELEVANT_SHARE);
  keep(byAge, factBudget);
  const shown = facts.filter((fact) => selectedFacts.has(fact));
  const leftOut = newestFirst
    .filter(({ fact }) => !selectedFacts.has(fact))
    .map(({ fact }) => fact.name);
  const body = formatAsJson(shown);
  const text = `${body}\n${formatOmissionNote(leftOut, tokensMax - countTokens(`${body}\n`))}`;
  return { text, tokens: countTokens(text), shown: shown.map((fact) => fact.name), leftOut };
}

/** Facts whose name or value has to do with the query. Best first, then newest first. */
function findRelevantFacts(
  newestFirst: readonly ViewFact[],
  query: string,
  meaningOf: MeaningOf | undefined,
): readonly ViewFact[] {
  const texts = newestFirst.map(
    ({ name, value }) =>
      `${wordsOfName(name)} ${typeof value === "string" ? value : JSON.stringify(value)}`,
  );
  const scores = relevanceOf(query, texts, meaningOf?.(query, texts));
  return newestFirst
    .map((fact, age) => ({ fact, age, score: scores[age] ?? 0 }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score || a.age - b.age)
    .map(({ fact }) => fact);
}

function formatAsJson(facts: readonly ViewFact[]): string {
  return `{${facts.map((fact) => `${JSON.stringify(fact.name)}:${JSON.stringify(fact.value)}`).join(",")}}`;
}

/**
 * Lists the newest names first, as many as fit. The count is always shown, even if it exceeds the
 * budget.
 */
function formatOmissionNote(names: readonly string[], tokensMax: number): string {
  const head = `(${names.length} more facts not shown`;
  let listed = "";
  for (const [index, name] of names.entries()) {
    const longer = `${listed}${index === 0 ? ": " : ", "}${name}`;
    if (countTokens(`${head}${longer}, …)`) > tokensMax)
      return listed === "" ? `${head})` : `${head}${listed}, …)`;
    listed = longer;
  }
  return `${head}${listed})`;
}
