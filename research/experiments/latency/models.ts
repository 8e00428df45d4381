/**
 * Calculates how long a step takes on a simulated model: the time to the first token, to read the
 * prompt and to write the answer. The numbers are published measurements of hosted models and token
 * counts of a public trace. Nothing here calls a model.
 */

export interface ModelSpeed {
  readonly model: string;
  readonly firstTokenP50Ms: number;
  readonly firstTokenP95Ms: number;
  readonly tokensPerSecond: number;
}

/**
 * 60,480 probes over seven days (jonathanwrede.de, "I monitored 6 LLM APIs for 7 days"). In this
 * order, a pool of two has two different speeds.
 */
export const MODELS: readonly ModelSpeed[] = [
  { model: "GPT-4o-mini", firstTokenP50Ms: 645, firstTokenP95Ms: 1_094, tokensPerSecond: 105.3 },
  { model: "Llama-3.3-70B", firstTokenP50Ms: 761, firstTokenP95Ms: 2_221, tokensPerSecond: 48.3 },
  {
    model: "Gemini 2.0 Flash",
    firstTokenP50Ms: 556,
    firstTokenP95Ms: 2_313,
    tokensPerSecond: 136.8,
  },
  { model: "DeepSeek Chat", firstTokenP50Ms: 1_068, firstTokenP95Ms: 3_017, tokensPerSecond: 26 },
  {
    model: "Claude 3.5 Haiku",
    firstTokenP50Ms: 731,
    firstTokenP95Ms: 1_106,
    tokensPerSecond: 58.1,
  },
  {
    model: "Mistral Small",
    firstTokenP50Ms: 2_735,
    firstTokenP95Ms: 10_852,
    tokensPerSecond: 191.6,
  },
];

/** The 95 % quantile of the standard normal distribution. */
const NORMAL_P95 = 1.645;
/** The probes had tiny prompts. A long prompt also takes time to read. An assumption. */
export const PREFILL_MS_PER_TOKEN = 0.2;

/** A distribution given by its quantiles, with linear interpolation. */
export type Quantiles = readonly (readonly [share: number, value: number])[];

/**
 * Azure LLM inference trace 2023, conversations: tokens of the prompt and of the answer. The values
 * at 0 and 1 are assumptions.
 */
export const CONTEXT_TOKENS: Quantiles = [
  [0, 50],
  [0.05, 181],
  [0.25, 396],
  [0.5, 1_020],
  [0.75, 1_189],
  [0.9, 2_734],
  [0.95, 4_083],
  [0.99, 4_142],
  [1, 4_200],
];
export const ANSWER_TOKENS: Quantiles = [
  [0, 10],
  [0.05, 41],
  [0.25, 85],
  [0.5, 129],
  [0.75, 395],
  [0.9, 424],
  [0.95, 451],
  [0.99, 601],
  [1, 800],
];

export function quantileOf(quantiles: Quantiles, share: number): number {
  for (let i = 1; i < quantiles.length; i++) {
    const [right, high] = quantiles[i]!;
    const [left, low] = quantiles[i - 1]!;
    if (share <= right) return low + ((high - low) * (share - left)) / (right - left);
  }
  return quantiles.at(-1)?.[1] ?? Number.NaN;
}

export function meanOf(quantiles: Quantiles): number {
  let mean = 0;
  for (let i = 1; i < quantiles.length; i++) {
    const [right, high] = quantiles[i]!;
    const [left, low] = quantiles[i - 1]!;
    mean += ((right - left) * (low + high)) / 2;
  }
  return mean;
}

/** The standard deviation of the logarithm of the first-token time. */
function sigmaOf({ firstTokenP50Ms, firstTokenP95Ms }: ModelSpeed): number {
  return Math.log(firstTokenP95Ms / firstTokenP50Ms) / NORMAL_P95;
}

/**
 * The time to the first token is lognormal. `normal` is a sample of the standard normal
 * distribution.
 */
export function serviceMsOf(
  speed: ModelSpeed,
  normal: number,
  contextTokens: number,
  answerTokens: number,
): number {
  const firstToken = speed.firstTokenP50Ms * Math.exp(sigmaOf(speed) * normal);
  return (
    firstToken +
    PREFILL_MS_PER_TOKEN * contextTokens +
    (1_000 * answerTokens) / speed.tokensPerSecond
  );
}

/** The mean service time over all samples. */
export function meanServiceMs(
  speed: ModelSpeed,
  contextTokens: number,
  answerTokens: number,
): number {
  const sigma = sigmaOf(speed);
  return serviceMsOf(speed, sigma / 2, contextTokens, answerTokens);
}
