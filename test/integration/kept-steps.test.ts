/**
 * Losing a kept step changes nothing but time. In a cache with one place, the tasks of a test push
 * each other out at random.
 */
import { TestCluster } from "@triad/testkit";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { START_MS, teamFile } from "./support/orders-cluster.ts";
import type { Race } from "./teams/racing.ts";

const call = fc.record({
  kind: fc.constantFrom("agent", "agent", "agent", "agent", "effect", "sleep"),
  ms: fc.nat(60),
});
const lanes = fc.array(fc.array(call, { minLength: 2, maxLength: 5 }), {
  minLength: 2,
  maxLength: 4,
});
const RACES = fc.sample(fc.record({ lanes }), { seed: 7, numRuns: 16 });
const CALLS = 20;

describe.each([128, 1, 0])("with a cache of %i steps", (size) => {
  let cluster: TestCluster;
  beforeAll(async () => {
    const env = { TRIAD_KEPT_STEPS: String(size) };
    cluster = await TestCluster.start({
      team: teamFile("racing"),
      coordinators: 1,
      workers: 1,
      env,
    });
  }, START_MS);
  afterAll(() => cluster?.[Symbol.asyncDispose](), START_MS);

  const runTask = async (to: string, input: string) =>
    cluster.outcome((await cluster.submit({ to, input })).task);
  const runRace = (race: Race) => runTask("lead", JSON.stringify(race));

  it("a replay takes the way that the step took before", async () => {
    for (const { output = "", error } of await Promise.all(RACES.map(runRace))) {
      expect(error).toBeUndefined();
      const { first, replayed } = JSON.parse(output);
      expect(first.length).toBeGreaterThan(4);
      expect(replayed).toEqual(first);
    }
  });

  it("a loop of calls is undone, newest first, with a replay for each only without a cache", async () => {
    const loop = Array.from({ length: CALLS }, () => ({ kind: "agent", ms: 0 }));
    const { task } = await runRace({ lanes: [loop], fails: true });
    const { starts, undone } = JSON.parse((await runTask("counter", task)).output ?? "");
    expect(undone).toEqual(loop.map((_, index) => `0 0.${index}`).reverse());
    expect(starts).toBe(size === 0 ? 2 * CALLS + 2 : 3);
  });
});
