/** Pretty-prints JSON text without changing its numbers. */
import { parsedJson } from "@triad/protocol/words";

/** A longer text is shown as it is. */
const LENGTH_MAX = 1_000_000;
const DEPTH_MAX = 32;
/** Matches a string, an empty object or list, a punctuation mark, or white space. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{[]\s*[}\]]|[{}[\],:]|\s+/g;

/**
 * Indents a text that is a JSON object or list, and returns any other as it is. Only white space
 * changes: parsing and printing would round a long id.
 */
export function indentJson(text: string): string {
  if (text.length > LENGTH_MAX || !/^\s*[{[]/.test(text) || parsedJson(text) === undefined) {
    return text;
  }
  let depth = 0;
  const breakLine = (change: number): string => {
    depth += change;
    return `\n${"  ".repeat(Math.min(depth, DEPTH_MAX))}`;
  };
  return text.replace(TOKEN, (token) => {
    if (token === "{" || token === "[") return token + breakLine(1);
    if (token === "}" || token === "]") return breakLine(-1) + token;
    if (token === ",") return token + breakLine(0);
    return token === ":" ? ": " : token.trim();
  });
}
