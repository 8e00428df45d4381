/** Costs as people read them. */
import { expect, it } from "vitest";
import { costWords } from "../src/display/figures.ts";

it.each([
  [100, 0.00000012, "$0.00000012"],
  [100, 0.004, "$0.0040"],
  [100, 12.3, "$12.30"],
  [100, 0, "unknown cost"],
  [0, 0, "$0"],
])("%i tokens for %d dollars read as %s", (tokensIn, costUsd, words) => {
  expect(costWords({ tokensIn, tokensOut: 0, costUsd })).toBe(words);
});
