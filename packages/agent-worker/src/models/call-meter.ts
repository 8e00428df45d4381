/**
 * Estimates the tokens of a call for which the provider sends no usage, from the texts that were
 * sent and that have arrived.
 */

import type { TokenCounts } from "../authoring/models/price.ts";
import { countTokens } from "../core/index.ts";

/** Fields that are not counted, because they hold files or nothing that a model reads. */
const IGNORED_FIELDS: ReadonlySet<string> = new Set([
  "data",
  "image",
  "type",
  "providerOptions",
  "providerMetadata",
]);
const DEPTH_MAX = 16;

export class CallMeter {
  private call: { readonly request: unknown; readonly signal: AbortSignal } | undefined;
  private text = "";

  /** Call this when the request is sent. */
  sent(request: unknown, signal: AbortSignal): void {
    if (!signal.aborted) this.call = { request, signal };
  }

  /** Call this with each piece of streamed text. */
  heard(piece: string): void {
    this.text += piece;
  }

  /**
   * Whether a provider bills the call although it has failed: Triad has aborted it, or a part of
   * the response had arrived.
   */
  isBilled(error: unknown): boolean {
    const isPartial =
      (error as { readonly details?: { readonly isPartial?: unknown } } | undefined)?.details
        ?.isPartial === true;
    return this.call !== undefined && (this.call.signal.aborted || this.text !== "" || isPartial);
  }

  /** @param answer the whole answer, if there is one */
  estimate(answer: unknown = this.text): TokenCounts {
    return { tokensIn: estimateTokens(this.call?.request), tokensOut: estimateTokens(answer) };
  }
}

export function estimateTokens(value: unknown, depth = 0): number {
  if (typeof value === "string") return countTokens(value);
  if (typeof value === "number") return 1;
  if (typeof value !== "object" || value === null || depth > DEPTH_MAX) return 0;
  if (!Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype) return 0;
  return Object.entries(value).reduce(
    (sum, [name, part]) => sum + (IGNORED_FIELDS.has(name) ? 0 : estimateTokens(part, depth + 1)),
    0,
  );
}
