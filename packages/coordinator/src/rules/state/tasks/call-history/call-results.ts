/**
 * Formats the recorded result of a tool call for a model, or for a person who approves a repeat.
 * Most results are JSON already. A large one is cut to its beginning, and one in the format of the
 * library devalue is converted: `[{"id":1},7]` becomes `{"id":7}`.
 */

import { type EffectOutcome, type Json, parsedJson } from "@triad/protocol";
import type { Call } from "./call-states.ts";

/** Values that JSON can't express, such as dates, are recorded in the format of this library. */
const DEVALUE = "devalue ";
/** Bounds the conversion, because a value may refer to the same part many times, or to itself. */
const PARTS_MAX = 500;

/** The result of a tool as JSON text. That of any other effect is hidden from models. */
export function readToolResult({ input, state, effect: { outcome } }: Call): string | undefined {
  if (input === undefined || state !== "done" || outcome?.kind !== "returned") return undefined;
  return formatResult(outcome);
}

export function formatResult({
  value,
  body,
}: Extract<EffectOutcome, { kind: "returned" }>): string {
  if (body !== undefined) return `${body.head}…`;
  const parts = value.startsWith(DEVALUE) ? parsedJson(value.slice(DEVALUE.length)) : undefined;
  return Array.isArray(parts) ? JSON.stringify(resolveParts(parts)) : value;
}

/**
 * devalue writes a list of parts that name each other by position. The rules can't use the library
 * itself, because they must compute the same in every later release.
 */
function resolveParts(parts: readonly Json[]): Json {
  let remainingParts = PARTS_MAX;
  const resolve = (position: Json): Json => {
    if (typeof position !== "number") return position;
    if (--remainingParts < 0) return "…";
    const part = parts[position] ?? null;
    if (typeof part !== "object" || part === null) return part;
    if (!Array.isArray(part)) {
      // biome-ignore lint/plugin: these fields are parsed from a text, which fixes their order.
      const fields = Object.entries(part).slice(0, remainingParts + 1);
      return Object.fromEntries(fields.map(([name, field]) => [name, resolve(field)]));
    }
    // Such as ["Date", "2026-12-01T09:30:00.000Z"].
    const hasType = typeof part[0] === "string";
    const items = part.slice(Number(hasType), remainingParts + 2).map(resolve);
    return hasType && items.length === 1 ? (items[0] as Json) : items;
  };
  return resolve(0);
}
