/**
 * Names a part of a value and its type for error messages: `order.lines[0].amount` is `a BigInt`.
 */

const PLAIN_NAME = /^[\p{L}_$][\p{L}\p{N}_$]*$/u;
const SHOWN_LENGTH_MAX = 80;

export function appendToPath(parent: string, part: string | number): string {
  if (typeof part === "number") return `${parent}[${part}]`;
  const name = part.slice(0, SHOWN_LENGTH_MAX);
  return PLAIN_NAME.test(name) ? `${parent}.${name}` : `${parent}[${JSON.stringify(name)}]`;
}

export function whatIs(value: unknown): string {
  if (value === undefined) return "undefined";
  if (value === null) return "null";
  if (typeof value === "bigint") return "a BigInt";
  if (typeof value === "number") return Number.isFinite(value) ? "a number" : `${value}`;
  if (typeof value !== "object") return `a ${typeof value}`;
  const name: unknown = value.constructor?.name;
  if (typeof name !== "string" || name === "" || name === "Object")
    return Array.isArray(value) ? "a list" : "an object";
  return `${/^[AEIOU]/.test(name) ? "an" : "a"} ${name}`;
}
