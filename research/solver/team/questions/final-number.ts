/**
 * Finds the final number of a worked answer: the one after "####" or "A:" if there is such a mark,
 * else the last number.
 */

const NUMBER = String.raw`-?\$?\d[\d,]*(?:\.\d+)?`;
const MARKED: RegExp = new RegExp(String.raw`(?:####|^A:)\s*(${NUMBER})`, "gm");

/** `1,250.00` → `1250`; undefined if the text has no number. */
export function finalNumber(text: string): string | undefined {
  const marked = [...text.matchAll(MARKED)].at(-1)?.[1];
  const last = marked ?? text.match(new RegExp(NUMBER, "g"))?.at(-1);
  if (last === undefined) return undefined;
  const value = Number(last.replace(/[$,]/g, ""));
  return Number.isFinite(value) ? String(value) : undefined;
}
