/** What a model's answer costs. */
import type { ModelAnswer } from "../model.ts";

/** US dollars per million tokens. */
export interface Price {
  readonly inputUsdPerMillion: number;
  readonly outputUsdPerMillion: number;
  /** For input tokens that the provider read from its cache. Default: `inputUsdPerMillion`. */
  readonly cachedInputUsdPerMillion?: number;
  /** For input tokens that the provider wrote to its cache, if it bills them apart. Default: `inputUsdPerMillion`. */
  readonly cacheWriteUsdPerMillion?: number;
}

export type TokenCounts = Pick<ModelAnswer, "tokensIn" | "tokensOut" | "tokensInCached" | "tokensInCacheWrite">;

export function costOf({ tokensIn, tokensOut, tokensInCached = 0, tokensInCacheWrite = 0 }: TokenCounts, price: Price): number {
  const { inputUsdPerMillion: full, outputUsdPerMillion, cachedInputUsdPerMillion = full, cacheWriteUsdPerMillion = full } = price;
  // Some gateways leave the cached tokens out of the total.
  const uncached = Math.max(0, tokensIn - tokensInCached - tokensInCacheWrite);
  const input = uncached * full + tokensInCached * cachedInputUsdPerMillion + tokensInCacheWrite * cacheWriteUsdPerMillion;
  return (input + tokensOut * outputUsdPerMillion) / 1e6;
}

export const FREE: Price = { inputUsdPerMillion: 0, outputUsdPerMillion: 0 };
