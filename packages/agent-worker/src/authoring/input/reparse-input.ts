/**
 * Parses an input with a changed schema. A transform may derive a new field from a random default,
 * such as a reference from an id, so the schema first gets the defaults that the task has recorded.
 */
import type { Checked } from "../answer-schema.ts";
import type { AnswerSchema } from "../turn.ts";
import { parseInput, readGivenInput, validateOnce } from "./parse-input.ts";
import { getOwn, isPlainObject } from "./value-diff.ts";

interface AddedDefault {
  readonly path: readonly string[];
  readonly value: unknown;
}

export async function reparseInput(
  text: string,
  schema: AnswerSchema<unknown>,
  recorded: unknown,
): Promise<Checked> {
  const parsed = await parseInput(text, schema);
  if ("problem" in parsed) return parsed;

  const input = readGivenInput(text, schema);
  const added = [...addChangedDefaults(input, recorded, parsed.value, [])];
  if (added.length === 0) return parsed;

  // A recorded value is an output of the schema. It is also a valid input only if it comes out unchanged.
  const parsedWithDefaults = await validateOnce(input, schema);
  const isUnchanged = ({ path, value }: AddedDefault): boolean =>
    "value" in parsedWithDefaults && path.reduce(getOwn, parsedWithDefaults.value) === value;
  return added.every(isUnchanged) ? parsedWithDefaults : parsed;
}

/** Adds the recorded texts and numbers that the caller left out, and that the new parse has changed. */
function* addChangedDefaults(
  input: unknown,
  recorded: unknown,
  parsed: unknown,
  path: readonly string[],
): Generator<AddedDefault> {
  if (!isPlainObject(input) && !Array.isArray(input)) return;
  if (!isPlainObject(recorded) && !Array.isArray(recorded)) return;

  for (const [key, value] of Object.entries(recorded)) {
    const newValue = getOwn(parsed, key);
    if (Object.hasOwn(input, key)) {
      yield* addChangedDefaults(getOwn(input, key), value, newValue, [...path, key]);
    } else if (isTextOrNumber(value) && isTextOrNumber(newValue) && newValue !== value) {
      Object.assign(input, { [key]: value });
      yield { path: [...path, key], value };
    }
  }
}

const isTextOrNumber = (value: unknown): boolean =>
  typeof value === "string" || typeof value === "number";
