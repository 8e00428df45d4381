/** A task's input is a text. Clients and tests may pass an object, which becomes its JSON text. */
import { messageOf, TriadError } from "../errors.ts";

/** An input whose names all begin with this is a row of a table, and its values are the cells. */
export const INPUT_COLUMN_PREFIX = "input.";

/** Makes {@link TaskInput} a text or an object. You never need to name it. */
// biome-ignore lint/suspicious/noExplicitAny: only `any` selects both branches of a condition
export type TextOrObject = any;

/**
 * The input of a task: `string | object` for a caller. A mock of the method sees a `string`, so
 * that mocks compile which were written before objects were allowed.
 */
export type TaskInput<Kind extends "text" = TextOrObject> = Kind extends "text"
  ? string
  : string | object;

/** A request whose `input` may also be an object or a list. */
export type WithObjectInput<Request, Kind extends "text" = TextOrObject> = Omit<
  Request,
  "input"
> & { readonly input: TaskInput<Kind> };

/**
 * Converts an object to JSON text. Any other value is returned as it is, so that the validation of
 * the request can report it.
 * @throws TriadError TRIAD_BAD_REQUEST
 */
export function toInputText(input: string | object): string {
  if (typeof input !== "object" || input === null) return input;
  try {
    return JSON.stringify(input, refuseLoss);
  } catch (error) {
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      `input: it can't be written as JSON: ${messageOf(error)}`,
    );
  }
}

/** Throws for the values that JSON would silently turn into `{}` or `null`. */
function refuseLoss(name: string, value: unknown): unknown {
  const isEmptied = [Map, Set, Promise].some((kind) => value instanceof kind);
  const isNulled = typeof value === "number" && !Number.isFinite(value);
  if (isEmptied || isNulled) throw new Error(`${name || "it"} is ${String(value)}`);
  return value;
}
