/** The type of JSON values, and the checks that a value or a name can be stored as a fact. */
import { FACT_DEPTH_MAX, JSON_DEPTH_MAX } from "../limits.ts";

export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [name: string]: Json };

/** Facts by name. `null` removes a fact. */
export type FactsDelta = Readonly<Record<string, Json>>;

const FORBIDDEN_KEYS = new Set(["__proto__", "constructor", "prototype"]);

/**
 * Whether `value` is plain JSON: finite numbers, no undefined, no class instances, no keys that
 * could pollute a prototype. `depthMax` limits the nesting.
 */
export function isJson(value: unknown, depthMax: number = JSON_DEPTH_MAX): value is Json {
  switch (typeof value) {
    case "string":
    case "boolean":
      return true;
    case "number":
      return Number.isFinite(value);
    case "object": {
      if (value === null) return true;
      if (depthMax <= 0) return false;
      if (Array.isArray(value)) {
        // `every` would skip holes, which are undefined.
        for (const item of value) if (!isJson(item, depthMax - 1)) return false;
        return true;
      }
      if (!isPlainObject(value)) return false;
      return Object.entries(value).every(
        ([key, item]) => !FORBIDDEN_KEYS.has(key) && isJson(item, depthMax - 1),
      );
    }
    default:
      return false;
  }
}

/**
 * Whether a value may be a fact. One level less than JSON, because facts are sent as one object
 * with their names as keys.
 */
export function isFactValue(value: unknown): value is Json {
  return isJson(value, FACT_DEPTH_MAX);
}

/**
 * Whether a text may name a fact: not empty, not too long, and no key that could pollute a
 * prototype.
 */
export function isFactName(name: string, lengthMax = 128): boolean {
  return name.length > 0 && name.length <= lengthMax && !FORBIDDEN_KEYS.has(name);
}

/** Whether the object has no class. `turn.facts` counts too, which has an empty prototype. */
export function isPlainObject(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null) return true;
  return (
    Object.getPrototypeOf(prototype) === null && Reflect.ownKeys(prototype as object).length === 0
  );
}
