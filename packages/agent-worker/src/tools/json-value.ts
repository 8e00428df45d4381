/** Converts what tools and steps give a model to JSON. */
import type { Json } from "@triad/protocol";

/**
 * The value as JSON, for the model. Big integers become texts, sets become lists, and maps become
 * objects, or lists of pairs if a key is not a text.
 */
export function asJson(value: unknown): Json {
  if (typeof value === "string") return value;
  return JSON.parse(
    JSON.stringify(value, (_name, item: unknown) => toPlainValue(item)) ?? "null",
  ) as Json;
}

/** Like `asJson` for a value with a big integer, at which JSON would throw. Others stay as they are. */
export function withoutBigInts(value: unknown): unknown {
  try {
    JSON.stringify(value);
    return value;
  } catch {
    return asJson(value);
  }
}

function toPlainValue(item: unknown): unknown {
  if (typeof item === "bigint") return String(item);
  if (item instanceof Set) return [...item];
  if (!(item instanceof Map)) return item;
  const pairs = [...item];
  return pairs.every(([key]) => typeof key === "string") ? Object.fromEntries(pairs) : pairs;
}

/** As JSON text, with bytes as base64. */
export function stringifyWithBytes(value: unknown): string {
  return JSON.stringify(
    value,
    function (this: Readonly<Record<string, unknown>>, name, converted: unknown) {
      // `converted` is what `toJSON` returned. A Buffer would be a list of numbers.
      const given = this[name];
      return name === "data" && isUrl(given) ? String(given.url) : (toBase64(given) ?? converted);
    },
  );
}

/** Recognizes `{ type: "url", url }`. The AI SDK reads that form only if `url` is a URL object. */
const isUrl = (value: unknown): value is { readonly url: unknown } =>
  typeof value === "object" &&
  value !== null &&
  "type" in value &&
  value.type === "url" &&
  "url" in value;

/** Like `asJson`, with bytes as base64. A file's URL keeps its form. */
export function toJsonWithBytes(value: unknown): Json {
  const text = JSON.stringify(
    value,
    function (this: Readonly<Record<string, unknown>>, name, converted: unknown) {
      return toBase64(this[name]) ?? toPlainValue(converted);
    },
  );
  return JSON.parse(text ?? "null") as Json;
}

function toBase64(value: unknown): string | undefined {
  if (ArrayBuffer.isView(value))
    return Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64");
  return value instanceof ArrayBuffer ? Buffer.from(value).toString("base64") : undefined;
}
