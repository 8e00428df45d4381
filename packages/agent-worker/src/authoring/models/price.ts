/** What a model's answer costs. */

/** US dollars per million tokens. */
export interface Price {
  /** For the tokens that the model reads. */
  readonly inputUsdPerMillion: number;
  /** For the tokens that the model writes. */
  readonly outputUsdPerMillion: number;
  /** For input tokens that the provider read from its cache. Default: `inputUsdPerMillion`. */
  readonly cachedInputUsdPerMillion?: number;
  /**
   * For input tokens that the provider wrote to its cache, if it bills them apart. Default:
   * `inputUsdPerMillion`.
   */
  readonly cacheWriteUsdPerMillion?: number;
  /**
   * US dollars for each call of a tool that the provider runs, by the tool's name. For example, `{
   * web_search: 0.01 }`. Default: 0.
   */
  readonly usdPerCall?: Readonly<Record<string, number>>;
}

export interface TokenCounts {
  readonly tokensIn: number;
  readonly tokensOut: number;
  /** How many of `tokensIn` the provider read from its cache. */
  readonly tokensInCached?: number;
  /** How many of `tokensIn` the provider wrote to its cache. */
  readonly tokensInCacheWrite?: number;
}

/** Outside a budget, a model without a price costs nothing. */
const NO_COST: Price = { inputUsdPerMillion: 0, outputUsdPerMillion: 0 };

export function computeTokenCost(
  { tokensIn, tokensOut, tokensInCached = 0, tokensInCacheWrite = 0 }: TokenCounts,
  price: Price = NO_COST,
): number {
  const {
    inputUsdPerMillion: full,
    outputUsdPerMillion,
    cachedInputUsdPerMillion = full,
    cacheWriteUsdPerMillion = full,
  } = price;
  // Some gateways leave the cached tokens out of the total.
  const uncached = Math.max(0, tokensIn - tokensInCached - tokensInCacheWrite);
  const input =
    uncached * full +
    tokensInCached * cachedInputUsdPerMillion +
    tokensInCacheWrite * cacheWriteUsdPerMillion;
  return (input + tokensOut * outputUsdPerMillion) / 1e6;
}

/** @param parts those of an answer, in either format of the AI SDK */
export function computeToolFees(parts: unknown, { usdPerCall }: Price = NO_COST): number {
  if (usdPerCall === undefined || !Array.isArray(parts)) return 0;
  const names = (
    parts as readonly {
      readonly type: string;
      readonly providerExecuted?: boolean;
      readonly toolName: string;
    }[]
  )
    .filter(({ type, providerExecuted }) => type === "tool-call" && providerExecuted === true)
    .map(({ toolName }) => toolName);
  return names.reduce(
    (sum, name) => sum + (Object.hasOwn(usdPerCall, name) ? (usdPerCall[name] ?? 0) : 0),
    0,
  );
}

export const isFree = ({
  inputUsdPerMillion,
  outputUsdPerMillion,
  usdPerCall = {},
}: Price = NO_COST): boolean =>
  [inputUsdPerMillion, outputUsdPerMillion, ...Object.values(usdPerCall)].every((usd) => usd === 0);

/** Names the price that these counts need, if it is missing. */
export function findMissingPrice(
  { tokensInCached = 0, tokensInCacheWrite = 0 }: TokenCounts,
  price: Price,
): keyof Price | undefined {
  if (price.inputUsdPerMillion === 0) return undefined;
  if (tokensInCached > 0 && price.cachedInputUsdPerMillion === undefined)
    return "cachedInputUsdPerMillion";
  return tokensInCacheWrite > 0 && price.cacheWriteUsdPerMillion === undefined
    ? "cacheWriteUsdPerMillion"
    : undefined;
}

/**
 * The tokens that a response has written to the provider's cache. The AI SDK's provider for
 * OpenAI-compatible servers does not read them, so they come from the fields that OpenRouter and
 * LiteLLM add.
 */
export function readCacheWrites(usage: unknown): number {
  const { inputTokens, raw } = Object(usage);
  const { prompt_tokens_details: details, cache_creation_input_tokens: created } = Object(raw);
  const tokens = inputTokens?.cacheWrite ?? details?.cache_write_tokens ?? created;
  return Number.isSafeInteger(tokens) && tokens > 0 ? tokens : 0;
}
