/** Compares the skill index with checking every agent. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { SkillIndex } from "../../src/rules/state/store/skill-index.ts";

const TEXTS = { prompt: { template: "", version: 1 }, examples: [] };
const skill = fc.constantFrom("a", "b", "c", "d", "__proto__", "constructor");
const capabilities = fc
  .array(fc.tuple(skill, fc.constantFrom(0.2, 0.5, 0.9)))
  .map((entries) => Object.fromEntries(entries));

test("the skill index finds the agents that have all required skills, the best ones first", () => {
  fc.assert(
    fc.property(
      fc.array(capabilities, { maxLength: 30 }),
      fc.array(fc.uniqueArray(skill), { maxLength: 5 }),
      (team, questions) => {
        const agents = team.map((declared, n) => ({
          ...TEXTS,
          name: `a${n}`,
          capabilities: declared,
        }));
        const index = new SkillIndex(agents);
        for (const skills of [...questions, ...questions]) {
          const able = agents.filter((agent) =>
            skills.every((one) => Object.hasOwn(agent.capabilities, one)),
          );
          const promise = (name: string): number => {
            const declared = agents.find((agent) => agent.name === name)!.capabilities;
            return skills.reduce((product, one) => product * declared[one]!, 1);
          };
          const found = index.listAgentsWith(skills);
          expect(found.toSorted()).toEqual(able.map(({ name }) => name).toSorted());
          const promises = found.map(promise);
          expect(promises.every((one, i) => i === 0 || one <= promises[i - 1]! + 1e-9)).toBe(true);
        }
      },
    ),
  );
});

test("the skill index returns the same list for the same skills in any order", () => {
  const index = new SkillIndex([{ ...TEXTS, name: "x", capabilities: { a: 1, b: 1 } }]);
  expect(index.listAgentsWith(["b", "a"])).toBe(index.listAgentsWith(["a", "b"]));
  expect(index.listAgentsWith([])).toEqual(["x"]);
});
