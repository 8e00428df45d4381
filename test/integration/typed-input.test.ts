/** Tests typed inputs in a cluster that is upgraded from the previous release, and then at each entrance. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { type CliResult, eventually, runCli, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { Installation, type Version } from "./support/installation.ts";
import { START_MS, teamFile } from "./support/orders-cluster.ts";

const RELEASE = "59c93e8c";
const RESTART_MS = 200_000;

let installation: Installation;
let cluster: TestCluster;
let client: TriadClient;

beforeAll(async () => {
  installation = new Installation(RELEASE);
  await installation.prepare();
  cluster = await TestCluster.start({
    main: installation.main,
    team: installation.add(teamFile("typed")),
    coordinators: 1,
    workers: 1,
    env: installation.env,
  });
  client = await TriadClient.connect({ urls: cluster.info.http });
}, 2 * START_MS);

afterAll(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
  installation?.[Symbol.dispose]();
}, START_MS);

const triad = (...args: readonly string[]): Promise<CliResult> =>
  runCli([...args, "--data-dir", cluster.dataDir], {
    cwd: cluster.folder,
    env: { ...process.env } as Record<string, string>,
    timeoutMs: RESTART_MS,
  });

/** A restarted worker has a new name. */
async function restartWorker(version: Version): Promise<void> {
  installation.install(version);
  const { workers } = await cluster.steady();
  const names = workers.flatMap(({ id, state }) => (state === "up" ? id : []));
  expect(await triad("restart", ...names)).toMatchObject({ code: 0 });
}

async function untilWaiting(task: string, signal: string): Promise<void> {
  const waitsForSignal = async (): Promise<boolean> =>
    (await client.task(task)).awaitedSignals?.[0]?.name.startsWith(signal) === true;
  await eventually(`it waits for ${signal}`, waitsForSignal);
}

it("a task goes on between the previous release and this version", {
  timeout: 3 * RESTART_MS,
}, async () => {
  const task = await client.submit({ to: "order", input: { item: "lamp" } });
  await untilWaiting(task.id, "packed");

  await restartWorker("current");
  await client.signal("packed:lamp", {});
  await untilWaiting(task.id, "sent");

  await restartWorker("released");
  await client.signal("sent:lamp", {});
  await untilWaiting(task.id, "delivered");

  await restartWorker("current");
  expect(await triad("restart", "c1")).toMatchObject({ code: 0 });
  expect(await triad("level", "raise")).toMatchObject({ code: 0 });
  await client.signal("delivered:lamp", {});

  const ids = JSON.parse((await task.result()).output ?? "") as string[];
  expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 0, 0, 0]);
});

it("a hand-off passes a large input", async () => {
  const task = await client.submit({ to: "review", input: "North" });
  expect((await task.result()).output).toBe("NorthNort owes 5.");
});

it("the HTTP API takes an object", async () => {
  const body = { to: "biller", input: { shop: "North", euros: 65 } };
  const { json } = await cluster.ask("POST", "/v1/tasks", { body });
  expect(await cluster.outcome(Object(json).task)).toMatchObject({ output: "North owes 65." });

  const schedule = { cron: "0 8 1 1 *", task: body };
  expect((await cluster.ask("POST", "/v1/schedules", { body: schedule })).json).toMatchObject({
    input: '{"shop":"North","euros":65}',
  });
});

it("a table fills the fields, and a row with an ambiguous number fails", async () => {
  const file = join(cluster.folder, "bills.csv");
  writeFileSync(file, "to;input.shop;input.euros\nbiller;007;65,5\nbiller;South;1.234\n");
  const { stdout } = await triad("run", file);
  expect(stdout).toContain("007 owes 65.5.");
  expect(stdout).toMatch(/euros: the cell \S+ can be read in two ways/);
});

it("a schedule whose input does not fit is reported", { timeout: 180_000 }, async () => {
  const task = { to: "biller", input: { shop: "North" } };
  await client.addSchedule({ id: "bills", cron: "* * * * *", task });
  await expect
    .poll(async () => (await client.schedule("bills")).lastError?.code, { timeout: 120_000 })
    .toBe("TRIAD_INPUT_INVALID");
  for (const command of [["status"], ["schedule", "list"]]) {
    await expect
      .poll(async () => (await triad(...command)).stdout, { timeout: 30_000 })
      .toMatch(/schedule bills fails: .*euros:/);
  }

  const fixed = { ...task, input: { shop: "North", euros: 1 } };
  const replaced = await client.addSchedule({
    id: "bills",
    cron: "0 8 1 1 *",
    task: fixed,
    replace: true,
  });
  expect(replaced.lastError).toBeUndefined();
});
