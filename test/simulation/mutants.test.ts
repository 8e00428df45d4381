/** The simulation finds wrong changes of the product, including faults that it once had. */
import { expect, it } from "vitest";
import type { Environment } from "../stories/deployments.ts";
import { createMutantEnv, MUTANTS } from "../stories/mutants.ts";
import type { Rule } from "../stories/trace.ts";
import { PAST_FAULTS, type ShownMutant } from "./past-faults.ts";
import { Players } from "./players.ts";

/** A fault may need a certain order of events, and each change of the product changes the orders. */
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

const ALL_MUTANTS: readonly ShownMutant[] = [...Object.values(MUTANTS), ...PAST_FAULTS];

async function listBrokenRules(shown: readonly ShownMutant[], env?: Environment): Promise<Rule[]> {
  using players = new Players(1, env);
  const outcomes = shown.flatMap(({ story }) =>
    SEEDS.map((seed) => players.play({ story, seed, env: {} })),
  );
  return (await Promise.all(outcomes)).flatMap(({ rules }) => rules);
}

it("finds nothing in these stories without a mutant", async () => {
  expect(await listBrokenRules(ALL_MUTANTS)).toEqual([]);
});

it.each(ALL_MUTANTS)("finds $rule if $name", async (mutant) => {
  expect(await listBrokenRules([mutant], createMutantEnv(mutant))).toContain(mutant.rule);
});
