/**
 * Sends one request to a model and accounts for it: reserves its cost, waits for a slot
 * within the model's rate limits, and computes the cost. Text, embeddings and probes all go through
 * here, so that they share the same limits and are priced in the same way.
 *
 * The callers decide what to send and whether to retry. They run inside an effect, so a replay gets
 * the recorded response and does not pay for it again.
 */

import {
  computeTokenCost,
  computeToolFees,
  findMissingPrice,
  isFree,
  type Price,
  type TokenCounts,
} from "../authoring/models/price.ts";
import { classifyFailure } from "../core/failures/classify.ts";
import {
  duringModelWait,
  letModelCallFinish,
  runningModelCall,
} from "../effects/journal/hand-over.ts";
import type { CallEnd } from "../ports.ts";
import { reserveCost } from "./budget.ts";
import { CallMeter, estimateTokens } from "./call-meter.ts";
import { isCustomersFailure } from "./model-keys.ts";
import { type ModelPorts, NOTHING_SPENT, type Spent } from "./model-ports.ts";
import { shownFiles } from "./shown-files.ts";

export interface MeteredRequest<T> {
  /** The model's name in metrics and warnings. */
  readonly label: string;
  /**
   * The queue in which the request waits for the model's rate limits. It can differ from `label`,
   * because two endpoints may serve models with the same name.
   */
  readonly queue: string;
  /** Everything that the model reads. Only used to estimate the input tokens. */
  readonly content: unknown;
  readonly outputTokensMax: number | undefined;
  readonly signal: AbortSignal;
  /** Calls the provider. Passes streamed text to `meter`, so that a broken stream can be priced. */
  send(meter: CallMeter): Promise<T>;
  measure(result: T): Billable;
}

/** The parts of a response that its cost depends on. */
export interface Billable {
  /** The token counts that the provider has reported. */
  readonly counts: TokenCounts;
  /** The model's output, from which the tokens are estimated if the provider reports none. */
  readonly written: unknown;
  /** The content parts. Calls of the provider's own tools, such as a web search, may have a fee. */
  readonly parts: readonly object[];
}

interface MeteredResult<T> extends Spent {
  readonly result: T;
}

/** How much of `tokensPerMinute` is reserved for the output of a request that sets no maximum. */
const ASSUMED_OUTPUT_TOKENS = 256;

/**
 * Returns the response with its tokens and its cost.
 * @throws what `request.send` throws
 */
export async function sendMeteredRequest<T>(
  request: MeteredRequest<T>,
  ports: ModelPorts,
): Promise<MeteredResult<T>> {
  const { label, queue, send, measure } = request;
  await reserveCost(request, ports);
  const releaseSlot = await acquireSlot(request, ports);
  const startedAtMs = ports.nowMs();
  const stopWaiting = ports.clock.waitFor(label);
  const countInMetrics = (ok: boolean, spent: Spent): void => {
    const seconds = (ports.nowMs() - startedAtMs) / 1000;
    ports.modelCalled({ model: label, ok, ...spent, seconds });
  };
  const meter = new CallMeter();
  meter.sent(request.content, request.signal);

  try {
    // The model's adapter reads the conversation's files from this async context.
    const files = { ...ports.files, whole: ports.wholeFile, warn: ports.warn };
    const result = await shownFiles.run(files, send, meter);
    // A replay would pay for this response again.
    letModelCallFinish();
    const spent = priceResponse(label, measure(result), meter, ports);
    countInMetrics(true, spent);
    releaseSlot?.({ tokens: spent.tokensIn + spent.tokensOut });
    return { result, ...spent };
  } catch (error) {
    const billed = estimateCostOfFailure(error, meter, ports.price);
    if (billed !== undefined) ports.reportUnrecordedCost(queue, billed);
    // A problem with one customer's own API key says nothing about the health of the model.
    if (!isCustomersFailure(ports.key, classifyFailure(error))) {
      countInMetrics(false, billed ?? NOTHING_SPENT);
    }
    releaseSlot?.({ pauseMs: ports.getSharedBackoffMs?.(error) ?? 0 });
    throw error;
  } finally {
    stopWaiting();
  }
}

/**
 * Waits until the model's rate limits allow the request. The wait does not count towards the step's
 * timeout. Returns the function that releases the slot, or undefined if the step runs without a
 * cluster, where there are no limits. A hand-over holds the request here.
 */
async function acquireSlot<T>(
  { queue, content, outputTokensMax = ASSUMED_OUTPUT_TOKENS }: MeteredRequest<T>,
  ports: ModelPorts,
): Promise<((end: CallEnd) => void) | undefined> {
  const estimate = (): number => estimateTokens(content) + outputTokensMax;
  ports.onRequest?.(estimate);
  const { turn: waitInQueue, key, limits } = ports;
  if (waitInQueue === undefined) return undefined;

  const resumeClock = ports.pause();
  try {
    const options = { estimateTokens: estimate, ...(limits && { limits }) };
    const call = runningModelCall.getStore();
    for (;;) {
      if (call?.handOver.holds(call.n)) await call.handOver.hold(call.n);
      const release = await duringModelWait(
        waitInQueue(key?.line ?? queue, ports.signal(), options),
      );
      if (!call?.handOver.holds(call.n)) return release;
      release({});
    }
  } finally {
    resumeClock();
  }
}

/** If the model has a price and its provider reports no usage, the tokens are estimated. */
function priceResponse(
  label: string,
  { counts: reported, written, parts }: Billable,
  meter: CallMeter,
  ports: ModelPorts,
): Spent {
  const { price } = ports;
  const needsEstimate = reported.tokensIn + reported.tokensOut === 0 && !isFree(price);
  const counts = needsEstimate ? { ...reported, ...meter.estimate(written) } : reported;
  const costUsd = computeTokenCost(counts, price) + computeToolFees(parts, price);
  warnOfMissingCachePrice(label, counts, ports);
  return { tokensIn: counts.tokensIn, tokensOut: counts.tokensOut, costUsd };
}

/**
 * Providers also bill a request that was aborted, or that failed in the middle of its response.
 * Returns undefined if this failure cost nothing.
 */
function estimateCostOfFailure(
  error: unknown,
  meter: CallMeter,
  price: Price | undefined,
): Spent | undefined {
  if (isFree(price) || !meter.isBilled(error)) return undefined;
  const counts = meter.estimate();
  return { ...counts, costUsd: computeTokenCost(counts, price) };
}

/** The missing fields of each price that this thread has warned of, so that it warns only once. */
const warnedFields = new WeakMap<Price, Set<string>>();

function warnOfMissingCachePrice(
  label: string,
  counts: TokenCounts,
  { price, warn }: ModelPorts,
): void {
  if (price === undefined) return;
  const missing = findMissingPrice(counts, price);
  const warned = warnedFields.get(price) ?? new Set();
  if (missing === undefined || warned.has(missing)) return;
  warnedFields.set(price, warned.add(missing));
  warn(
    `${label} uses its cache, but \`price\` has no \`${missing}\`; these tokens count at the price of ordinary input`,
  );
}
