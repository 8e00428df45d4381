/** Tests a cluster whose followers store the leader's checkpoints, because it is busy. */
import { join } from "node:path";
import { parseMetrics, total } from "@triad/client/metrics";
import { eventually, type TaskView, TestCluster } from "@triad/testkit";
import { expect, it } from "vitest";

const TEAM = join(import.meta.dirname, "../../bench/shared/noop-team.ts");
const CONVERSATIONS = 64;
const HOPS = 20;

it("followers store checkpoints, answer for tasks meanwhile, count like the leader, and take over", async () => {
  await using cluster = await TestCluster.start({ team: TEAM, workers: 1 });
  const view = await cluster.steady();
  const followers = view.coordinators.filter(({ id }) => id !== view.leader).map(({ http }) => http);
  const count = async (url: string, name: string, labels: Record<string, string>): Promise<number> =>
    total(parseMetrics((await cluster.askAt(url, "GET", "/metrics")).text), name, labels) ?? 0;
  const atFollowers = (name: string, labels: Record<string, string>): Promise<number[]> =>
    Promise.all(followers.map((url) => count(url, name, labels)));
  let isWanted = true;
  let completed = 0;
  const converse = async (place: number): Promise<void> => {
    while (isWanted) {
      const input = JSON.stringify({ hops: HOPS, facts: 4 });
      const { task } = await cluster.submit({ input, requires: { passing: 1 }, maxTransitions: HOPS });
      const { json } = await cluster.askAt(followers[place % 2] ?? "", "GET", `/v1/tasks/${task}?wait=60s`, { tryMs: 70_000 });
      const { status, steps = [] } = json as TaskView;
      expect([status, steps.map(({ n }) => n)]).toEqual(["completed", Array.from({ length: HOPS }, (_, i) => i + 1)]);
      completed++;
    }
  };
  const busy = Promise.all(Array.from({ length: CONVERSATIONS }, (_, place) => converse(place)));
  const hasStored = async (): Promise<boolean> => (await atFollowers("triad_checkpoints_total", { event: "stored" })).every((n) => n >= 2);
  try {
    await Promise.race([busy, eventually("both followers store checkpoints", hasStored, { withinMs: 180_000, everyMs: 300 })]);
    await cluster.killLeader();
  } finally {
    isWanted = false;
  }
  await busy;
  await expect
    .poll(() => atFollowers("triad_steps_total", { outcome: "committed" }), { timeout: 30_000 })
    .toEqual(Array(2).fill(completed * HOPS));
  await eventually("the old leader is back, and all have the same state", async () => {
    const { coordinators } = await cluster.steady();
    return new Set(coordinators.map(({ stateHash }) => stateHash)).size === 1;
  });
  expect(await atFollowers("triad_state_differences_total", {})).toEqual([0, 0]);
});
