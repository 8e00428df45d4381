/**
 * Converts what a step returned to plain JSON. Errors name the place of the problem:
 * "order.lines[0].amount is a BigInt".
 */
import { isFactName, type Json, TriadError } from "@triad/protocol";
import { isPlainObject } from "@triad/protocol/internal";
import { appendToPath, whatIs } from "./value-path.ts";

/** What the author can write instead. */
const ADVICE: Readonly<Record<string, string>> = {
  "a BigInt": "write it as text or as a number",
  "a Date": "write it with toISOString()",
  "a Map": "write it with Object.fromEntries(…)",
  "a Set": "write it as a list",
};

/** Copies a value without its undefined fields. @throws TriadError TRIAD_BODY_INVALID */
export function toPlainJson(value: unknown, path: string, depthMax: number): Json {
  return copyValue(value, path, depthMax, []);
}

function copyValue(
  value: unknown,
  path: string,
  depthMax: number,
  enclosing: readonly unknown[],
): Json {
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "number" && Number.isFinite(value)) return value;
  if (typeof value !== "object") throw refused(path, value);
  if (enclosing.includes(value)) throw invalid(`${path} contains itself`);
  if (enclosing.length >= depthMax)
    throw invalid(`${path} is nested deeper than ${depthMax} levels`);
  const within = [...enclosing, value];
  // `Array.from` turns holes into undefined, which is rejected. Leaving them out would shift the
  // other items.
  if (Array.isArray(value))
    return Array.from(value, (item: unknown, i) =>
      copyValue(item, appendToPath(path, i), depthMax, within),
    );
  if (!isPlainObject(value)) throw refused(path, value);
  const copy: Record<string, Json> = {};
  for (const [name, item] of Object.entries(value)) {
    if (item === undefined) continue;
    if (!isFactName(name, Number.POSITIVE_INFINITY) && name !== "")
      throw invalid(`${appendToPath(path, name)}: no field may have the name "${name}"`);
    copy[name] = copyValue(item, appendToPath(path, name), depthMax, within);
  }
  return copy;
}

function refused(path: string, value: unknown): TriadError {
  const what = whatIs(value);
  const advice = ADVICE[what];
  return invalid(
    `${path} is ${what}, which is not JSON${advice === undefined ? "" : `: ${advice}`}`,
  );
}

const invalid = (message: string): TriadError => new TriadError("TRIAD_BODY_INVALID", message);
