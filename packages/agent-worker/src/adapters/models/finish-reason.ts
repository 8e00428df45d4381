/**
 * Checks that a model's response is complete. Only a finish reason that is known to be good counts.
 * Any other one fails the call, which may then be retried.
 */
import type { LanguageModelV4FinishReason, LanguageModelV4StreamPart } from "@ai-sdk/provider";

/**
 * A response that a limit or a filter has cut short counts as complete too. The model's caller is
 * told why it has ended.
 */
const COMPLETE_REASONS: ReadonlySet<string> = new Set([
  "stop",
  "tool-calls",
  "length",
  "content-filter",
]);
/** Servers have their own names for a good end, such as `eos`. So only the bad ones are listed. */
const FAILURE_REASON =
  /abort|cancel|error|fail|incomplete|insufficient|interrupt|time.?out|in_progress/i;

/**
 * @param isStream a stream may break off without an error, so it must name a reason. A JSON
 * response that can be parsed has arrived whole
 */
export function checkEnd({ unified, raw }: LanguageModelV4FinishReason, isStream: boolean): void {
  if (
    COMPLETE_REASONS.has(unified) ||
    (unified === "other" && (raw ? !FAILURE_REASON.test(raw) : !isStream))
  )
    return;
  throw createIncompleteError(raw || (unified === "error" ? unified : undefined));
}

function createIncompleteError(reason?: string): Error {
  const how =
    reason === undefined
      ? "the stream without a finish reason"
      : `it with the finish reason ${JSON.stringify(reason)}`;
  return new Error(`the answer is incomplete: the endpoint ended ${how}`);
}

/** @throws the stream's own error, or an error if the stream has no good finish reason */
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
