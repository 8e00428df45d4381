/**
 * Describes the answer that a JSON Schema allows, in the form in which a person types it:
 * `{"guests": number, "outside": boolean}`. Pure.
 */
import type { Json } from "@triad/protocol";

/** Deeper parts are shown as `…`. */
const DEPTH_MAX = 4;

/** Undefined for a single text, or if the schema does not say. */
export function answerShape(schema: Json | undefined): string | undefined {
  const shape = shapeOf(schema, 0);
  return shape === "string" || shape === UNKNOWN ? undefined : shape;
}

const UNKNOWN = "…";

function shapeOf(schema: Json | undefined, depth: number): string {
  if (typeof schema !== "object" || schema === null || Array.isArray(schema) || depth > DEPTH_MAX)
    return UNKNOWN;
  const {
    type,
    properties,
    required,
    items,
    enum: choices,
    const: only,
    anyOf,
  } = schema as Readonly<Record<string, Json | undefined>>;
  if (only !== undefined) return JSON.stringify(only);
  if (Array.isArray(choices)) return choices.map((choice) => JSON.stringify(choice)).join("|");
  if (Array.isArray(anyOf)) return anyOf.map((one) => shapeOf(one, depth + 1)).join("|");
  if (type === "array") return `[${shapeOf(items, depth + 1)}, …]`;
  if (Array.isArray(type)) return type.join("|");
  if (type !== "object") return typeof type === "string" ? type : UNKNOWN;
  const needed: readonly Json[] = Array.isArray(required) ? required : [];
  const fields = Object.entries((properties ?? {}) as Readonly<Record<string, Json>>).map(
    ([name, of]) =>
      `${JSON.stringify(name)}${needed.includes(name) ? "" : "?"}: ${shapeOf(of, depth + 1)}`,
  );
  return `{${fields.join(", ")}}`;
}
