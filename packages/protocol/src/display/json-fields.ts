/** Shows JSON to people as named fields, without braces and escapes. */
import type { Json } from "../text/json.ts";
import { jsonBeginning, parsedJson } from "../text/json-beginning.ts";

export interface Field {
  /** The names and list indexes that lead to the value. */
  readonly path: readonly (string | number)[];
  /** A string, a number, a boolean, null, or an empty list or object. */
  readonly value: Json;
}

/** A longer text is not parsed. */
const LENGTH_MAX = 1_000_000;
/** A value that lies deeper is one field. */
const DEPTH_MAX = 8;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*(?:"|\\?$)|-?\d[\d.eE+-]*/gs;

/**
 * Parses a JSON object, or the beginning of one that ends with "…". Returns undefined for any other
 * text. A number that parsing would change, such as a long id, becomes a string.
 */
export function parseObject(text: string): Json | undefined {
  if (text.length > LENGTH_MAX || !/^\s*\{\s*"/.test(text)) return undefined;
  const losslessJson = text
    .replace(/…$/, "")
    .replace(STRING_OR_NUMBER, (token) =>
      token.startsWith('"') || String(Number(token)) === token ? token : `"${token}"`,
    );
  if (!text.endsWith("…")) return parsedJson(losslessJson);
  // The object must still be open at the cut. Otherwise the text after it would be lost.
  const skeleton = losslessJson.replace(STRING_OR_NUMBER, "");
  // Without strings and numbers, only punctuation and literals may remain. The last token may be
  // cut off.
  const isOpen =
    /^(?:[\s{}[\],:]|true|false|null)*(?:[a-z]{1,4}|-)?$/.test(skeleton) &&
    skeleton.split("{").length > skeleton.split("}").length;
  return isOpen ? jsonBeginning(losslessJson) : undefined;
}

export function listFields(value: Json, path: Field["path"] = []): readonly Field[] {
  const isNested = typeof value === "object" && value !== null && path.length < DEPTH_MAX;
  const entries: readonly (readonly [string | number, Json])[] = !isNested
    ? []
    : Array.isArray(value)
      ? [...value.entries()]
      : Object.entries(value);
  if (entries.length === 0) return [{ path, value }];
  return entries.flatMap(([name, inner]) => listFields(inner, [...path, name]));
}

/** As in `items[0].price`. */
export const formatPath = (path: Field["path"]): string =>
  path
    .map((name, i) => (typeof name === "number" ? `[${name}]` : i === 0 ? name : `.${name}`))
    .join("");

/** A JSON object as one line, such as "order: 7, reason: broken". Any other text stays as it is. */
export function summarizeJson(text: string): string {
  const object = parseObject(text);
  if (object === undefined) return text;
  const line = listFields(object)
    .map(({ path, value }) => {
      const shown = typeof value === "string" ? value : JSON.stringify(value);
      return `${formatPath(path)}: ${shown}`;
    })
    .join(", ");
  return text.endsWith("…") && !line.endsWith("…") ? `${line} …` : line;
}
