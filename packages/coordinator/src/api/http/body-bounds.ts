/**
 * Bounds the work that one request body can cause, for all routes and protocols. A limit on bytes
 * is not enough: parsing takes memory for each value, and validation takes far more for each error
 * that it finds.
 */
import { type Json, limits, TriadError } from "@triad/protocol";
import { findStringEnd } from "@triad/protocol/internal";
import { z } from "zod";

const { REQUEST_DEPTH_MAX, REQUEST_FIELDS_MAX, REQUEST_VALUES_MAX } = limits;
/** Up to this number of values, validation collects all errors. */
const SMALL_VALUES_MAX = 2_000;
/**
 * Makes zod stop at the first error. Its own `validate` does so too, but does not report the error.
 */
const ABORT_EARLY: z.core.ParseContextInternal<z.core.$ZodIssue> = { abortEarly: true };

/** Any part of a parsed body. `z.json()` would try six schemas on each of its values. */
export const anyJson: z.ZodType<Json> = z.custom<Json>();

/**
 * Runs before parsing, and leaves malformed text to the parser.
 * @throws TriadError TRIAD_BAD_REQUEST, TRIAD_BODY_TOO_LARGE
 */
export function checkJsonBounds(text: string): void {
  /** The number of fields so far in each open object or array. */
  const fieldCounts: number[] = [];
  let values = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    const opens = character === "[" || character === "{";
    if (character === '"') at = findStringEnd(text, at) - 1;
    if (character === "]" || character === "}") fieldCounts.pop();
    if (opens && fieldCounts.push(0) > REQUEST_DEPTH_MAX) {
      const message = `is nested more than ${REQUEST_DEPTH_MAX} levels deep`;
      throw new TriadError("TRIAD_BAD_REQUEST", `The body ${message}.`, [{ path: "", message }]);
    }
    if (character === ":") fieldCounts.push((fieldCounts.pop() ?? 0) + 1);
    if (character === ":" && Number(fieldCounts.at(-1)) > REQUEST_FIELDS_MAX) {
      const message = `An object in the body has more than ${REQUEST_FIELDS_MAX} fields.`;
      throw new TriadError("TRIAD_BODY_TOO_LARGE", message, { fieldsMax: REQUEST_FIELDS_MAX });
    }
    if ((opens || character === "," || character === ":") && ++values > REQUEST_VALUES_MAX) {
      const message = `The body has more than ${REQUEST_VALUES_MAX} values and field names.`;
      throw new TriadError("TRIAD_BODY_TOO_LARGE", message, { valuesMax: REQUEST_VALUES_MAX });
    }
  }
}

/** `safeParse` for what a client has sent. In a large value, it stops at the first error. */
export function validateBounded<T>(schema: z.ZodType<T>, value: unknown): z.ZodSafeParseResult<T> {
  return schema.safeParse(value, isSmall(value) ? undefined : ABORT_EARLY);
}

function isSmall(root: unknown): boolean {
  const values = [root];
  // The loop also visits the values that it adds.
  for (const value of values) {
    if (typeof value !== "object" || value === null) continue;
    const children = Array.isArray(value) ? value : Object.values(value);
    if (values.length + children.length > SMALL_VALUES_MAX) return false;
    values.push(...children);
  }
  return true;
}
