/**
 * Compares the token estimate with counts of a real vocabulary, and with what any vocabulary does
 * with running text.
 */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { countTokens } from "../../src/index.ts";

describe("countTokens", () => {
  // Counts of a byte-pair vocabulary with 100,000 entries, from its documentation.
  test.each([
    ["", 0],
    ["Hello world", 2],
    ["Hello, world!", 4],
    ["The quick brown fox jumps over the lazy dog.", 10],
    ["1234567890", 4],
    ["antidisestablishmentarianism", 6],
  ])("counts the tokens of %j like a real vocabulary", (text, tokens) => {
    expect(countTokens(text)).toBe(tokens);
  });

  test("counts about four characters per token in English dialogue", () => {
    const text =
      "I am looking for a guesthouse in the north of town with free wifi. There are nine guesthouses in the north, five of them cheap and four " +
      "moderately priced. Acorn Guest House is one that offers both. Shall I book it for you? Yes please, for four people and three nights from Tuesday.";
    const charactersPerToken = text.length / countTokens(text);
    expect(charactersPerToken).toBeGreaterThan(3.5);
    expect(charactersPerToken).toBeLessThan(5.5);
  });

  test("counts more tokens per character for other scripts than for Latin", () => {
    expect(countTokens("部屋を予約する")).toBe(7);
    expect(countTokens("забронировать")).toBeGreaterThanOrEqual(4);
    expect(countTokens("🙂🙂")).toBeGreaterThanOrEqual(2);
  });

  test("never counts more tokens than characters, and at most one more for a joined text than for its parts", () => {
    fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), fc.string({ unit: "grapheme" }), (a, b) => {
        expect(countTokens(a)).toBeLessThanOrEqual(a.length);
        expect(countTokens(`${a} ${b}`)).toBeLessThanOrEqual(countTokens(a) + countTokens(b) + 1);
      }),
    );
  });
});

/**
 * The estimate as it was released. Where a prompt is cut depends on it, so a waiting step would not
 * find its calls with another one.
 */
function released(text: string): number {
  const pieces = text.match(
    /[A-Za-z]+|[0-9]+|\p{Script=Han}|\p{Script=Hiragana}|\p{Script=Katakana}|\p{L}+|\n+|[^\S\n]{2,}|[^\s\p{L}0-9]/gu,
  );
  const tokensOf = (piece: string): number => {
    if (/^(?:[0-9]+|[A-Z]{4,})$/.test(piece)) return Math.ceil(piece.length / 3);
    if (/^[A-Za-z]/.test(piece)) return piece.length <= 10 ? 1 : Math.ceil(piece.length / 5);
    return piece.charCodeAt(0) > 127 ? Math.ceil(piece.length / 2) : 1;
  };
  return (pieces ?? []).reduce((sum, piece) => sum + tokensOf(piece), 0);
}

test("counts as the releases did", () => {
  const parts = [
    "a",
    "Z",
    "ABC",
    "longword",
    "7",
    " ",
    "\t",
    "\r",
    "\n",
    "\u00a0",
    "\ufeff",
    "é",
    "ж",
    "漢",
    "か",
    "😀",
    "\ud83d",
    ".",
    "\0",
    "\u0085",
  ];
  const text = fc.string({
    unit: fc.oneof(fc.constantFrom(...parts), fc.string({ unit: "binary", maxLength: 1 })),
    maxLength: 40,
    size: "max",
  });
  fc.assert(
    fc.property(text, (given) => countTokens(given) === released(given)),
    { seed: 43, numRuns: 5_000 },
  );
});
