/** The recipes of docs/production/secrets.md under `triad up`, and a task that kills workers. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { START_MS, teamFile } from "./support/orders-cluster.ts";

const SLOW = { timeout: 300_000 };
const folder = mkdtempSync(join(tmpdir(), "triad secrets "));
const [tokenFile, nextTokenFile] = [join(folder, "token"), join(folder, "next")];
let cluster: TestCluster;
let client: TriadClient;

const connect = (token: string): Promise<TriadClient> =>
  TriadClient.connect({ url: cluster.info.http[0] ?? "", token });

beforeAll(async () => {
  writeFileSync(tokenFile, "first-token");
  writeFileSync(nextTokenFile, "");
  const env = {
    TRIAD_API_TOKEN_FILE: tokenFile,
    TRIAD_API_TOKEN_NEXT_FILE: nextTokenFile,
    PROVIDER_KEY: "old",
  };
  const team = teamFile("operated");
  cluster = await TestCluster.start({ team, coordinators: 1, workers: 1, env });
  client = await connect("first-token");
}, START_MS);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
}, START_MS);

async function restart(args: readonly string[], env: Record<string, string> = {}): Promise<void> {
  const line = ["restart", ...args, "--data-dir", cluster.dataDir];
  const { code, stderr } = await cluster.cli(line, SLOW.timeout, env);
  expect(code, stderr).toBe(0);
}

const awaitTask = (id: string, view: object): Promise<void> =>
  expect.poll(() => client.task(id), { timeout: 200_000, interval: 250 }).toMatchObject(view);

async function openQuestion(account: string): Promise<string> {
  const { id } = await client.submit({ to: "reader", input: "Read.", runtimeContext: { account } });
  await awaitTask(id, { status: "waiting" });
  return id;
}

it("a task waits for its context key, and outlasts the rotation of each secret", SLOW, async () => {
  const early = await openQuestion("Ann");
  const keyFile = join(cluster.dataDir, "context.key");
  const [oldKey, newKey] = [readFileSync(keyFile, "utf8"), "n".repeat(40)];
  writeFileSync(keyFile, newKey);
  await restart(["w1"]);
  await client.answer(early, "yes");
  await expect
    .poll(async () => (await client.cluster()).outages, SLOW)
    .toMatchObject([{ services: ["context key"], tasks: 1 }]);

  writeFileSync(keyFile, `${newKey}\r\n${oldKey}`);
  await awaitTask(early, { output: "Ann, old" });
  writeFileSync(nextTokenFile, "second-token");
  await restart(["--from-here", "--team", teamFile("operated")], { PROVIDER_KEY: "new" });

  const oldClient = client;
  client = await connect("second-token");
  const late = await openQuestion("Ben");
  writeFileSync(tokenFile, "second-token");
  writeFileSync(nextTokenFile, "");
  writeFileSync(keyFile, newKey);
  await restart([]);
  await client.answer(late, "yes");
  await awaitTask(late, { output: "Ben, new" });
  await expect(oldClient.cluster()).rejects.toMatchObject({ code: "TRIAD_UNAUTHORIZED" });
});

it("only the task that kills its workers fails", SLOW, async () => {
  const gate = join(folder, "gate");
  const harmless = await client.submit({ to: "importer", input: gate });
  const deaths = join(folder, "poison");
  writeFileSync(deaths, "");
  const poison = await client.submit({ to: "importer", input: deaths });
  await expect.poll(() => readFileSync(deaths, "utf8")).toContain("xx");
  writeFileSync(gate, "");
  await awaitTask(poison.id, { status: "failed", error: { code: "TRIAD_STEP_UNSTABLE" } });
  expect((await client.task(poison.id)).error?.message).toContain("4 workers died");
  await awaitTask(harmless.id, { output: "Imported." });
});
