/**
 * Detects a common mistake: a hand-off that passes the receiver's input as `output`. The receiver
 * would not read it there, and would silently use the task's input or a default instead.
 */
import { isDeepStrictEqual } from "node:util";
import { type Dispatch, parsedJson } from "@triad/protocol";
import { describeInputSchema } from "../authoring/input/input-schema.ts";
import { readGivenInput } from "../authoring/input/parse-input.ts";
import { getOwn, isPlainObject } from "../authoring/input/value-diff.ts";
import type { AnswerSchema } from "../authoring/turn.ts";
import type { ConversationMemory } from "./conversation-memory.ts";

export const HANDOFF_ADVICE = "To pass an input, use `turn.handoff({ to, input })`";

/** Whether the step follows a hand-off that has passed no input. */
export const needsHandoffInput = ({ step, inputFromStep, joins, undoes }: Dispatch): boolean =>
  step > 1 && inputFromStep !== step - 1 && joins === undefined && undoes !== true;

/**
 * The first field of the schema to which the hand-off's output gives another value.
 * @param readParsed returns the input that the step would get
 */
export async function findIgnoredField(
  { events, task, step, input }: Dispatch,
  memory: Pick<ConversationMemory, "textOf">,
  schema: AnswerSchema<unknown>,
  readParsed: () => unknown,
): Promise<string | undefined> {
  const handoff = events.findLast(
    (one) => one.type === "step" && one.task === task && one.step === step - 1,
  );
  if (handoff?.text.startsWith("{") !== true) return undefined;
  const output = parsedJson(await memory.textOf(handoff));
  if (!isPlainObject(output)) return undefined;

  const [raw, parsed] = [readGivenInput(input, schema), readParsed()];
  const { fields } = describeInputSchema(schema);
  const isField = (name: string): boolean =>
    fields.size > 0 ? fields.has(name) : getOwn(parsed, name) !== undefined;
  // The sender may have passed on the raw value, or the one that its own schema has made of it.
  const isSame = (name: string): boolean =>
    [raw, parsed].some((value) => isDeepStrictEqual(output[name], toJson(getOwn(value, name))));
  return Object.keys(output).find((name) => isField(name) && !isSame(name));
}

/** The value as an output would have it. A field without a value equals `null`. */
function toJson(value: unknown): unknown {
  try {
    return JSON.parse(JSON.stringify(value ?? null));
  } catch {
    // A bigint or a circular value equals no output.
    return undefined;
  }
}
