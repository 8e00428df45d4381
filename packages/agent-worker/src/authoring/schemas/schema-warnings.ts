/** Warns of an agent's schemas that a model can't see, or that no JSON value can satisfy. */
import { isSchema, isZod3, stringifySchema } from "../answer-schema.ts";
import type { AgentDefinition } from "../definition.ts";
import type { AnswerSchema } from "../turn.ts";
import { listNonJsonFields, type NonJsonField } from "./non-json-fields.ts";

export type AgentSchemas = Pick<
  AgentDefinition,
  "name" | "tools" | "input" | "output" | "handoffInputs" | "handlers"
>;

const FIELDS_NAMED_MAX = 5;

export function listSchemaWarnings(agent: AgentSchemas): readonly string[] {
  const { name, input, output, tools = {}, handoffInputs = {} } = agent;
  const schemas: readonly (readonly [place: string, schema: unknown])[] = [
    // An actor's `input` is Triad's own schema, which chooses among those of its handlers.
    ["the `input`", agent.handlers === undefined ? input : undefined],
    ["the `output`", output],
    ...Object.entries(tools)
      // The provider defines the schema of its own tool.
      .filter(([, { type }]) => type !== "provider")
      .map(
        ([tool, { inputSchema }]) =>
          [`the \`inputSchema\` of the tool "${tool}"`, inputSchema] as const,
      ),
    ...Object.entries(handoffInputs).map(
      ([to, schema]) => [`the \`inputSchema\` of the hand-off to "${to}"`, schema] as const,
    ),
  ];
  const warnings = schemas.flatMap(([place, schema]) => {
    const problem = isSchema(schema) ? findProblem(schema) : undefined;
    return problem === undefined ? [] : [`${place} of agent "${name}" ${problem}`];
  });
  if (!isZod3(input)) return warnings;
  return [
    ...warnings,
    `the \`input\` of agent "${name}" is a schema of Zod 3, so the cells of a table stay texts, and a deployment that changes the schema is not fully checked. Use Zod 4, which Zod 3.25 has as "zod/v4"`,
  ];
}

function findProblem(schema: AnswerSchema<unknown>): string | undefined {
  const { vendor, jsonSchema } = schema["~standard"];
  // The JSON Schema of the AI SDK's `Output` may not have arrived yet, but always exists.
  if (vendor === "ai") return undefined;
  if (!isZod3(schema) && stringifySchema(schema) === undefined) {
    const remedy =
      vendor === "zod" || jsonSchema !== undefined
        ? "Use only types and rules that its library can convert"
        : "Use a schema that implements Standard JSON Schema, for example with Valibot's `toStandardJsonSchema`";
    return `has no JSON Schema, so models and forms don't get its fields. ${remedy}`;
  }

  const fields = vendor === "zod" ? listNonJsonFields(schema) : [];
  if (fields.length === 0) return undefined;
  const names = [...new Set(fields.map(formatField))].slice(0, FIELDS_NAMED_MAX).join(", ");
  return `has a field that no JSON value can satisfy: ${names}. Accept a JSON value and convert it, for example with \`z.coerce.date()\` or \`transform\``;
}

const formatField = ({ path, type }: NonJsonField): string =>
  `${path.length === 0 ? "the value itself" : `"${path.join(".")}"`} is \`z.${type}()\``;
