import type { Json } from "@triad/protocol";
import { expect, test } from "vitest";
import { mergeFact } from "../../src/stored/merge-fact.ts";

test.each<[Json, Json, Json, Json | undefined]>([
  [["a"], [], ["a", "b"], ["b"]],
  [["a"], ["a", "b"], [], ["b"]],
  [{ items: ["a"] }, { items: ["a", "b"] }, { items: ["a", "c"] }, { items: ["a", "b", "c"] }],
  [{ a: 1 }, {}, { a: 1, b: null }, { b: null }],
  [null, "paid", "paid", "paid"],
  [null, ["a"], ["a"], undefined],
  [["a"], ["b"], ["c"], undefined],
  [["a"], null, ["a", "b"], undefined],
  [{ order: 1, euros: 5 }, { order: 1, euros: 9 }, { order: 2, euros: 5 }, undefined],
])("%j, changed to %j and to %j, gives %j", (base, earlier, later, merged) => {
  expect(mergeFact({ base, earlier, later })).toEqual(merged);
});
