/** Each invariant can fail: a small story passes, and breaks its rule once the product is wrong. */
import { expect, it } from "vitest";
import type { Environment } from "./deployments.ts";
import { createMutantEnv, MUTANTS } from "./mutants.ts";
import { Runner } from "./runner.ts";
import type { Story } from "./script/story.ts";
import type { Rule } from "./trace.ts";

async function listBrokenRules(stories: readonly Story[], env?: Environment): Promise<Rule[]> {
  await using runner = new Runner(env);
  const failures = await runner.findFailures(stories);
  return failures.flatMap(({ trace }) => [...trace.violations.keys()]);
}

it("finds nothing in these stories without a mutant", async () => {
  expect(await listBrokenRules(Object.values(MUTANTS).map(({ story }) => story))).toEqual([]);
});

it.each(Object.values(MUTANTS))("finds $rule if $name", async ({ story, rule, ...mutant }) => {
  expect(await listBrokenRules([story], createMutantEnv(mutant))).toContain(rule);
});
