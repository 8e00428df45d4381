/** Compares the text index with comparing all agents, while agents join, learn and leave. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { bestAffinity } from "../letters/prototypes.ts";
import { TextIndex } from "../letters/text-index.ts";

/**
 * Mostly zeros, like the embedding of a sentence. −128 never occurs, because it can't be negated.
 */
const value = fc.oneof(
  { weight: 3, arbitrary: fc.constant(0) },
  { weight: 1, arbitrary: fc.integer({ min: 0, max: 255 }).filter((x) => x !== 128) },
);
const text = fc
  .array(value, { minLength: 32, maxLength: 32 })
  .map((values) => Uint8Array.from(values));
const change = fc.record({ agent: fc.nat(20), prototypes: fc.array(text, { maxLength: 6 }) });

test("the text index finds the same agents as a comparison with all of them", () => {
  fc.assert(
    fc.property(
      fc.array(change, { maxLength: 200 }),
      text,
      fc.integer({ min: 1, max: 10 }),
      (changes, asked, most) => {
        const index = new TextIndex();
        const agents = new Map<string, readonly Uint8Array[]>();
        for (const { agent, prototypes } of changes) {
          index.set(`a${agent}`, prototypes);
          if (prototypes.length === 0) agents.delete(`a${agent}`);
          else agents.set(`a${agent}`, prototypes);
        }
        expect([...index.names()].toSorted()).toEqual([...agents.keys()].toSorted());
        const affinities = [...agents.values()]
          .map((prototypes) => bestAffinity(asked, prototypes))
          .sort((a, b) => b - a);
        const found = index.nearest(asked, most);
        expect(new Set(found).size).toBe(Math.min(most, agents.size));
        for (const [place, agent] of found.entries())
          expect(bestAffinity(asked, agents.get(agent)!)).toBeCloseTo(affinities[place]!, 10);
      },
    ),
    { numRuns: 300 },
  );
});

test("the text index does not grow while an agent keeps learning", () => {
  const index = new TextIndex();
  const own = (n: number): readonly Uint8Array[] =>
    Array.from({ length: 16 }, (_, i) => new Uint8Array(64).fill(1 + ((n + i) % 100)));
  for (let n = 0; n < 2_000; n++) index.set("a", own(n));
  expect(index.size).toBe(1);
  expect(index.slots).toBeLessThan(1_000);
});
