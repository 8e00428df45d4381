/**
 * Upgrades a team without `defaults` one process at a time, while its chats have waited for their
 * users longer than the retention. The clock is simulated.
 */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { eventually, runCli, TestCluster } from "@triad/testkit";
import { expect, it } from "vitest";
import { Installation, type Version } from "./support/installation.ts";
import { teamFile } from "./support/orders-cluster.ts";

it("each order is paid once and never undone, whichever release runs it", {
  timeout: 600_000,
}, async () => {
  using installation = new Installation("59c93e8c");
  await installation.prepare();
  const [bank, days] = [join(installation.folder, "bank"), join(installation.folder, "days")];
  writeFileSync(days, "");
  // Each byte of the file moves the clocks of all processes ahead by one day.
  const clock = `import { statSync } from "node:fs"; const { now } = Date;
    Date.now = () => now() + statSync(${JSON.stringify(days)}).size * 864e5;`;
  const NODE_OPTIONS = `${installation.env["NODE_OPTIONS"]} --import=data:text/javascript,${encodeURIComponent(clock)}`;
  await using cluster = await TestCluster.start({
    main: installation.main,
    team: installation.add(teamFile("old-waits")),
    coordinators: 1,
    workers: 1,
    env: { ...installation.env, NODE_OPTIONS, BANK: bank, TRIAD_HOLD_LEVEL: "1" },
  });
  const client = await TriadClient.connect({ urls: cluster.info.http });
  async function triad(...args: readonly string[]): Promise<void> {
    const env = { ...process.env } as Record<string, string>;
    const options = { cwd: cluster.folder, env, timeoutMs: 200_000 };
    const result = await runCli([...args, "--data-dir", cluster.dataDir], options);
    expect(result).toMatchObject({ code: 0 });
  }
  async function restartWorker(version: Version): Promise<void> {
    installation.install(version);
    const { workers } = await cluster.steady();
    await triad("restart", ...workers.flatMap(({ id, state }) => (state === "up" ? id : [])));
  }
  const orders: string[] = [];
  async function order(text: string): Promise<void> {
    const messages = [{ id: "1", role: "user", parts: [{ type: "text", text }] }];
    await Array.fromAsync(await client.streamChat({ id: text, user: "ada", messages }));
    orders.push(text);
  }
  const passDays = (count: number): void => appendFileSync(days, ".".repeat(count));

  await triad("level", "raise");
  await order("old coordinator");
  passDays(100);

  installation.install("current");
  await triad("restart", "c1");
  await order("old worker");

  await restartWorker("current");
  passDays(100);
  await order("held level");

  await triad("level", "raise");
  await order("new level");
  passDays(20);

  await restartWorker("released");
  await order("old worker at the new level");

  await restartWorker("current");
  const { tasks } = await client.tasks({ status: ["waiting"] });
  for (const { task } of tasks) await client.answer(task, "yes");
  const outputs: unknown[] = [];
  for (const { task } of tasks) {
    await eventually("the task ends", async () => (await client.task(task)).status === "completed");
    outputs.push((await client.task(task)).output);
  }
  expect(outputs.sort()).toEqual(orders.map((text) => `${text}: yes`).sort());
  expect(readFileSync(bank, "utf8")).toBe(orders.map((text) => `paid ${text}\n`).join(""));
});
