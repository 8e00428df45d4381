/**
 * Converts between an actor's stored state and the value that its handlers change. A state is saved
 * only if the next message will get the same value from it.
 */
import { isDeepStrictEqual } from "node:util";
import { type Json, limits, parseState, TriadError } from "@triad/protocol";
import { toPlainJson } from "../results/plain-json.ts";
import type { AnswerSchema } from "../turn.ts";

export const toJson = (state: unknown): Json => toPlainJson(state, "state", limits.FACT_DEPTH_MAX);

/**
 * Returns the state to store after a handler has changed it.
 * @param before the state that the handler has got
 * @throws TriadError TRIAD_STATE_INVALID
 */
export async function prepareState(
  name: string,
  schema: AnswerSchema<unknown>,
  { stored, before, after }: Readonly<Record<"stored" | "before" | "after", Json>>,
): Promise<Json> {
  const parse = async (state: Json): Promise<Json> => toJson(await parseState(name, schema, state));
  const state = await parse(after);
  if (!isDeepStrictEqual(state, after) && !isDeepStrictEqual(await parse(state), state)) {
    const message = `the \`state\` schema of actor "${name}" changes a state each time that it parses it; let it change only states of an older form`;
    throw new TriadError("TRIAD_STATE_INVALID", message, { isNonRetryable: true });
  }

  // Fields that the schema does not know may be those of a newer version that was rolled back. They
  // stay, unless the schema has migrated them and would do so again.
  const unknownFields = Object.entries(stored ?? {}).filter(
    ([field]) => !Object.hasOwn(Object(before), field) && !Object.hasOwn(Object(state), field),
  );
  if (unknownFields.length === 0) return state;
  const withUnknown = { ...Object.fromEntries(unknownFields), ...Object(state) };
  const parsed = await schema["~standard"].validate(structuredClone(withUnknown));
  return parsed.issues === undefined && isDeepStrictEqual(toJson(parsed.value), state)
    ? withUnknown
    : state;
}
