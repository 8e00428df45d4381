/** Splits a prompt's token budget into parts, unless the author has set them. Pure. */
import { limits } from "@triad/protocol";

export interface Budget {
  readonly factTokens: number;
  readonly textTokens: number;
  /** For the text that was handed on. Other text gets what is then left of `textTokens`. */
  readonly handedOnTokens: number;
}

const TEXT_SHARE = 1 / 4;
const TEXT_TOKENS_MAX = 8_192;
const FACT_SHARE = 1 / 8;
const FACT_TOKENS_MAX = 2_048;
const HANDED_ON_SHARE = 1 / 2;

/** @param tokens budget of the whole prompt */
export function budgetOf(tokens: number): Budget {
  return {
    factTokens: Math.min(
      FACT_TOKENS_MAX,
      Math.max(limits.VIEW_FACT_TOKENS_DEFAULT, Math.floor(tokens * FACT_SHARE)),
    ),
    textTokens: Math.min(TEXT_TOKENS_MAX, Math.floor(tokens * TEXT_SHARE)),
    handedOnTokens: Math.floor(tokens * HANDED_ON_SHARE),
  };
}
