import { readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, it } from "vitest";
import { WordIndex } from "../src/meaning/word-index.ts";

it("finds the line of each word, and no other word", () => {
  const word = fc.string({ unit: fc.constantFrom("a", "b", "#", "é", "字", "𠀀"), maxLength: 4 });
  fc.assert(
    fc.property(fc.uniqueArray(word, { minLength: 1 }), fc.array(word), (words, others) => {
      const index = new WordIndex(words.join("\n"), words.length);
      for (const one of [...words, ...others])
        expect(index.get(one) ?? -1).toBe(words.indexOf(one));
    }),
  );
});

it("finds the row of each word of the built-in table", () => {
  const file = readFileSync(new URL("../data/words.bin", import.meta.url));
  const text = file.toString("utf8", 16, 16 + file.readUInt32LE(12));
  const index = new WordIndex(text, file.readUInt32LE(8));
  expect(text.split("\n").filter((word, row) => index.get(word) !== row)).toEqual([]);
});
