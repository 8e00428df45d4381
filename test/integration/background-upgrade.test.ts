/** Starts background tasks while a cluster is upgraded from the previous release. */
import { TriadClient } from "@triad/client";
import { runCli, TestCluster } from "@triad/testkit";
import { expect, it } from "vitest";
import { Installation, type Version } from "./support/installation.ts";
import { teamFile } from "./support/orders-cluster.ts";

const WAIT = { timeout: 60_000, interval: 200 };

it("a start needs the new level, and then works with older workers", {
  timeout: 600_000,
}, async () => {
  using installation = new Installation("cdcf2acc");
  await installation.prepare();
  await using cluster = await TestCluster.start({
    main: installation.main,
    team: installation.add(teamFile("background-upgrade")),
    coordinators: 1,
    workers: 1,
    env: { ...installation.env, TRIAD_HOLD_LEVEL: "1" },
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

  // 1. Two steps begin to wait under the release.
  await triad("level", "raise");
  const early = await client.submit({ to: "desk", input: "ants" });
  const late = await client.submit({ to: "desk", input: "bees" });
  for (const { id } of [early, late])
    await expect.poll(async () => (await client.task(id)).awaitedSignals, WAIT).toHaveLength(1);

  // 2. At the release's level, a start fails its task.
  await restartWorker("current");
  await triad("restart", "c1");
  await client.signal("start:ants", {});
  await expect.poll(() => client.task(early.id), WAIT).toMatchObject({ status: "failed" });
  expect((await client.task(early.id)).error?.message).toContain("triad level");

  // 3. At the new level, both start their tasks.
  await triad("level", "raise");
  await client.retry(early.id);
  await client.signal("start:bees", {});
  for (const { id } of [early, late])
    await expect.poll(async () => (await client.task(id)).status, WAIT).toBe("completed");

  // 4. A worker of the release runs those tasks, and answers their reports.
  await restartWorker("released");
  await client.signal("work", {});
  const listReports = async (): Promise<readonly string[]> =>
    (await client.tasks()).tasks.flatMap(({ reportOf, status }) => (reportOf ? status : []));
  await expect.poll(listReports, WAIT).toEqual(["completed", "completed"]);
  expect((await client.tasks()).tasks).toHaveLength(6);
});
