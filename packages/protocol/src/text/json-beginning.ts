/** Reads as much as possible of a JSON text whose end was cut off. */
import type { Json } from "./json.ts";

/** A text, perhaps without its end, or a sign that structures JSON. */
const TOKENS = /"(?:[^"\\]|\\u[\da-fA-F]{4}|\\[^u])*(")?|[{}[\],]/g;

export function parsedJson(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}

/**
 * Parses the beginning of a JSON text. A string that was cut ends with "…". Returns undefined if
 * the text is not the beginning of JSON.
 */
export function jsonBeginning(text: string): Json | undefined {
  let closing = "";
  let complete = "";
  for (const { 0: token, 1: quote, index } of text.matchAll(TOKENS)) {
    if (token.startsWith('"')) {
      if (quote === undefined)
        return parsedJson(`${text.slice(0, index)}${token}…"${closing}`) ?? parsedJson(complete);
      continue;
    }
    if (token === "{" || token === "[") closing = (token === "{" ? "}" : "]") + closing;
    else if (token !== ",") closing = closing.slice(1);
    complete = text.slice(0, token === "," ? index : index + 1) + closing;
  }
  return parsedJson(text + closing) ?? parsedJson(complete);
}
