/**
 * Converts the recorded result of an effect to JSON for display. The recorded text is JSON, or the
 * format of the library devalue for values that JSON can't express. Because the value comes from an
 * agent's code, the depth and size of the result are limited.
 */
import { type Json, limits } from "@triad/protocol";
import { TOOL_CHUNKS_FIELD } from "@triad/protocol/internal";
import { parse } from "devalue";

/** Prefix of a text in devalue's format. */
const DEVALUE = "devalue ";
/** Custom types that workers write with devalue. */
const REVIVERS = {
  Buffer: ([base64]: [string]): Uint8Array => Buffer.from(base64, "base64"),
  Error: ([name, message]: [string, string]): string => `${name}: ${message}`,
};
/**
 * Limit for the parts of one value. devalue can store a part once and refer to it many times, while
 * JSON repeats it each time.
 */
const PARTS_MAX = 200_000;

class TooLarge extends Error {}

/**
 * Returns the value, or undefined if it can't be shown as JSON. An empty text means a call that
 * returned nothing, shown as null. Of a tool that has written chunks to a chat, only the result
 * is shown.
 */
export function shownValue(text: string): Json | undefined {
  if (text === "") return null;
  try {
    const value: unknown = text.startsWith(DEVALUE)
      ? parse(text.slice(DEVALUE.length), REVIVERS)
      : JSON.parse(text);
    const { [TOOL_CHUNKS_FIELD]: chunks, output } = Object(value);
    return new Writer().json(Array.isArray(chunks) ? output : value, 0);
  } catch {
    return undefined;
  }
}

class Writer {
  private nodeCount = 0;
  private readonly ancestors = new Set<object>();

  json(value: unknown, depth: number): Json {
    if (++this.nodeCount > PARTS_MAX || depth > limits.JSON_DEPTH_MAX) throw new TooLarge();
    switch (typeof value) {
      case "string":
      case "boolean":
        return value;
      case "number":
        return Number.isFinite(value) ? value : String(value);
      case "object":
        return value === null ? null : this.object(value, depth + 1);
      default:
        return value === undefined ? null : String(value);
    }
  }

  private object(value: object, depth: number): Json {
    if (this.ancestors.has(value)) return "(the same value again)";
    this.ancestors.add(value);
    try {
      return this.content(value, depth);
    } finally {
      this.ancestors.delete(value);
    }
  }

  private content(value: object, depth: number): Json {
    if (Array.isArray(value) || value instanceof Set) return this.list(value, depth);
    if (value instanceof Date)
      return Number.isNaN(value.getTime()) ? "an invalid date" : value.toISOString();
    if (value instanceof ArrayBuffer || ArrayBuffer.isView(value))
      return `${value.byteLength} bytes`;
    if (value instanceof Map) {
      const hasNames = [...value.keys()].every((key) => typeof key === "string");
      return hasNames ? this.fields(value as Map<string, unknown>, depth) : this.list(value, depth);
    }
    const prototype: unknown = Object.getPrototypeOf(value);
    return prototype === Object.prototype || prototype === null
      ? this.fields(Object.entries(value), depth)
      : String(value);
  }

  private list(items: Iterable<unknown>, depth: number): Json {
    const list: Json[] = [];
    for (const item of items) list.push(this.json(item, depth));
    return list;
  }

  private fields(entries: Iterable<readonly [string, unknown]>, depth: number): Json {
    const fields: [string, Json][] = [];
    for (const [name, item] of entries)
      if (item !== undefined) fields.push([name, this.json(item, depth)]);
    return Object.fromEntries(fields);
  }
}
