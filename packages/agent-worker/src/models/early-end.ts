/**
 * Creates the errors for a model response that has ended early, at the output limit or because of a
 * content filter. The same request would end in the same way, so the step is not retried.
 */
import type { LanguageModelV4GenerateResult } from "@ai-sdk/provider";
import { type ModelResponse, TriadError } from "@triad/protocol";
import type { CutShort } from "../model.ts";

/** How much of an answer its error quotes. */
const QUOTE_LENGTH_MAX = 500;

/** The provider's filter stopped the model, or the model refused in its own words. */
export function createFilterError(model = "the model", text = ""): TriadError {
  const answer = text.slice(0, QUOTE_LENGTH_MAX);
  const quote = text.trim() === "" ? "" : `. It says: ${answer}`;
  const message = `${model} refused to answer, or the model's provider withheld it (content filter)${quote}`;
  return new TriadError("TRIAD_MODEL_FAILED", message, {
    retryable: false,
    cutShort: "filter",
    answer,
  });
}

/** For an answer that has a text, but not its end. */
export function createCutShortError(
  cutShort: CutShort,
  model: string | undefined,
  text: string,
): TriadError {
  if (cutShort === "filter") return createFilterError(model, text);
  const message = `${model ?? "the model"}: ${describeCutShort(cutShort)}`;
  const answer = text.slice(0, QUOTE_LENGTH_MAX);
  return new TriadError("TRIAD_MODEL_FAILED", message, { retryable: false, cutShort, answer });
}

/** For an answer that the model had to give in place of further tool calls. */
export function createSpentRoundsError(reason: string, text: string): TriadError {
  const message = `the model's work is unfinished, because ${reason}`;
  const answer = text.slice(0, QUOTE_LENGTH_MAX);
  return new TriadError("TRIAD_MODEL_FAILED", message, {
    retryable: false,
    roundsSpent: true,
    answer,
  });
}

/**
 * What the AI SDK throws if it can't read a typed answer. It does not say that the answer ended
 * early.
 */
const PARSE_ERROR_NAMES: ReadonlySet<unknown> = new Set([
  "AI_NoObjectGeneratedError",
  "AI_NoOutputGeneratedError",
]);

/** Returns a clearer error if the AI SDK has thrown because the last response ended early. */
export function explainEarlyEnd(
  thrown: unknown,
  model: string,
  last: LanguageModelV4GenerateResult,
): TriadError | undefined {
  if (!(thrown instanceof Error) || !PARSE_ERROR_NAMES.has(thrown.name)) return undefined;
  const text = last.content.map((part) => (part.type === "text" ? part.text : "")).join("");
  if (last.finishReason.unified === "content-filter") return createFilterError(model, text);
  if (last.finishReason.unified !== "length") return undefined;
  const details = { retryable: false, cutShort: "length", answer: text.slice(0, QUOTE_LENGTH_MAX) };
  return new TriadError(
    "TRIAD_MODEL_FAILED",
    `${model}: the answer was cut off; raise \`maxOutputTokens\``,
    details,
  );
}

/**
 * A provider's tool returns a picture as a bare text in base64. These are the beginnings of PNG,
 * JPEG and WebP.
 */
export const PICTURES: readonly (readonly [string, string])[] = [
  ["iVBORw0KGgo", "png"],
  ["/9j/", "jpeg"],
  ["UklGR", "webp"],
];

/** An answer with a file is not empty, also if the file could not be stored. */
export const hasFile = ({ message }: ModelResponse): boolean =>
  message.parts.some((part) => {
    if (part.type !== "tool-result") return part.type === "file";
    return (
      part.files !== undefined ||
      PICTURES.some(([beginning]) => JSON.stringify(part.output).includes(`"${beginning}`))
    );
  });

/** Throws if the response has no text. */
export function assertHasText(
  { text, usage, finishReason }: ModelResponse,
  model: string | undefined,
  outputTokensMax: number | undefined,
): void {
  if (text.trim() !== "") return;
  if (finishReason === "content-filter") throw createFilterError(model, text);
  const problem = `${model ?? "the model"}: the answer is empty`;
  if (finishReason !== "length")
    throw new TriadError("TRIAD_MODEL_FAILED", problem, { retryable: true });
  const limit =
    outputTokensMax === undefined ? "its own limit" : `\`outputTokensMax\` of ${outputTokensMax}`;
  const message = `${problem}: the model reached ${limit} after ${usage.tokensOut} tokens, before it wrote any text; raise \`outputTokensMax\``;
  throw new TriadError("TRIAD_MODEL_FAILED", message, { retryable: false });
}

export function describeCutShort(cutShort: CutShort | undefined): string | undefined {
  if (cutShort === "length")
    return "the model's answer was cut off; raise `outputTokensMax`, up to the model's own limit";
  return cutShort && "the model's provider withheld the end of its answer";
}
