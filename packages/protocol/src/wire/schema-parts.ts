/**
 * What all schemas are made of: texts, numbers, names, bytes, lists and tables, each with its
 * limit, and the type of what a schema accepts.
 */
import { z } from "zod";
import { FACT_NAMES_MAX } from "../limits.ts";
import { isId, isToken } from "../tasks/ids.ts";
import { type FactsDelta, isFactName, isJson, type Json } from "../text/json.ts";

type Deep<T> = [Json] extends [T]
  ? T
  : T extends string | number | boolean | null | undefined | Uint8Array
    ? T
    : { readonly [K in keyof T]: Deep<T[K]> };
/**
 * The values that a schema accepts, read-only at every depth. Use it as
 * `export interface Name extends Shape<typeof schema> {}`: an interface keeps its name in editors
 * and errors.
 */
export type Shape<T extends z.ZodType> = Deep<z.output<T>>;

export const text = (max: number) => z.string().max(max);
export const optional = <T extends z.ZodType>(type: T) => z.exactOptional(type);
export const whole = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER);
export const finite = z.number();
export const share = z.number().min(0).max(1);
export const id = z.string().refine(isId, "not an id");
export const token = z.string().refine(isToken, "not a name");
/** Converts to a plain Uint8Array, because `slice` of a Buffer shares memory instead of copying. */
const bytes = (fits: (length: number) => boolean, problem: string) =>
  z
    .custom<Uint8Array>((value) => value instanceof Uint8Array && fits(value.length), problem)
    .transform((value) => new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
export const bytesMax = (max: number) => bytes((length) => length <= max, "not bytes, or too many");
export const vectorOf = (dim: number) => bytes((length) => length === dim, "not a vector");
export const json: z.ZodType<Json> = z.custom<Json>((value) => isJson(value), "not JSON");

// The length is checked before the elements. Otherwise a million bad elements would give a million
// issues, many times the size of the frame.
export const list = <T extends z.ZodType>(item: T, max: number, min = 0) =>
  z
    .custom<unknown[]>(
      (value) => Array.isArray(value) && value.length >= min && value.length <= max,
      "not a list of an allowed length",
    )
    .pipe(z.array(item));
/** Zod's `readonly` also freezes a value that has failed its check, and throws if that is bytes. */
export const frozen = <T extends z.ZodArray | z.ZodTuple>(array: T) =>
  z.custom<z.input<z.ZodReadonly<T>>>(Array.isArray, "not a list").pipe(z.readonly(array));
export const table = <T extends z.ZodType>(key: z.ZodType<string, string>, value: T, max: number) =>
  z
    .custom<Record<string, unknown>>(
      (entries) =>
        typeof entries === "object" &&
        entries !== null &&
        !Array.isArray(entries) &&
        Object.keys(entries).length <= max,
      "not a table of an allowed size",
    )
    .pipe(z.record(key, value));

export const factsDeltaSchema: z.ZodType<FactsDelta> = z.custom<FactsDelta>(
  (value) => isFactsDelta(value),
  "not facts",
);

export function isFactsDelta(value: unknown): value is FactsDelta {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  const names = Object.keys(value);
  return names.length <= FACT_NAMES_MAX && names.every((name) => isFactName(name)) && isJson(value);
}

/** All that a message needs of a command. The leader's queue checks the rest. */
export const hasType = (value: unknown): boolean =>
  typeof (value as { readonly type?: unknown } | null | undefined)?.type === "string";
