/** Reads as much as possible of a JSON text whose end was cut off. */
import type { Json } from "./json.ts";

/** A string, a bracket or a comma. Group 1 is the closing quote, which a truncated string lacks. */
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
  let closingBrackets = "";
  let lastCompleteJson = "";
  for (const { 0: token, 1: quote, index } of text.matchAll(TOKENS)) {
    if (token.startsWith('"')) {
      if (quote === undefined)
        return (
          parsedJson(`${text.slice(0, index)}${token}…"${closingBrackets}`) ??
          parsedJson(lastCompleteJson)
        );
      continue;
    }
    if (token === "{" || token === "[")
      closingBrackets = (token === "{" ? "}" : "]") + closingBrackets;
    else if (token !== ",") closingBrackets = closingBrackets.slice(1);
    lastCompleteJson = text.slice(0, token === "," ? index : index + 1) + closingBrackets;
  }
  return parsedJson(text + closingBrackets) ?? parsedJson(lastCompleteJson);
}
