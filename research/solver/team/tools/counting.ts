/** Counts the things of one kind in a list of possessions. */
import { CATEGORIES } from "./categories.ts";
import { countOf, listOf, singulars } from "./words.ts";

const EVERYTHING: ReadonlySet<string> = new Set(["object", "thing", "item"]);

/**
 * Whether the noun, or its first or last word, is in the set: "heads of broccoli" is broccoli,
 * "lettuce head" is lettuce.
 */
function isAmong(noun: string, things: ReadonlySet<string>): boolean {
  const words = noun.split(" ");
  return [words.at(-1), words[0]].some(
    (word) => word !== undefined && singulars(word).some((form) => things.has(form)),
  );
}

export function countObjects(text: string): string | undefined {
  const asked = /how many ([a-z ]+?) do i have/i.exec(text)?.[1]?.toLowerCase();
  const lists = [...text.matchAll(/\bI (?:also )?have (?!\?)(.+?)[.?]/g)].map(
    (found) => found[1] ?? "",
  );
  const items = lists.flatMap(listOf);
  if (asked === undefined || items.length === 0) return undefined;
  const wanted = singulars(asked);
  const everything = wanted.some((word) => EVERYTHING.has(word));
  const category = wanted.map((word) => CATEGORIES[word]).find((things) => things !== undefined);
  if (!everything && category === undefined) return undefined;
  let total = 0;
  for (const item of items) {
    const [, number = "", noun = ""] = /^(\S+) (?:\w+ of )?(.+)$/.exec(item.toLowerCase()) ?? [];
    const count = countOf(number);
    if (count === undefined) return undefined;
    const known = Object.values(CATEGORIES).some((things) => isAmong(noun, things));
    if (!everything && !known) return undefined;
    if (everything || (category !== undefined && isAmong(noun, category))) total += count;
  }
  return String(total);
}
