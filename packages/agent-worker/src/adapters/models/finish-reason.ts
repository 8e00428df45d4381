/**
 * Only a known good end makes an answer whole. Any other end fails the call, which may then be
 * repeated.
 */
import type { LanguageModelV4FinishReason, LanguageModelV4StreamPart } from "@ai-sdk/provider";

/**
 * An answer that a limit or a filter has cut short is whole as well: the model's caller is told why
 * it ends.
 */
const GOOD: ReadonlySet<string> = new Set(["stop", "tool-calls", "length", "content-filter"]);
/** Servers have their own words for a good end, such as `eos`. These words are for a bad one. */
const GAVE_UP = /abort|cancel|error|fail|incomplete|insufficient|interrupt|time.?out|in_progress/i;

/**
 * @param isStream a stream may break off in good order, so it must name a reason. A JSON answer
 *   that can be read has arrived whole
 */
export function checkEnd({ unified, raw }: LanguageModelV4FinishReason, isStream: boolean): void {
  if (GOOD.has(unified) || (unified === "other" && (raw ? !GAVE_UP.test(raw) : !isStream))) return;
  throw createIncompleteError(raw || (unified === "error" ? unified : undefined));
}

function createIncompleteError(reason?: string): Error {
  const how =
    reason === undefined
      ? "the stream without a finish reason"
      : `it with the finish reason ${JSON.stringify(reason)}`;
  return new Error(`the answer is incomplete: the endpoint ended ${how}`);
}

/** @throws the stream's own error, or that its end is not good */
export async function* requireFinishReason(
  stream: AsyncIterable<LanguageModelV4StreamPart>,
): AsyncGenerator<LanguageModelV4StreamPart> {
  let hasEnded = false;
  for await (const part of stream) {
    if (part.type === "error") throw part.error;
    if (part.type === "finish") checkEnd(part.finishReason, true);
    hasEnded ||= part.type === "finish";
    yield part;
  }
  if (!hasEnded) throw createIncompleteError();
}
