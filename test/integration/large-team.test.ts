/**
 * Tests a team of thousands on a real cluster: it is registered in parts, tasks reach the last
 * agent, and it survives a full restart.
 */
import { join } from "node:path";
import { TestCluster } from "@triad/testkit";
import { expect, test } from "vitest";
import { AGENTS, LAST } from "./teams/thousands.ts";

const RUN_MS = 240_000;

test("a team of thousands registers, gives steps to its last agent, and is complete after a restart", {
  timeout: RUN_MS,
}, async () => {
  await using cluster = await TestCluster.start({
    team: join(import.meta.dirname, "teams", "thousands.ts"),
    coordinators: 1,
    workers: 1,
  });
  const agentsOf = async (): Promise<readonly number[]> =>
    (await cluster.view()).workers.map(({ agents }) => agents);
  const run = async (requires: object) =>
    cluster.outcome((await cluster.submit({ input: "a key", requires })).task);
  expect(await agentsOf()).toEqual([AGENTS]);

  const found = await run({ find: 1 });
  expect([found.status, found.output]).toEqual(["completed", `${LAST} has it`]);
  const handedOn = await run({ look: 1 });
  expect(handedOn.steps?.at(-1)?.agent).toBe(LAST);
  expect(handedOn.steps).toHaveLength(2);
  const { status, text } = await cluster.ask("GET", `/v1/agents/${LAST}`);
  expect([status, JSON.parse(text)]).toMatchObject([
    200,
    { id: LAST, triple: { capabilities: { find: { samples: 2 } } } },
  ]);

  await cluster.down();
  await cluster.up();
  expect(await agentsOf()).toEqual([AGENTS]);
  expect((await run({ find: 1 })).status).toBe("completed");
});
