/**
 * Tests an upgrade from the previous release, one process at a time, under load and with kills.
 * While the feature level stays, a downgrade works. After the level was raised, the release refuses
 * the data and does no harm.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { FEATURE_LEVEL } from "@triad/protocol";
import { type CliResult, eventually, runCli, strike, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { Installation } from "./support/installation.ts";
import { Ledger } from "./support/ledger.ts";
import { underLoad } from "./support/load.ts";
import { Orders, START_MS, teamFile } from "./support/orders-cluster.ts";

const RESTART_MS = 200_000;
const HOPS = 3;
const COORDINATORS = ["c1", "c2", "c3"];
const RELEASE = "59c93e8c";
const LEVEL = FEATURE_LEVEL - 1;

let installation: Installation;
let cluster: TestCluster;
let orders: Orders;
let ledger: Ledger;
/** The conversations of all accepted tasks. */
const accepted: string[] = [];

beforeAll(async () => {
  installation = new Installation(RELEASE);
  await installation.prepare();
  ledger = new Ledger();
  const team = installation.add(teamFile("orders"));
  cluster = await TestCluster.start({
    main: installation.main,
    team,
    env: { ...installation.env, TRIAD_HOLD_LEVEL: "1" },
  });
  orders = new Orders(cluster);
  // To the release's own level, where a new cluster arrives by itself if nobody holds it.
  await triad("level", "raise");
}, START_MS);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  installation?.[Symbol.dispose]();
  ledger?.[Symbol.dispose]();
}, START_MS);

/** Runs this version's command line, which can restart processes of both versions. */
async function triad(...args: readonly string[]): Promise<CliResult> {
  const flags = ["--data-dir", cluster.dataDir];
  const result = await runCli([...args, ...flags], {
    cwd: cluster.folder,
    env: { ...process.env } as Record<string, string>,
    timeoutMs: RESTART_MS,
  });
  expect(result, `triad ${args.join(" ")}`).toMatchObject({ code: 0 });
  return result;
}

/** Runs `work` while two clients submit tasks. Every accepted task must complete. */
function working(work: () => Promise<unknown>): Promise<unknown> {
  const run = async (): Promise<void> => {
    const { task, conversation } = await orders.submit("walking", {
      hops: HOPS,
      waitMs: 20,
      ledger: ledger.file,
    });
    accepted.push(conversation);
    expect(await cluster.outcome(task)).toMatchObject({
      status: "completed",
      output: expect.stringContaining("hop 2"),
    });
  };
  return underLoad(2, run, work);
}

async function levels(): Promise<unknown> {
  const { level, coordinators } = JSON.parse((await triad("level", "--json")).stdout) as {
    level: number;
    coordinators: { supportsLevel: number }[];
  };
  return [level, ...coordinators.map(({ supportsLevel }) => supportsLevel)];
}

it("an upgrade of one process at a time loses no task, although a coordinator and a worker are killed", async () => {
  await working(async () => {
    await orders.run("walking", { hops: HOPS });
    installation.install("current");
    await triad("restart", "c1");
    await cluster.killWorker();
    await triad("restart", "c2");
    await cluster.killLeader();
    await cluster.steady();
    await triad("restart", "c3", "w1", "w2");
  });
  expect(await levels()).toEqual([LEVEL, FEATURE_LEVEL, FEATURE_LEVEL, FEATURE_LEVEL]);
});

it("a downgrade to the released version works until the feature level is raised, and so does a new upgrade", async () => {
  const majority = COORDINATORS.slice(0, 2);
  await working(async () => {
    installation.install("released");
    await triad("restart", ...majority);
  });
  expect(await levels()).toEqual([
    LEVEL,
    ...COORDINATORS.map((id) => (majority.includes(id) ? LEVEL : FEATURE_LEVEL)),
  ]);
  installation.install("current");
  await triad("restart", ...majority);
});

it("the released version refuses a folder of the raised level without changing it", async () => {
  await triad("level", "raise");
  expect(await levels()).toEqual([FEATURE_LEVEL, FEATURE_LEVEL, FEATURE_LEVEL, FEATURE_LEVEL]);
  const follower = (await cluster.steady()).coordinators.find(({ role }) => role === "follower");
  if (follower === undefined) throw new Error("no follower");
  const identity = join(cluster.dataDir, follower.id, "identity.json");
  const before = readFileSync(identity, "utf8");
  installation.install("released");
  strike(follower.pid, "SIGKILL");
  await eventually("the release refuses the folder", () =>
    orders.log(follower.id).includes(`only supports levels up to ${LEVEL}`),
  );
  expect(readFileSync(identity, "utf8")).toBe(before);
  // Workers and commands of the release still work with the other coordinators.
  for (const { id } of (await cluster.view()).workers.filter(({ state }) => state === "up"))
    await cluster.killWorker(id);
  const said = await cluster.cli([
    "submit",
    JSON.stringify({ hops: HOPS }),
    "--require",
    "walking=1",
    "--data-dir",
    cluster.dataDir,
  ]);
  expect(said).toMatchObject({ code: 0, stdout: expect.stringContaining("took hop 2") });
  installation.install("current");
  await cluster.steady();
});

it("all upgrades together lost and repeated no step, and all coordinators have the same state", async () => {
  const starts = ledger.lines.filter(({ event }) => event === "start").map(({ key }) => key);
  expect(new Set(starts).size).toBe(accepted.length * HOPS);
  for (const conversation of accepted)
    expect(await orders.conversation(conversation)).toMatchObject({ verified: true });
  expect(
    COORDINATORS.filter((id) => existsSync(join(cluster.dataDir, id, "diverged.json"))),
  ).toEqual([]);
});
