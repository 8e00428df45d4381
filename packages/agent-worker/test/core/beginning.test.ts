/**
 * Stored calls are identified by cut texts. So a cut must stay where a search that counts each
 * beginning anew puts it.
 */
import { expect, test } from "vitest";
import { beginningWithin, countTokens, wholeCharacters } from "../../src/core/index.ts";

const PIECES = [
  "a",
  "word",
  "LOUD",
  "unbelievably",
  "7",
  "2024",
  " ",
  " ",
  "  ",
  "\n",
  "\t",
  ".",
  '"',
  "_",
  "é",
  "語",
  "я",
  "😀",
  "\ud83d",
  "\u00a0",
];
const note = (missing: number): string => `${missing % 2 === 0 ? "\n" : ""}more ${missing}`;

function plainly(text: string, tokensMax: number): string {
  const withNote = (length: number): string =>
    wholeCharacters(text.slice(0, length)) + note(text.length - length);
  let [low, high] = [0, Math.min(text.length, tokensMax * 12)];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (countTokens(withNote(middle)) <= tokensMax) low = middle;
    else high = middle - 1;
  }
  return withNote(low);
}

test("random texts are cut at the same place", () => {
  let seed = 1;
  const below = (end: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % end;
  };
  for (let i = 0; i < 2_000; i++) {
    const text = Array.from({ length: below(120) }, () => PIECES[below(PIECES.length)]).join("");
    const tokensMax = below(60);
    expect(beginningWithin(text, tokensMax, note), JSON.stringify([text, tokensMax])).toBe(
      plainly(text, tokensMax),
    );
  }
});
