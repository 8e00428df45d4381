/** A task's input is a text. Clients and tests may pass an object, which becomes its JSON text. */
import { messageOf, TriadError } from "../errors.ts";

/** A request whose `input` may also be an object or a list. */
export type WithObjectInput<Request> = Omit<Request, "input"> & { readonly input: string | object };

/** Anything else stays as it is, for the check of the request. @throws TriadError TRIAD_BAD_REQUEST */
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

/** JSON would turn these into `{}` or `null`. */
function refuseLoss(name: string, value: unknown): unknown {
  const isEmptied = [Map, Set, Promise].some((kind) => value instanceof kind);
  const isNulled = typeof value === "number" && !Number.isFinite(value);
  if (isEmptied || isNulled) throw new Error(`${name || "it"} is ${String(value)}`);
  return value;
}
