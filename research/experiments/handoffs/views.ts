/**
 * Builds what the next agent is shown, for each arm. Ours is the product's own builder. The others
 * are written here as a team without it might write them. All but the whole transcript keep to the
 * same budget, measured with the product's token counter.
 */
import {
  buildView,
  countTokens,
  PROMPT_TOKENS_DEFAULT,
  type View,
  type ViewInput,
} from "@triad/agent-worker";
import { limits } from "@triad/protocol";
import type { SeededRandom } from "@triad/testkit";
import { fillBudget } from "../../../packages/agent-worker/src/core/view/budget.ts";
import { readView } from "./reader.ts";
import { factsAfter, type Said } from "./script.ts";

/**
 * The facts' share of a budget, from the product's defaults at feature level 0 (512 and 128
 * tokens).
 */
const FACT_SHARE = 0.8;
/** The least that a new team's text gets: the facts take their whole share. */
const { handedOnTokens: _, ...TODAY } = fillBudget(PROMPT_TOKENS_DEFAULT, {
  rest: 0,
  facts: PROMPT_TOKENS_DEFAULT,
});

export function split(budget: number): {
  readonly factTokens: number;
  readonly textTokens: number;
} {
  const factTokens = Math.floor(budget * FACT_SHARE);
  return { factTokens, textTokens: budget - factTokens };
}

const lines = new WeakMap<Said, { readonly line: string; readonly tokens: number }>();

/** An utterance as a line with its number of tokens. Cached. */
function lineOf(said: Said): { readonly line: string; readonly tokens: number } {
  let known = lines.get(said);
  if (known === undefined) {
    const line = `${said.by}: ${said.text}`;
    known = { line, tokens: countTokens(`${line}\n`) };
    lines.set(said, known);
  }
  return known;
}

export function wholeTranscript(said: readonly Said[]): string {
  return said.map((one) => lineOf(one).line).join("\n");
}

/** The newest utterances that fit, without gaps. */
export function windowView(said: readonly Said[], tokensMax: number): string {
  let room = tokensMax;
  let from = said.length;
  while (from > 0 && lineOf(said[from - 1]!).tokens <= room) room -= lineOf(said[--from]!).tokens;
  return wholeTranscript(said.slice(from));
}

/** The product's view of the utterances for a query. */
export function productView(
  said: readonly Said[],
  query: string,
  budget: Pick<ViewInput, "factTokens" | "textTokens" | "isNewestFirst">,
): View {
  return buildView({
    facts: [...factsAfter(said)].map(([name, { value, setBy }]) => ({ name, value, setBy })),
    events: said.map(({ by, text, facts }, at) => ({ seq: at + 1, by, text, facts })),
    eventsElsewhere: 0,
    query,
    ...budget,
  });
}

/**
 * The product's views for an agent that sets no budget: at feature level 0, and in a new team.
 */
export const DEFAULT_VIEWS: Readonly<
  Record<string, { readonly budget: number; view(said: readonly Said[], query: string): View }>
> = {
  "default at level 0": {
    budget: limits.VIEW_FACT_TOKENS_DEFAULT + limits.VIEW_TEXT_TOKENS_DEFAULT,
    view: (said, query) =>
      productView(said, query, {
        factTokens: limits.VIEW_FACT_TOKENS_DEFAULT,
        textTokens: limits.VIEW_TEXT_TOKENS_DEFAULT,
      }),
  },
  "default of a new team": {
    budget: TODAY.factTokens + TODAY.textTokens,
    view: (said, query) => productView(said, query, { ...TODAY, isNewestFirst: true }),
  },
};

export const textOf = (view: View): string => `${view.facts}\n${view.transcript}`;

/** The same exact facts, but the newest utterances instead of those that match the query. */
export function envelopeView(said: readonly Said[], budget: number): string {
  const { factTokens, textTokens } = split(budget);
  return `${productView(said, "", { factTokens, textTokens: 0 }).facts}\n${windowView(said, textTokens)}`;
}

/**
 * A summary that a simulated summariser rewrites at each hop. It copies its old notes and adds
 * facts from the newest utterances, each with the same probability. Beyond the budget, the oldest
 * notes are dropped. Notes are short: they take half the tokens of our JSON.
 */
export class RollingSummary {
  readonly #notes = new Map<string, string>();
  readonly #random: SeededRandom;
  readonly #keep: number;
  readonly #tokensMax: number;

  constructor(random: SeededRandom, keep: number, tokensMax: number) {
    this.#random = random;
    this.#keep = keep;
    this.#tokensMax = tokensMax;
  }

  rewrite(news: readonly Said[]): void {
    for (const name of [...this.#notes.keys()])
      if (!this.#random.chance(this.#keep)) this.#notes.delete(name);
    const dropped = news.flatMap(({ facts }) =>
      Object.entries(facts).flatMap(([name, value]) => (value === null ? [name] : [])),
    );
    for (const name of dropped) if (this.#random.chance(this.#keep)) this.#notes.delete(name);
    for (const [name, value] of readView(wholeTranscript(news))) {
      if (!this.#random.chance(this.#keep)) continue;
      // Moved to the end, because the newest notes are kept longest.
      this.#notes.delete(name);
      this.#notes.set(name, value);
    }
    this.#cut();
  }

  get text(): string {
    return [...this.#notes].map(([name, value]) => `${name}=${value}`).join("\n");
  }

  #cut(): void {
    let tokens = countTokens(`${this.text}\n`);
    for (const [name, value] of this.#notes) {
      if (tokens <= this.#tokensMax) return;
      this.#notes.delete(name);
      tokens -= countTokens(`${name}=${value}\n`);
    }
  }
}
