/**
 * Finds out why a chain of agents forgets. Simulates a pipeline that hands its whole context from
 * agent to agent, with four ways to lose something. It runs with each of them alone, and with all
 * but each.
 *
 *   view         the context is cut to a token budget, by default the oldest entries first
 *   summary      the context is rewritten as bare facts, each kept with a certain probability
 *   routing      some hops go to an agent that does not understand the new facts and does not write them down
 *   negotiation the cut removes not the oldest entries, but those least similar to the team's C, a
 *   moving average of what was said
 *
 * If negotiation is on and view is off, nothing is cut, so C has no effect. That is a result, not a
 * gap in the experiment.
 */
import { countTokens } from "@triad/agent-worker";
import { CONTEXT_DIM, embedText } from "@triad/protocol";
import { SeededRandom } from "@triad/testkit";
import { readView, scoreReading } from "./reader.ts";
import { chainScript, factsAfter, type Said, sentenceOf } from "./script.ts";

export const SWITCHES = ["view", "summary", "routing", "negotiation"] as const;
export type Switch = (typeof SWITCHES)[number];

export const CAUSE_FACTS = 30;
export const CAUSE_BUDGET = 512;
export const CAUSE_KEEP = 0.98;
/**
 * Measured on MultiWOZ turns: with the last turn as context, the router's first choice is right in
 * .907 of them (docs/internals/theory.md).
 */
export const CAUSE_ROUTING_ERROR = 0.093;
/** How far C moves towards the newest utterance at each hop. An assumption. */
const CONTEXT_STEP = 0.25;

/** The pipelines by name: none, each way alone, all, and all but one. */
export const PIPELINES: Readonly<Record<string, readonly Switch[]>> = {
  none: [],
  "view alone": ["view"],
  "summary alone": ["summary"],
  "routing alone": ["routing"],
  "negotiation alone": ["negotiation"],
  "view + negotiation": ["view", "negotiation"],
  all: SWITCHES,
  "all − view": SWITCHES.filter((one) => one !== "view"),
  "all − summary": SWITCHES.filter((one) => one !== "summary"),
  "all − routing": SWITCHES.filter((one) => one !== "routing"),
  "all − negotiation": SWITCHES.filter((one) => one !== "negotiation"),
};

interface Carried {
  readonly said: Said;
  readonly line: string;
  readonly tokens: number;
}

const carriedOf = (said: Said): Carried => {
  const line = `${said.by}: ${said.text}`;
  return { said, line, tokens: countTokens(`${line}\n`) };
};

/** The share of required facts that the receiver can read at each hop, beginning with hop 1. */
export function pipelineRecall(
  seed: number,
  on: readonly Switch[],
  hops: number,
): readonly number[] {
  const script = chainScript(seed, CAUSE_FACTS, hops);
  // Each switch has its own generator, so that one does not change the other's random numbers.
  const [summaryDraws, routingDraws] = [new SeededRandom(seed + 11), new SeededRandom(seed + 12)];
  const context = new Float32Array(CONTEXT_DIM);
  let carried: readonly Carried[] = script.opening.map(carriedOf);
  return script.hops.map((said, at) => {
    const isUnderstood = !(routingDraws.chance(CAUSE_ROUTING_ERROR) && on.includes("routing"));
    moveTowards(context, said.text);
    const entry = carriedOf(isUnderstood ? said : { ...said, text: withoutFacts(said), facts: {} });
    if (on.includes("summary")) carried = carried.flatMap((one) => rewritten(one, summaryDraws));
    carried = [...carried, entry];
    if (on.includes("view"))
      carried = on.includes("negotiation") ? likest(carried, context) : newest(carried);
    const required = factsAfter([...script.opening, ...script.hops.slice(0, at + 1)]);
    return scoreReading(readView(carried.map(({ line }) => line).join("\n")), required).right;
  });
}

function withoutFacts({ text, facts }: Said): string {
  return Object.entries(facts).reduce(
    (left, [name, value]) => left.replace(`${sentenceOf(name, value)} `, ""),
    text,
  );
}

/**
 * Reduces an entry to its facts, one entry each. Each is kept with the summariser's probability.
 */
function rewritten({ said }: Carried, draws: SeededRandom): readonly Carried[] {
  return Object.entries(said.facts).flatMap(([name, value]) =>
    draws.chance(CAUSE_KEEP)
      ? [carriedOf({ by: "note", text: sentenceOf(name, value), facts: { [name]: value } })]
      : [],
  );
}

function newest(carried: readonly Carried[]): readonly Carried[] {
  let room = CAUSE_BUDGET;
  let from = carried.length;
  while (from > 0 && carried[from - 1]!.tokens <= room) room -= carried[--from]!.tokens;
  return carried.slice(from);
}

function likest(carried: readonly Carried[], context: Float32Array): readonly Carried[] {
  if (carried.reduce((sum, { tokens }) => sum + tokens, 0) <= CAUSE_BUDGET) return carried;
  const ranked = carried
    .map((one) => ({ one, likeness: dot(embeddingOf(one.line), context) }))
    .toSorted((a, b) => b.likeness - a.likeness);
  const kept = new Set<Carried>();
  let room = CAUSE_BUDGET;
  for (const { one } of ranked) {
    if (one.tokens > room) continue;
    room -= one.tokens;
    kept.add(one);
  }
  return carried.filter((one) => kept.has(one));
}

const embeddings = new Map<string, Float32Array>();

function embeddingOf(text: string): Float32Array {
  const known = embeddings.get(text) ?? embedText(text, CONTEXT_DIM);
  embeddings.set(text, known);
  return known;
}

function moveTowards(context: Float32Array, text: string): void {
  const evidence = embeddingOf(text);
  for (let i = 0; i < context.length; i++)
    context[i]! += CONTEXT_STEP * (evidence[i]! - context[i]!);
}

function dot(a: Float32Array, b: Float32Array): number {
  let sum = 0;
  for (let i = 0; i < a.length; i++) sum += a[i]! * b[i]!;
  return sum;
}
