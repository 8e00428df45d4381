/** Reads and compares the values of facts. */
import type { Json } from "../text/json.ts";

type Fields = Readonly<Record<string, Json>>;

const isFields = (value: Json): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const isList = (value: Json): value is Json[] => Array.isArray(value);

/** A fact or a field that does not exist is null. */
export const getField = (fields: Fields, name: string): Json =>
  Object.hasOwn(fields, name) ? (fields[name] ?? null) : null;

/** The workspace merges its own facts. */
export const isWorkspaceFact = (name: string): boolean => name.startsWith("triad:workspace:");

export function isSameJson(a: Json, b: Json): boolean {
  if (isList(a) && isList(b))
    return a.length === b.length && a.every((item, i) => isSameJson(item, b[i] as Json));
  if (!isFields(a) || !isFields(b)) return a === b;
  const names = Object.keys(a);
  const isSameField = (name: string): boolean =>
    Object.hasOwn(b, name) && isSameJson(getField(a, name), getField(b, name));
  return names.length === Object.keys(b).length && names.every(isSameField);
}
