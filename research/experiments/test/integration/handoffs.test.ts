/**
 * Tests a chain of `experiment handoffs` on a live cluster. The scores must come from the ledger's
 * record of what the agents were given.
 */
import { expect, test } from "vitest";
import { type LiveChain, LiveRelay } from "../../handoffs/live.ts";

const RUN_MS = 300_000;
const CHECKPOINTS = [1, 2, 16] as const;

test("a live chain loses no fact over 16 hops: the view shows what fits, and recall finds the rest", {
  timeout: RUN_MS,
}, async () => {
  await using relay = await LiveRelay.begin("on");
  const { values, where, model } = await relay.run(
    [1, 2],
    50,
    CHECKPOINTS,
    AbortSignal.timeout(RUN_MS),
  );
  expect([where, model]).toEqual(["live cluster", "none"]);
  const chains = values["chains"] as unknown as readonly LiveChain[];
  expect(chains.map(({ seed }) => seed)).toEqual([1, 2]);
  for (const chain of chains) {
    // 16 hops, and an extra one before the 8th and the 16th.
    expect(chain).toMatchObject({
      status: "completed",
      steps: 18,
      handoffs: 18,
      lostFacts: 0,
      recalled: 1,
    });
    expect(chain).toMatchObject({
      chainVerified: true,
      tamperingSeen: true,
      asSaid: true,
      slotRecall: [1, 1, 1],
    });
    expect(chain.view["2048"]).toEqual([1, 1, 1]);
    // The facts have 501 tokens, and the budgets leave room for only 409 and 102.
    for (const budget of ["128", "512"])
      for (const recall of chain.view[budget]!) expect(recall).toBeLessThan(1);
    expect(Math.min(...chain.view["512"]!)).toBeGreaterThan(Math.max(...chain.view["128"]!));
  }
});
