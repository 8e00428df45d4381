/** Splits a prompt's token budget into parts, unless the author has set them. Pure. */
import { limits } from "@triad/protocol";

export interface Budget {
  readonly factTokens: number;
  readonly textTokens: number;
  /**
   * For what earlier agents of this task wrote before their hand-offs. Other text gets what is then
   * left of `textTokens`.
   */
  readonly handedOnTokens: number;
}

// The shares are separate limits, as fractions of the whole prompt. They need not add up to 1.
const TEXT_SHARE = 1 / 4;
const TEXT_TOKENS_MAX = 8_192;
const FACT_SHARE = 1 / 8;
const FACT_TOKENS_MAX = 2_048;
const HANDED_ON_SHARE = 1 / 2;

/** What each part gets at least. @param tokens budget of the whole prompt */
function computeMinimum(tokens: number): Budget {
  return {
    factTokens: Math.min(
      FACT_TOKENS_MAX,
      Math.max(limits.VIEW_FACT_TOKENS_DEFAULT, Math.floor(tokens * FACT_SHARE)),
    ),
    textTokens: Math.min(TEXT_TOKENS_MAX, Math.floor(tokens * TEXT_SHARE)),
    handedOnTokens: Math.floor(tokens * HANDED_ON_SHARE),
  };
}

/** The other quarter stays free for calls of tools and their results. */
const FILLED_SHARE = 3 / 4;

/**
 * Gives facts and text most of what the rest of the prompt leaves. The facts may take half of it.
 * @param needed the tokens of that rest, and of all facts
 */
export function fillBudget(
  tokens: number,
  needed: { readonly rest: number; readonly facts: number },
): Budget {
  const minimum = computeMinimum(tokens);
  const availableTokens = Math.floor((tokens - needed.rest) * FILLED_SHARE);
  const factTokens = Math.max(minimum.factTokens, Math.floor(availableTokens / 2));
  const textTokens = Math.max(
    minimum.textTokens,
    availableTokens - Math.min(needed.facts, factTokens),
  );
  return { factTokens, textTokens, handedOnTokens: Math.max(minimum.handedOnTokens, textTokens) };
}
