/**
 * Converts between an actor's stored state, which is JSON text, and the value that its handlers
 * change. A state is saved only if the next message will get the same value from it.
 */
import { isDeepStrictEqual } from "node:util";
import { type Json, limits, parseState, STATE_FACT, TriadError, utf8Length } from "@triad/protocol";
import { toPlainJson } from "../results/plain-json.ts";
import type { AnswerSchema } from "../turn.ts";

/** A text of this size is stored behind a tag and three bytes of length. */
const STATE_BYTES_MAX = limits.FACTS_BYTES_MAX - STATE_FACT.length - 4;

export const toJson = (state: unknown): Json => toPlainJson(state, "state", limits.FACT_DEPTH_MAX);

export interface OpenState {
  /** The stored text. */
  readonly text: string;
  /** What the handler gets, and changes. */
  readonly state: Json;
  /** Top-level fields that the schema ignores. A newer version that was rolled back may need them. */
  readonly ignored: Readonly<Record<string, Json>>;
}

/** @throws TriadError TRIAD_STATE_INVALID */
export async function openState(
  name: string,
  schema: AnswerSchema<unknown>,
  text: string,
): Promise<OpenState> {
  const given: Json = JSON.parse(text);
  const fields = Object.keys(Object(given));
  const state = toJson(await parseState(name, schema, given));
  if (fields.every((field) => Object.hasOwn(Object(state), field)))
    return { text, state, ignored: {} };

  // The schema may have changed the first copy.
  const stored: Json = JSON.parse(text);
  const paths = await listIgnoredFields(schema, stored, state, 1);
  const ignored = Object.fromEntries(paths.map(([field = ""]) => [field, Object(stored)[field]]));
  return { text, state, ignored };
}

/**
 * Returns the text to store after a handler has run.
 * @throws TriadError TRIAD_STATE_INVALID
 */
export async function prepareState(
  name: string,
  schema: AnswerSchema<unknown>,
  opened: OpenState,
): Promise<string> {
  const changed = toJson(opened.state);
  const changedText = JSON.stringify(changed);
  if (changedText === opened.text) return changedText;

  // Defaults are stored too, so that a later version of the schema does not change them.
  const parse = async (state: Json): Promise<Json> => toJson(await parseState(name, schema, state));
  const state = await parse(changed);
  const text = JSON.stringify(state);
  if (text !== changedText && !isDeepStrictEqual(await parse(toJson(state)), state)) {
    const message = `the \`state\` schema of actor "${name}" changes a state each time that it parses it; let it change only states of an older form`;
    throw new TriadError("TRIAD_STATE_INVALID", message, { isNonRetryable: true });
  }

  const bytes = utf8Length(text);
  if (bytes > STATE_BYTES_MAX) {
    const message = `the state of actor "${name}" has ${bytes} bytes, and the limit is ${STATE_BYTES_MAX}; split it among several actors, or keep large data in your own store`;
    throw new TriadError("TRIAD_STATE_INVALID", message, { isNonRetryable: true });
  }

  if (Object.keys(opened.ignored).length === 0) return text;
  const withIgnored = { ...opened.ignored, ...Object(state) };
  return (await parsesAs(schema, withIgnored, state)) ? JSON.stringify(withIgnored) : text;
}

async function parsesAs(
  schema: AnswerSchema<unknown>,
  stored: Json,
  state: Json,
): Promise<boolean> {
  const parsed = await schema["~standard"].validate(structuredClone(stored));
  return parsed.issues === undefined && isDeepStrictEqual(toJson(parsed.value), state);
}

/**
 * Returns the paths of the stored fields that the schema neither keeps nor converts.
 * @param state what the schema makes of `stored`
 */
export async function listIgnoredFields(
  schema: AnswerSchema<unknown>,
  stored: Json,
  state: Json,
  depthMax: number = limits.FACT_DEPTH_MAX,
): Promise<readonly (readonly string[])[]> {
  const ignored: (readonly string[])[] = [];
  for (const path of listMissingFields(stored, state, depthMax)) {
    const without = structuredClone(stored);
    const parent = path.slice(0, -1).reduce((value, field) => value[field], Object(without));
    delete parent[path.at(-1) ?? ""];
    if (await parsesAs(schema, without, state)) ignored.push(path);
  }
  return ignored;
}

/** The first item of a list stands for all, so that a long list is not parsed for each item. */
function listMissingFields(stored: unknown, state: unknown, depth: number): readonly string[][] {
  if (depth === 0 || Object(stored) !== stored || Object(state) !== state) return [];
  const fields = Object.entries(Array.isArray(stored) ? stored.slice(0, 1) : Object(stored));
  return fields.flatMap(([field, value]) =>
    Object.hasOwn(Object(state), field)
      ? listMissingFields(value, Object(state)[field], depth - 1).map((path) => [field, ...path])
      : [[field]],
  );
}
