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
export function toPlainJson(root: unknown, rootPath: string, depthMax: number): Json {
  // The way from the root to the current value. Only an error turns it into a text.
  const enclosing: object[] = [];
  const parts: (string | number)[] = [];
  const formatPath = (): string => parts.reduce<string>(appendToPath, rootPath);

  function copyPart(part: string | number, value: unknown): Json {
    parts.push(part);
    if (typeof part === "string" && part !== "" && !isFactName(part, Number.POSITIVE_INFINITY))
      throw invalid(`${formatPath()}: no field may have the name "${part}"`);
    const copy = copyValue(value);
    parts.pop();
    return copy;
  }

  function copyValue(value: unknown): Json {
    if (value === null || typeof value === "string" || typeof value === "boolean") return value;
    if (typeof value === "number" && Number.isFinite(value)) return value;
    if (typeof value !== "object") throw refused(formatPath(), value);
    if (enclosing.includes(value)) throw invalid(`${formatPath()} contains itself`);
    if (enclosing.length >= depthMax)
      throw invalid(`${formatPath()} is nested deeper than ${depthMax} levels`);
    enclosing.push(value);
    // `Array.from` turns holes into undefined, which is rejected. Leaving them out would shift the
    // other items.
    const copy = Array.isArray(value)
      ? Array.from(value, (item: unknown, i) => copyPart(i, item))
      : copyFields(value);
    enclosing.pop();
    return copy;
  }

  function copyFields(value: object): Json {
    if (!isPlainObject(value)) throw refused(formatPath(), value);
    const copy: Record<string, Json> = {};
    for (const name of Object.keys(value)) {
      const item: unknown = Reflect.get(value, name);
      if (item !== undefined) copy[name] = copyPart(name, item);
    }
    return copy;
  }

  return copyValue(root);
}

function refused(path: string, value: unknown): TriadError {
  const what = whatIs(value);
  const advice = ADVICE[what];
  return invalid(
    `${path} is ${what}, which is not JSON${advice === undefined ? "" : `: ${advice}`}`,
  );
}

const invalid = (message: string): TriadError => new TriadError("TRIAD_BODY_INVALID", message);
