/**
 * Converts an author's schema to JSON Schema, for the model or person that answers, and validates
 * values with it.
 */
import type { JSONSchema7 } from "@ai-sdk/provider";
import type { ZodType } from "zod";
import { zod3AsJson, zodAsJson, zodAsReleasedJson } from "./schemas/zod-json.ts";
import type { AnswerSchema } from "./turn.ts";

const PROBLEMS_MAX = 5;

export function isSchema(schema: unknown): schema is AnswerSchema<unknown> {
  const standard = (schema as Partial<AnswerSchema<unknown>> | null | undefined)?.["~standard"];
  return typeof standard?.validate === "function";
}

/** Whether it is a schema of zod 4. Those of zod 3 have the same vendor. */
export const isZod = (schema: unknown): schema is ZodType =>
  isSchema(schema) && schema["~standard"].vendor === "zod" && "_zod" in schema;

export const isZod3 = (schema: unknown): boolean =>
  isSchema(schema) && schema["~standard"].vendor === "zod" && !isZod(schema);

/**
 * Undefined if the schema can't be expressed as JSON Schema. That includes Zod 3, whose tools and
 * outputs the AI SDK converts.
 */
export const stringifySchema = (schema: AnswerSchema<unknown>): string | undefined =>
  stringifyWith(schema, zodAsJson);

/** Like `stringifySchema`, but also converts a schema of Zod 3. */
export const stringifyAnySchema = (schema: AnswerSchema<unknown>): string | undefined =>
  isZod3(schema) ? JSON.stringify(zod3AsJson(schema)) : stringifySchema(schema);

/** For a schema that Triad derives from an author's: the one that release 1.0.0 derived. */
export const releasedSchemas: WeakMap<object, AnswerSchema<unknown>> = new WeakMap();

/**
 * The text that release 1.0.0 made of a schema, which may lack descriptions. Stored digests depend
 * on it, so it identifies inputs and calls. Models and people get `stringifySchema`.
 */
export const stringifyReleasedSchema = (schema: AnswerSchema<unknown>): string | undefined =>
  stringifyWith(releasedSchemas.get(schema) ?? schema, zodAsReleasedJson);

function stringifyWith(
  schema: AnswerSchema<unknown>,
  convertZod: typeof zodAsJson,
): string | undefined {
  const standard = schema["~standard"];
  const target = "draft-2020-12";
  try {
    const jsonSchema = isZod(schema)
      ? convertZod(schema, target)
      : standard.jsonSchema?.input({ target });
    return jsonSchema === undefined ? undefined : JSON.stringify(jsonSchema);
  } catch {
    return undefined;
  }
}

/**
 * The schema as providers want it: fields that it does not name are not allowed. Undefined if the
 * schema can't be expressed as JSON Schema. The draft is not named, because some providers reject a
 * newer one than they know.
 */
export function toClosedSchema(schema: AnswerSchema<unknown>): JSONSchema7 | undefined {
  const text = stringifySchema(schema);
  if (text === undefined) return undefined;
  const { $schema: _, ...closed } = JSON.parse(text, (_name, value) => {
    if (value?.type !== "object") return value;
    // No provider reads `propertyNames`, and the SDK warns of it in every call.
    const { propertyNames: _names, ...object } = value;
    return object.properties === undefined ? object : { additionalProperties: false, ...object };
  }) as JSONSchema7;
  return closed;
}

/** The result of a validation: the parsed value, or an error message. */
export type Checked =
  | { readonly value: unknown }
  /** `fields` are the outermost fields that have a problem. */
  | { readonly problem: string; readonly fields?: readonly string[] };

export async function checkBySchema(
  value: unknown,
  schema: AnswerSchema<unknown>,
): Promise<Checked> {
  const result = await schema["~standard"].validate(value);
  return result.issues === undefined ? { value: result.value } : describeIssues(result.issues);
}

type Issues = Awaited<ReturnType<AnswerSchema<unknown>["~standard"]["validate"]>>["issues"];

export function describeIssues(all: NonNullable<Issues>): Extract<Checked, { problem: string }> {
  const issues = all.slice(0, PROBLEMS_MAX).map(({ path = [], message }) => ({
    path: path.map((part) => String(typeof part === "object" ? part.key : part)),
    message,
  }));
  const problems = issues.map(({ path, message }) =>
    path.length === 0 ? message : `${path.join(".")}: ${message}`,
  );
  return { problem: problems.join("; "), fields: issues.flatMap(({ path }) => path.slice(0, 1)) };
}
