/**
 * Repairs invalid Unicode in a request. A text that was cut in the middle of an emoji has a lone
 * surrogate, and strict providers reject it.
 */
import type { LanguageModelMiddleware } from "ai";

export const wellFormedTexts: LanguageModelMiddleware = {
  specificationVersion: "v4",
  async transformParams({ params }) {
    const { prompt, tools } = params;
    if (isWellFormed([prompt, tools])) return params;
    return { ...params, ...toWellFormed({ prompt, ...(tools && { tools }) }) };
  },
};

/** Replaces each lone surrogate. A value that has none stays the same object. */
export function toWellFormed<T>(value: T): T {
  if (isWellFormed(value)) return value;
  if (typeof value === "string") return value.toWellFormed() as T;
  if (Array.isArray(value)) return value.map(toWellFormed) as T;
  return Object.fromEntries(Object.entries(value as object).map(toWellFormed)) as T;
}

function isWellFormed(value: unknown): boolean {
  if (typeof value === "string") return value.isWellFormed();
  if (typeof value !== "object" || value === null) return true;
  if (Array.isArray(value)) return value.every(isWellFormed);

  // Bytes and URLs have no texts.
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return true;
  for (const name in value) {
    if (!name.isWellFormed() || !isWellFormed(value[name as keyof object])) return false;
  }
  return true;
}
