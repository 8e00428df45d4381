/**
 * Tool calls for local models. Converts the tools' schemas to the grammar that constrains the
 * model, earlier rounds to its history, and its output to tool calls.
 *
 * - T1: The grammar may allow more than the schema, because it knows no lengths, patterns or
 *   ranges. So each call is also checked by the schema. What does not fit is reported to the model,
 *   as with any other model.
 * - T2: The grammar makes the model write every property. An optional one may be null there, and is
 *   then removed from the tool's input.
 */
import { type Json, type ToolCall, TriadError } from "@triad/protocol";
import type { ToolSpec } from "../../../model.ts";
import { toSdkToolSchema } from "../tool-schema.ts";
import type { LlamaFunctionCall, LlamaFunctions } from "./llama-package.ts";

/** Deeper schemas count as endless. */
const DEPTH_MAX = 16;
/** The part of JSON Schema 7 that is supported here. */
interface JsonSchema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly properties?: Readonly<Record<string, JsonSchema | boolean>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchema | boolean;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly oneOf?: readonly (JsonSchema | boolean)[];
  readonly anyOf?: readonly (JsonSchema | boolean)[];
  readonly $ref?: string;
  readonly allOf?: readonly unknown[];
}

/** Any value without parts. */
const ANY_SCALAR = { type: ["string", "number", "boolean", "null"] } as const;
const NULL = { type: "null" } as const;

/** @throws TriadError TRIAD_STEP_INVALID if a schema can't be expressed as a grammar */
export async function toLlamaFunctions(tools: readonly ToolSpec[]): Promise<LlamaFunctions> {
  const entries = tools.map(async (tool) => {
    const { name, description } = tool;
    const schema = await readJsonSchema(tool);
    const takesNothing = Object.keys(schema.properties ?? {}).length === 0;
    return [
      name,
      { description, ...(takesNothing ? {} : { params: toGrammar(schema, name, 0) }) },
    ] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

const readJsonSchema = async (tool: ToolSpec): Promise<JsonSchema> =>
  (await toSdkToolSchema(tool).jsonSchema) as JsonSchema;

function toGrammar(
  schema: JsonSchema | boolean,
  tool: string,
  depth: number,
): Readonly<Record<string, unknown>> {
  if (typeof schema === "boolean") return ANY_SCALAR;
  if (schema.$ref !== undefined || schema.allOf !== undefined || depth > DEPTH_MAX) {
    const message = `tool "${tool}": a local model does not support schemas with $ref or allOf, or deeper than ${DEPTH_MAX} levels`;
    throw new TriadError("TRIAD_STEP_INVALID", message);
  }
  const descriptionField =
    schema.description === undefined ? {} : { description: schema.description };
  const convertChild = (part: JsonSchema | boolean): Readonly<Record<string, unknown>> =>
    toGrammar(part, tool, depth + 1);
  if (schema.const !== undefined) return { const: schema.const, ...descriptionField };
  if (schema.enum !== undefined) return { enum: schema.enum, ...descriptionField };
  const choices = schema.oneOf ?? schema.anyOf;
  if (choices !== undefined) return { oneOf: choices.map(convertChild), ...descriptionField };
  if (schema.type === "object") {
    const properties = Object.entries(schema.properties ?? {}).map(([name, part]) => {
      const grammar = convertChild(part);
      return [
        name,
        schema.required?.includes(name) ? grammar : { oneOf: [grammar, NULL] },
      ] as const;
    });
    return { type: "object", properties: Object.fromEntries(properties), ...descriptionField };
  }
  if (schema.type === "array")
    return { type: "array", items: convertChild(schema.items ?? true), ...descriptionField };
  return {
    ...(schema.type === undefined ? ANY_SCALAR : { type: schema.type }),
    ...descriptionField,
  };
}

/** The model's calls, each checked by the schema of its tool (T1). */
export async function toToolCalls(
  calls: readonly LlamaFunctionCall[],
  tools: readonly ToolSpec[],
  round: number,
): Promise<readonly ToolCall[]> {
  return Promise.all(
    calls.map(async ({ functionName: name, params }, i): Promise<ToolCall> => {
      const id = `call-${round}-${i + 1}`;
      const tool = tools.find((one) => one.name === name);
      if (tool === undefined)
        return { id, name, input: (params ?? {}) as Json, problem: `there is no tool "${name}"` };
      const input = withoutNullOptionals(params ?? {}, await readJsonSchema(tool));
      const validation = await toSdkToolSchema(tool).validate?.(input);
      if (validation === undefined || validation.success) return { id, name, input: input as Json };
      return { id, name, input: input as Json, problem: validation.error.message };
    }),
  );
}

/** Removes the optional properties that the grammar has made the model write as null (rule T2). */
function withoutNullOptionals(value: unknown, schema: JsonSchema | boolean | undefined): unknown {
  if (typeof schema !== "object" || typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((one) => withoutNullOptionals(one, schema.items));
  const entries = Object.entries(value).filter(([name, part]) => {
    const property = schema.properties?.[name];
    return (
      part !== null ||
      schema.required?.includes(name) ||
      property === undefined ||
      mayBeNull(property)
    );
  });
  return Object.fromEntries(
    entries.map(([name, part]) => [name, withoutNullOptionals(part, schema.properties?.[name])]),
  );
}

function mayBeNull(schema: JsonSchema | boolean): boolean {
  if (typeof schema === "boolean") return true;
  const types = typeof schema.type === "string" ? [schema.type] : (schema.type ?? []);
  const choices = schema.oneOf ?? schema.anyOf ?? [];
  return (
    types.includes("null") ||
    schema.const === null ||
    schema.enum?.includes(null) === true ||
    choices.some(mayBeNull)
  );
}
