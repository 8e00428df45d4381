/**
 * Completes the input that a model passes in a hand-off with the fields that the task was submitted
 * with. Otherwise a field that the model leaves out would get its default.
 */
import type { AnswerSchema } from "../turn.ts";
import { describeInputSchema, type JsonSchema, listBranches } from "./input-schema.ts";
import { readGivenInput } from "./parse-input.ts";
import { getOwn, isPlainObject } from "./value-diff.ts";

/** Objects are merged field by field. Any other passed value, such as a list, is used whole. */
export function addSubmittedFields(
  passed: unknown,
  submitted: string,
  receiver: AnswerSchema<unknown>,
): unknown {
  const { jsonSchema } = describeInputSchema(receiver);
  return merge(passed, readGivenInput(submitted, receiver), jsonSchema, jsonSchema);
}

function merge(passed: unknown, submitted: unknown, schema: unknown, root: unknown): unknown {
  if (!isPlainObject(passed) || !isPlainObject(submitted)) return passed;
  const branches = listBranches(schema, root).filter((branch) => hasSameConstants(passed, branch));
  const listSchemas = (name: string): unknown[] =>
    branches.flatMap(({ properties }) => getOwn(properties, name) ?? []);
  // A strict schema would reject the fields that were submitted for other agents.
  const isStrict = branches.some(({ additionalProperties }) => additionalProperties === false);
  return Object.fromEntries([
    ...Object.entries(submitted).filter(([name]) => !isStrict || listSchemas(name).length > 0),
    ...Object.entries(passed).map(([name, value]) => [
      name,
      merge(value, getOwn(submitted, name), { anyOf: listSchemas(name) }, root),
    ]),
  ]);
}

/** False for the members of a discriminated union that the model has not chosen. */
const hasSameConstants = (passed: object, { properties }: JsonSchema): boolean =>
  Object.entries(passed).every(
    ([name, value]) => (getOwn(getOwn(properties, name), "const") ?? value) === value,
  );

/** Changes a tool's schema, so that the model neither retypes such a field nor copies its default. */
export function makeSubmittedFieldsOptional(
  shown: JsonSchema,
  submitted: string,
  receiver: AnswerSchema<unknown>,
): JsonSchema {
  return makeOptional(shown, readGivenInput(submitted, receiver));
}

function makeOptional(schema: JsonSchema, submitted: unknown): JsonSchema {
  const { properties, required } = schema;
  if (!isPlainObject(submitted) || !isPlainObject(properties)) return schema;
  const fields = Object.entries(properties).map(([name, field]) => {
    if (!Object.hasOwn(submitted, name)) return [name, field];
    const { default: _, ...withoutDefault } = Object(field);
    return [name, makeOptional(withoutDefault, submitted[name])];
  });
  return {
    ...schema,
    properties: Object.fromEntries(fields),
    ...(Array.isArray(required) && {
      required: required.filter((name) => !Object.hasOwn(submitted, name)),
    }),
  };
}
