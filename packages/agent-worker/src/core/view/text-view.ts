/**
 * Selects the messages of a prompt that has a small token budget. A greedy set cover first takes
 * the events that mention or set the most facts per token. The rest of the budget goes to the
 * events that best match the query by BM25. All are shown in their original order.
 */
import { type FactsDelta, type Json, normaliseText } from "@triad/protocol";
import { countTokens } from "../tokens.ts";
import { bm25Scores } from "./bm25.ts";

export interface ViewEvent {
  readonly seq: number;
  readonly by: string;
  readonly text: string;
  /** How many more bytes the full text has than `text`. */
  readonly more?: number;
  readonly facts: FactsDelta;
}

export interface TextView {
  readonly text: string;
  readonly tokens: number;
  /** In the order of the conversation. */
  readonly shown: readonly ViewEvent[];
}

/**
 * Among equal gains, the newer event wins. Small enough that age never outweighs a real gain in a
 * conversation of ordinary length.
 */
const AGE_PENALTY = 1e-5;

interface Candidate {
  readonly event: ViewEvent;
  readonly line: string;
  readonly tokens: number;
  readonly age: number;
  readonly covers: ReadonlySet<string>;
}

/** @param facts the facts to cover, with their latest values @param events oldest first */
export function viewText(
  events: readonly ViewEvent[],
  facts: Readonly<Record<string, Json>>,
  query: string,
  tokensMax: number,
): TextView {
  const needles = Object.entries(facts).map(([name, value]) => ({
    name,
    value,
    needle: toSearchText(value),
  }));
  const candidates = events.map((event, index): Candidate => {
    const line = lineOf(event);
    return {
      event,
      line,
      tokens: countTokens(`${line}\n`),
      age: events.length - 1 - index,
      covers: findCoveredFacts(event, needles),
    };
  });
  const chosen = new Set<Candidate>();
  let remainingTokens = tokensMax;
  const take = (candidate: Candidate): void => {
    chosen.add(candidate);
    remainingTokens -= candidate.tokens;
  };

  const covered = new Set<string>();
  for (;;) {
    const best = findBestCandidate(candidates, chosen, covered, remainingTokens);
    if (best === undefined) break;
    take(best);
    for (const name of best.covers) covered.add(name);
  }

  const scores = bm25Scores(
    query,
    candidates.map((candidate) => candidate.event.text),
  );
  const byQuery = candidates
    .map((candidate, index) => ({ candidate, score: scores[index] ?? 0 }))
    .filter(({ candidate }) => !chosen.has(candidate))
    .sort((a, b) => b.score - a.score || a.candidate.age - b.candidate.age);
  for (const { candidate } of byQuery) if (candidate.tokens <= remainingTokens) take(candidate);

  const shown = candidates.filter((candidate) => chosen.has(candidate));
  const text = shown.map((candidate) => candidate.line).join("\n");
  return { text, tokens: countTokens(text), shown: shown.map((candidate) => candidate.event) };
}

function findBestCandidate(
  candidates: readonly Candidate[],
  chosen: ReadonlySet<Candidate>,
  covered: ReadonlySet<string>,
  remainingTokens: number,
): Candidate | undefined {
  let best: Candidate | undefined;
  let bestGain = 0;
  for (const candidate of candidates) {
    if (chosen.has(candidate) || candidate.tokens > remainingTokens) continue;
    let newFactCount = 0;
    for (const name of candidate.covers) if (!covered.has(name)) newFactCount++;
    if (newFactCount === 0) continue;
    const gain = newFactCount / candidate.tokens - AGE_PENALTY * candidate.age;
    if (best === undefined || gain > bestGain) {
      best = candidate;
      bestGain = gain;
    }
  }
  return best;
}

export function lineOf(event: ViewEvent): string {
  return `${event.by}: ${event.text}`;
}

/** A fact's value as it would appear in a sentence. Empty for booleans and nested data. */
function toSearchText(value: Json): string {
  if (typeof value === "number") return ` ${value} `;
  if (typeof value !== "string") return "";
  const clean = normaliseText(value);
  return clean === "" ? "" : ` ${clean} `;
}

interface Needle {
  readonly name: string;
  readonly value: Json;
  readonly needle: string;
}

/** The facts whose value the event mentions or sets. */
function findCoveredFacts(event: ViewEvent, needles: readonly Needle[]): ReadonlySet<string> {
  const haystack = ` ${normaliseText(event.text)} `;
  const covers = new Set<string>();
  for (const { name, value, needle } of needles) {
    const mentionsValue = needle !== "" && haystack.includes(needle);
    if (
      mentionsValue ||
      (Object.hasOwn(event.facts, name) &&
        JSON.stringify(event.facts[name]) === JSON.stringify(value))
    )
      covers.add(name);
  }
  return covers;
}
