/**
 * Keeps integers above 2^53, such as database ids, from being rounded. The schema gets their digits
 * as a string, so `z.coerce.bigint()` keeps them and `z.number()` rejects them.
 */

/** An amount such as 25e17 has fewer significant digits, and an id has more. */
export const ROUND_DIGITS_MAX = 12;

export interface LongInteger {
  readonly text: string;
  /** False if the JSON text has it in quotes. */
  readonly wasNumber: boolean;
}

export interface ReadJson {
  readonly value: unknown;
  readonly longIntegers: readonly LongInteger[];
}

/** @param value what `JSON.parse` has made of `json` */
export function readLongIntegers(json: string, value: unknown): ReadJson {
  const longIntegers: LongInteger[] = [];
  // Skips the second parse unless some value begins with 16 digits.
  if (!/(?:^|[[,:])\s*"?-?\d{16}/.test(json)) return { value, longIntegers };

  const keepDigits = (_key: string, item: unknown, context?: { source?: string }): unknown => {
    const wasNumber = typeof item === "number";
    const text = wasNumber ? context?.source : item;
    if (typeof text !== "string" || !isLongInteger(text)) return item;
    longIntegers.push({ text, wasNumber });
    return text;
  };
  return { value: JSON.parse(json, keepDigits), longIntegers };
}

/**
 * A number that happens to be exact counts too, unless it is round. The sender may have rounded it
 * already, and JavaScript prints it with other digits.
 */
function isLongInteger(text: string): boolean {
  if (!/^-?\d{16,}$/.test(text) || Number.isSafeInteger(Number(text))) return false;
  return /[1-9]/.test(text.replace(/^-?0*/, "").slice(ROUND_DIGITS_MAX));
}

/** Finds a long integer that the schema has turned into a number after all. */
export function findRoundedNumber(
  parsed: unknown,
  longIntegers: readonly LongInteger[],
): { readonly path: readonly string[]; readonly text: string } | undefined {
  if (longIntegers.length === 0) return undefined;
  const texts = new Map(longIntegers.map(({ text }) => [Number(text), text]));
  const seen = new Set<object>();

  const search = (value: unknown): ReturnType<typeof findRoundedNumber> => {
    const text = typeof value === "number" ? texts.get(value) : undefined;
    if (text !== undefined) return { path: [], text };
    if (typeof value !== "object" || value === null || seen.has(value)) return undefined;

    seen.add(value);
    const isCollection = value instanceof Map || value instanceof Set;
    for (const [key, item] of Object.entries(isCollection ? [...value] : value)) {
      const found = search(item);
      if (found !== undefined) return { ...found, path: [key, ...found.path] };
    }
    return undefined;
  };
  return search(parsed);
}
