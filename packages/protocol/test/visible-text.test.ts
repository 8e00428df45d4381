import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { visibleText } from "../src/words.ts";
import { anyCharacter } from "./any-character.ts";

describe("a text for a terminal", () => {
  it("has control characters as escapes, and everything else unchanged", () => {
    expect(visibleText("\u001b]0;title\u0007 \u009b2J \u007f\u0000\rover\u202ebidi\u2066")).toBe(
      "\\x1b]0;title\\x07 \\x9b2J \\x7f\\x00\\rover\\u202ebidi\\u2066",
    );
    const plain = "two\nlines\tand 👩‍👩‍👧 می‌خواهم";
    expect([visibleText(plain), visibleText("a\r\nb")]).toEqual([plain, "a\nb"]);
  });

  it("has no control characters except line breaks and tabs", () => {
    fc.assert(
      fc.property(fc.string({ unit: anyCharacter }), (text) => {
        expect(visibleText(text).replaceAll(/[\n\t]/g, "")).not.toMatch(/\p{Cc}/u);
      }),
    );
  });
});
