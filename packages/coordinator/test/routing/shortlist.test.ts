/**
 * Which of many agents a decision examines: the same number for any team size, and nobody is left
 * out forever.
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import { LOOKED_AT_MAX, Shortlist } from "../../src/leader/router/shortlist.ts";

const named = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, n) => `a${n}`);
const room = (): boolean => true;

test("a small team is examined completely and in order", () => {
  const able = named(LOOKED_AT_MAX);
  expect(new Shortlist().selectAgents(able, "a3", room).names).toEqual(able);
});

test("every agent with free capacity is examined within a limited number of decisions", () => {
  const team = fc.record({
    size: fc.integer({ min: LOOKED_AT_MAX + 1, max: 5_000 }),
    full: fc.integer({ min: 2, max: 9 }),
    best: fc.nat(7),
  });
  fc.assert(
    fc.property(team, ({ size, full, best }) => {
      const able = named(size);
      const isFull = (agent: string): boolean => Number(agent.slice(1)) % full === 0;
      const shortlist = new Shortlist();
      const seen = new Set<string>();
      // Half of the examined agents come from the rotation.
      for (let decisions = Math.ceil(size / (LOOKED_AT_MAX / 2)) + 1; decisions > 0; decisions--) {
        const look = shortlist.selectAgents(able, null, (agent) => !isFull(agent));
        expect(look.names.length).toBeLessThanOrEqual(LOOKED_AT_MAX);
        for (const name of look.names) seen.add(name);
        shortlist.recordDecision(able, look, look.names.slice(best, best + 8));
      }
      expect(able.filter((agent) => !isFull(agent) && !seen.has(agent))).toEqual([]);
    }),
    { numRuns: 50 },
  );
});

test("the best agents of the last decision are examined again, and so is the incumbent", () => {
  const able = named(3_000);
  const shortlist = new Shortlist();
  const look = shortlist.selectAgents(able, "a2999", room);
  expect(look.names).toContain("a2999");
  expect(shortlist.selectAgents(able, "a2999", room)).toEqual(look);
  shortlist.recordDecision(able, look, ["a2999", "a100"]);
  const next = shortlist.selectAgents(able, null, room).names;
  expect(next.slice(0, 2)).toEqual(["a2999", "a100"]);
  expect(next).not.toEqual(look.names);
});

test("the search ends early if every agent is busy", () => {
  const able = named(10_000);
  let asked = 0;
  const { names } = new Shortlist().selectAgents(able, null, () => {
    asked++;
    return false;
  });
  expect(names.length).toBeGreaterThan(0);
  expect(asked).toBeLessThan(2_000);
});
