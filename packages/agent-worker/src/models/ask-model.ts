/**
 * Sends one counted request to a model: waits for a place within its limits, and adds up the cost.
 * Runs inside an effect, so a recorded answer is never paid again. generate.ts and
 * recorded-model.ts decide what to ask.
 */

import { type CallPaid, type ModelLimits, TriadError } from "@triad/protocol";
import {
  computeTokenCost,
  computeToolFees,
  findMissingPrice,
  isFree,
  type Price,
  type TokenCounts,
} from "../authoring/models/price.ts";
import { classifyFailure } from "../core/failures/classify.ts";
import type { OutageWaits } from "../effects/retry/outages.ts";
import type { PausePorts } from "../effects/timeouts/pause-step.ts";
import type { CallEnd, ModelCall } from "../ports.ts";
import type { ToolPorts } from "../tools/tool-use.ts";
import { CallMeter, estimateTokens } from "./call-meter.ts";
import type { ModelClock } from "./model-clock.ts";
import { isCustomersFailure, type ModelKey } from "./model-keys.ts";
import { type ReadableFiles, type ShownFiles, shownFiles } from "./shown-files.ts";

export interface Spent {
  readonly tokensIn: number;
  readonly tokensOut: number;
  readonly costUsd: number;
}

export interface ModelPorts extends PausePorts, ToolPorts {
  readonly clock: ModelClock;
  readonly outages: OutageWaits;
  /** Of a picked model. */
  readonly key?: ModelKey | undefined;
  readonly limits?: ModelLimits | undefined;
  /** The pause that all calls of the model make after this error. Default: none. */
  sharePause?(error: unknown): number;
  /** Learns of each request, and can estimate the tokens that a rate limit counts for it. */
  onRequest?(estimate: () => number): void;
  random(): number;
  log(message: string): void;
  readonly price: Price;
  readonly wholeFile: ShownFiles["whole"];
  readonly files: ReadableFiles & Pick<ShownFiles, "reader">;
  /**
   * Whether the log identifies a call by the digests of its parts. If not, an earlier release began
   * the step or may go on with it.
   */
  readonly identifiesByParts: boolean;
  /** What is left of the task's budget at this moment. Undefined if there is no budget. */
  budgetLeftUsd(): number | undefined;
  nowMs(): number;
  modelCalled(call: ModelCall): void;
  reportInvalidCalls(tools: readonly string[]): void;
  /** Adds the cost of an answer to the step, even if an earlier start paid for it. */
  spend(spent: Spent): void;
  /** Counts a call that has no answer to record. */
  paidApart(model: string, spent: Spent, kind?: CallPaid["kind"]): void;
}

/**
 * Refuses a call if the task's budget is spent. A running call is never cut off, because its cost
 * is known only at its end. The check is part of the effect, so that its result is recorded: it
 * depends on which parallel calls have ended, and a replay must take the same path. Free models are
 * always allowed.
 */
export function checkBudget({ budgetLeftUsd: left, price, effects }: ModelPorts): void {
  const budgetLeftUsd = effects.log?.isBudgetSpent === true ? 0 : left();
  if (budgetLeftUsd === undefined || isFree(price) || budgetLeftUsd > 0) return;
  const message = "the task's budget is spent, so the model was not called";
  throw new TriadError("TRIAD_BUDGET_EXCEEDED", message, { leftUsd: 0 });
}

export const NOTHING: Spent = { tokensIn: 0, tokensOut: 0, costUsd: 0 };

/** What the cost of a response depends on. */
export interface Billable {
  readonly counts: TokenCounts;
  /** What the model wrote, for an estimate. */
  readonly written: unknown;
  /** A provider may bill the calls of its own tools among these. */
  readonly parts: readonly object[];
}

interface Counted<T> extends Spent {
  readonly result: T;
}

/** What each price was found to lack. A thread says it once. */
const warned = new WeakMap<Price, Set<string>>();

function warnOfPrice(label: string, counts: TokenCounts, { price, warn }: ModelPorts): void {
  const missing = findMissingPrice(counts, price);
  const known = warned.get(price) ?? new Set();
  if (missing === undefined || known.has(missing)) return;
  warned.set(price, known.add(missing));
  warn(
    `${label} uses its cache, but \`price\` has no \`${missing}\`; these tokens count at the price of ordinary input`,
  );
}

export interface CountedRequest<T> {
  readonly label: string;
  /** The queue in which calls wait for this model. Two endpoints may have models with one label. */
  readonly line: string;
  /** What the model reads, for estimates. */
  readonly content: unknown;
  readonly outputTokensMax: number | undefined;
  readonly signal: AbortSignal;
  send(meter: CallMeter): Promise<T>;
  measure(result: T): Billable;
}

/** What is reserved of `tokensPerMinute` for an answer without a limit. */
const OUTPUT_TOKENS_GUESS = 256;

/**
 * If a model has a price and its provider sends no usage, the tokens are estimated.
 * @throws what `send` throws
 */
export async function askCounted<T>(
  request: CountedRequest<T>,
  ports: ModelPorts,
): Promise<Counted<T>> {
  const { label, line, send, measure } = request;
  const freePlace = await waitForPlace(request, ports);
  const startedAtMs = ports.nowMs();
  const arrived = ports.clock.waitFor(label);
  const called = (ok: boolean, spent: Spent): void =>
    ports.modelCalled({
      model: label,
      ok,
      ...spent,
      seconds: (ports.nowMs() - startedAtMs) / 1000,
    });
  const meter = new CallMeter();
  meter.sent(request.content, request.signal);
  try {
    const result = await shownFiles.run(
      { ...ports.files, whole: ports.wholeFile, warn: ports.warn },
      send,
      meter,
    );
    const { counts: reported, written, parts } = measure(result);
    const needsEstimate = reported.tokensIn + reported.tokensOut === 0 && !isFree(ports.price);
    const counts = needsEstimate ? { ...reported, ...meter.estimate(written) } : reported;
    const costUsd = computeTokenCost(counts, ports.price) + computeToolFees(parts, ports.price);
    const spent = { tokensIn: counts.tokensIn, tokensOut: counts.tokensOut, costUsd };
    warnOfPrice(label, counts, ports);
    called(true, spent);
    freePlace?.({ tokens: spent.tokensIn + spent.tokensOut });
    return { result, ...spent };
  } catch (error) {
    const counts = !isFree(ports.price) && meter.isBilled(error) ? meter.estimate() : undefined;
    const spent =
      counts === undefined
        ? NOTHING
        : { ...counts, costUsd: computeTokenCost(counts, ports.price) };
    if (counts !== undefined) ports.paidApart(line, spent);
    if (!isCustomersFailure(ports.key, classifyFailure(error))) called(false, spent);
    freePlace?.({ pauseMs: ports.sharePause?.(error) ?? 0 });
    throw error;
  } finally {
    arrived();
  }
}

/** The step's clock stands still meanwhile. Returns undefined without a cluster. */
async function waitForPlace<T>(
  { line, content, outputTokensMax = OUTPUT_TOKENS_GUESS }: CountedRequest<T>,
  ports: ModelPorts,
): Promise<((end: CallEnd) => void) | undefined> {
  const estimate = (): number => estimateTokens(content) + outputTokensMax;
  ports.onRequest?.(estimate);
  if (ports.turn === undefined) return undefined;
  const resumeClock = ports.pause();
  try {
    const { key, limits } = ports;
    const wish = { estimateTokens: estimate, ...(limits && { limits }) };
    return await ports.turn(key?.line ?? line, ports.signal(), wish);
  } finally {
    resumeClock();
  }
}
