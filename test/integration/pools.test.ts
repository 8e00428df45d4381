/** Pools of workers and a wide fan-out across them, on a real cluster. */
import { join } from "node:path";
import { TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start({
    team: join(import.meta.dirname, "teams", "pools.ts"),
    coordinators: 1,
    workers: 1,
    args: ["--pools", "gpu=1", "--queue-wait", "1s"],
  });
});
afterAll(() => cluster[Symbol.asyncDispose]());

const runTask = async (to: string, input: string) =>
  cluster.outcome((await cluster.submit({ to, input })).task);

async function runCommand(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.cli([...args, "--data-dir", cluster.dataDir]);
  expect(code, stderr).toBe(0);
  return stdout;
}

test("a fan-out that is too wide is refused before any call", async () => {
  expect((await runTask("lead", "10001")).error?.message).toContain("at most 10000 calls");
  expect((await cluster.ask("GET", "/v1/cluster")).json).toMatchObject({
    tasks: { running: 0, completed: 0, cancelled: 0 },
  });
});

test("a step gets more results than fit one message, and still makes an effect", async () => {
  expect(await runTask("lead", "260")).toMatchObject({ output: "260", steps: [{ worker: "w1" }] });
});

test("a task waits while its pool is empty, and other pools go on", async () => {
  await runCommand("scale", "workers", "0", "--pool", "gpu");
  const { task } = await cluster.submit({ to: "render", input: "a cat" });
  expect(await runTask("lead", "0")).toMatchObject({ status: "completed" });
  await expect
    .poll(async () => (await cluster.ask("GET", "/metrics")).text)
    .toContain('triad_pool_tasks_waiting{pool="gpu"} 1');
  expect(await runCommand("status")).toMatch(
    /without a worker: gpu.*default +w1 +0\ngpu +none +1/s,
  );

  await runCommand("scale", "workers", "1", "--pool", "gpu");
  const { status, steps } = await cluster.outcome(task);
  expect(status).toBe("completed");
  expect(steps?.[0]?.worker).not.toBe("w1");
});

test("an empty pool refuses only its own tasks", async () => {
  await runCommand("scale", "workers", "0", "--pool", "gpu");
  const submitTo = async (to: string): Promise<number> => {
    const { status } = await fetch(`${cluster.info.http[0]}/v1/tasks`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ to, input: "0" }),
    });
    return status;
  };
  await expect.poll(() => submitTo("render"), { interval: 500, timeout: 60_000 }).toBe(429);
  expect(await submitTo("lead")).toBe(202);
});
