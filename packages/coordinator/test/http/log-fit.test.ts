/**
 * Whatever HTTP accepts must be readable in the log. An unreadable entry would stop every
 * coordinator, again at each start.
 */
import { canonicalFacts, checkCommand, type Json, limits } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { submitRefusal } from "../../src/api/http/submit-check.ts";
import { openTask } from "../state/memory-state.ts";

function nested(levels: number): Json {
  let value: Json = 1;
  for (let i = 0; i < levels; i++) value = i % 2 === 0 ? [value] : { value };
  return value;
}

const text = fc.string({ unit: "grapheme", minLength: 1, maxLength: 66 });
const value = fc.oneof(
  fc.jsonValue() as fc.Arbitrary<Json>,
  fc.integer({ min: 25, max: 40 }).map(nested),
);
const body = fc.record(
  {
    input: text,
    facts: fc.dictionary(text, value, { maxKeys: 4 }),
    requires: fc.dictionary(text, fc.double({ min: 0, max: 1.01e6, noNaN: true }), { maxKeys: 3 }),
    observations: fc.array(fc.record({ by: text, text }), { maxLength: 3 }),
    maxTransitions: fc.nat(limits.MAX_TRANSITIONS_MAX + 100),
    budgetUsd: fc.double({ min: 0, max: 1.01 * limits.BUDGET_USD_MAX, noNaN: true }),
  },
  { requiredKeys: ["input"] },
);

describe("a submitted task", () => {
  it("fits into the log if it is accepted", () => {
    let taken = 0;
    fc.assert(
      fc.property(body, (request) => {
        if (submitRefusal(request) !== undefined) return;
        taken++;
        const { facts = {}, ...rest } = request;
        checkCommand(openTask("t", { ...rest, facts: canonicalFacts(facts) }));
      }),
      { numRuns: 2_000 },
    );
    expect(taken).toBeGreaterThan(100);
  });

  it("is refused if a fact is named __proto__", () => {
    expect(submitRefusal({ input: "x", facts: JSON.parse('{"__proto__": 1}') })?.code).toBe(
      "TRIAD_BAD_REQUEST",
    );
  });

  it("may have facts nested as deeply as the log allows, and no deeper", () => {
    const deepest = { input: "x", facts: { deep: nested(limits.FACT_DEPTH_MAX) } };
    expect(submitRefusal(deepest)).toBeUndefined();
    checkCommand(openTask("t", deepest));
    expect(
      submitRefusal({ input: "x", facts: { deep: nested(limits.FACT_DEPTH_MAX + 1) } })?.code,
    ).toBe("TRIAD_BAD_REQUEST");
  });
});
