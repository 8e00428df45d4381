/**
 * Checks whether a JSON Schema fits the strict mode of OpenAI and of similar endpoints. In that
 * mode they reject any other schema, so such a schema is sent only as a hint. The rules are those
 * of OpenAI's guide "Structured Outputs": a subset of JSON Schema, with all fields required and no
 * additional ones.
 */
import type { JSONSchema7, JSONSchema7Definition } from "@ai-sdk/provider";

const KEYWORDS: ReadonlySet<string> = new Set([
  ...[
    "$schema",
    "$defs",
    "definitions",
    "$ref",
    "title",
    "description",
    "type",
    "enum",
    "const",
    "anyOf",
  ],
  ...["properties", "required", "additionalProperties", "items", "minItems", "maxItems"],
  ...[
    "pattern",
    "format",
    "multipleOf",
    "minimum",
    "maximum",
    "exclusiveMinimum",
    "exclusiveMaximum",
  ],
]);
const FORMATS: ReadonlySet<string> = new Set([
  "date-time",
  "time",
  "date",
  "duration",
  "email",
  "hostname",
  "ipv4",
  "ipv6",
  "uuid",
]);
const DEPTH_MAX = 10;

export function fitsStrictMode(schema: JSONSchema7): boolean {
  return schema.type === "object" && schema.anyOf === undefined && fits(schema, 0);
}

function fits(schema: JSONSchema7Definition, depth: number): boolean {
  if (typeof schema === "boolean" || depth > DEPTH_MAX) return false;
  const {
    type,
    format,
    items,
    properties = {},
    required = [],
    additionalProperties,
    anyOf = [],
    $defs = {},
    definitions = {},
  } = schema;
  if (Object.keys(schema).some((keyword) => !KEYWORDS.has(keyword))) return false;
  if (format !== undefined && !FORMATS.has(format)) return false;
  if (
    type === undefined &&
    schema.$ref === undefined &&
    schema.enum === undefined &&
    schema.const === undefined &&
    anyOf.length === 0
  )
    return false;
  const isObject = [type].flat().includes("object");
  if (
    isObject &&
    (additionalProperties !== false ||
      Object.keys(properties).some((name) => !required.includes(name)))
  )
    return false;
  if (Array.isArray(items) || ([type].flat().includes("array") && items === undefined))
    return false;
  const childSchemas = [...Object.values(properties), ...(items === undefined ? [] : [items])];
  const sameLevelSchemas = [...anyOf, ...Object.values({ ...definitions, ...$defs })];
  return (
    childSchemas.every((part) => fits(part, depth + 1)) &&
    sameLevelSchemas.every((part) => fits(part, depth))
  );
}
