/**
 * Tests `up`, `scale` and `down` as processes with a real nats-server and small fake coordinators
 * and workers (fixtures/): what the supervisor does when one of its processes dies, and what `down`
 * does after the supervisor itself died.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { pathToFileURL } from "node:url";
import { startOf } from "@triad/coordinator/process-identity";
import { freePorts } from "@triad/testkit";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ClusterFiles } from "../src/cluster/cluster-files.ts";
import { runningProcesses, stopCluster } from "../src/cluster/stop-cluster.ts";
import { acquireDataDirLock, isDataDirLocked } from "../src/cluster/up-lock.ts";
import { portServed } from "../src/nats/ports.ts";
import { readState } from "../src/supervisor/state-file.ts";
import { eventually } from "./eventually.ts";
import { cleanEnvironment, ENTRY, type Ran, runTriad } from "./run-triad.ts";

interface Report {
  cluster: string;
  nats: string;
  http: string[];
  dataDir: string;
  pids: { supervisor: number; nats: number | null; coordinators: number[]; workers: number[] };
}

const FIXTURES = join(import.meta.dirname, "fixtures");
const TEAM = join(FIXTURES, "team.ts");
const NODE_OPTIONS = `${process.env["NODE_OPTIONS"] ?? ""} --import ${pathToFileURL(join(FIXTURES, "fake-cluster.ts")).href}`;

let folder = "";
let files: ClusterFiles;
let base = 0;
let extra: Record<string, string> = {};
/** Enough for tests that need several processes, but not these numbers of them. */
const SMALL = { TRIAD_COORDINATORS: "1", TRIAD_WORKERS: "1" } as const;

function triad(...args: string[]): Promise<Ran> {
  const env = { NODE_OPTIONS, FAKE_CLUSTER_DIR: folder, ...extra };
  return runTriad(args, { cwd: folder, env });
}
const upArgs = (...more: string[]): string[] => [
  "up",
  "--http",
  String(base),
  "--data-dir",
  files.dataDir,
  "--team",
  TEAM,
  "--detach",
  "--json",
  ...more,
];
async function up(...more: string[]): Promise<Report> {
  const ran = await triad(...upArgs(...more));
  expect([ran.code, ran.code === 0 ? "" : ran.err]).toEqual([0, ""]);
  return JSON.parse(ran.out) as Report;
}
async function upInForeground(): Promise<{
  child: ChildProcessByStdio<null, Readable, Readable>;
  ended: Promise<number | null>;
}> {
  const args = upArgs().filter((word) => word !== "--detach");
  const env = cleanEnvironment({ NODE_OPTIONS, FAKE_CLUSTER_DIR: folder });
  const child = spawn(process.execPath, [ENTRY, ...args], {
    cwd: folder,
    env,
    stdio: ["ignore", "pipe", "pipe"],
  });
  return { child, ended: new Promise((resolve) => child.once("exit", resolve)) };
}
const down = (): Promise<Ran> => triad("down", "--data-dir", files.dataDir);
const lines = (name: string): string[] =>
  existsSync(join(folder, name)) ? readFileSync(join(folder, name), "utf8").trim().split("\n") : [];
const pidOf = (name: string): number | undefined =>
  readState(files.stateFile)?.children.find((one) => one.name === name)?.process?.pid;
/**
 * The nats-server's port is not checked: the kernel chose it, and another program may have it by
 * now.
 */
async function expectNothingLeft(report: Report): Promise<void> {
  expect(runningProcesses(files)).toEqual([]);
  for (const pid of [
    report.pids.supervisor,
    report.pids.nats,
    ...report.pids.coordinators,
    ...report.pids.workers,
  ])
    if (pid !== null) expect(startOf(pid)).toBeUndefined();
  for (const port of [base, base + 1, base + 2])
    expect(await portServed("127.0.0.1", port, 500)).toBe(false);
  expect(existsSync(join(files.dataDir, "run"))).toBe(false);
}

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "triad cluster "));
  files = new ClusterFiles(join(folder, "the data"));
  base = await freePorts(3);
  extra = {};
});
afterEach(async () => {
  if (existsSync(files.dataDir)) await stopCluster(files, () => undefined);
  rmSync(folder, { recursive: true, force: true });
});

describe("triad up and triad down", () => {
  it("report the cluster, leave no process or port behind, and start the same cluster again, but not with another size", async () => {
    const first = await up();
    expect(first.http).toEqual([0, 1, 2].map((i) => `http://127.0.0.1:${base + i}`));
    expect([first.pids.coordinators.length, first.pids.workers.length, first.dataDir]).toEqual([
      3,
      2,
      files.dataDir,
    ]);
    expect(await portServed("127.0.0.1", Number(new URL(first.nats).port), 500)).toBe(true);
    expect(lines("starts.log").toSorted()).toEqual([
      "c1 bootstrap",
      "c2 bootstrap",
      "c3 bootstrap",
    ]);
    await eventually("the mark that all were ready once", () => files.bootstrapped);
    expect((await triad("status", "--data-dir", files.dataDir, "--json")).code).toBe(0);

    const twice = await triad(...upArgs());
    expect(twice.code).toBe(1);
    expect(twice.err).toMatch(/^error TRIAD_CLUSTER_RUNNING: /);

    expect((await down()).code).toBe(0);
    await expectNothingLeft(first);
    const ends = lines("ends.log");
    expect([ends.slice(0, 2).toSorted(), ends.slice(2).toSorted()]).toEqual([
      ["w1", "w2"],
      ["c1", "c2", "c3"],
    ]);
    expect((await down()).out).toMatch(/^no cluster is running in /);

    const more = await triad(...upArgs("--coordinators", "5"));
    expect([more.code, more.err]).toEqual([
      1,
      expect.stringMatching(/^error TRIAD_NOT_AVAILABLE: .*has 3 coordinators, not 5/),
    ]);

    const second = await up();
    expect([second.cluster, second.nats, second.http]).toEqual([
      first.cluster,
      first.nats,
      first.http,
    ]);
    expect(lines("starts.log").slice(3).toSorted()).toEqual(["c1 again", "c2 again", "c3 again"]);
    expect((await down()).code).toBe(0);
    await expectNothingLeft(second);
  });

  it("restart each process that was killed, and end all although the supervisor was killed and its state file is damaged", async () => {
    const report = await up();
    for (const [name, pid] of [
      ["w1", report.pids.workers[0]],
      ["c2", report.pids.coordinators[1]],
      ["nats", report.pids.nats],
    ] as const) {
      process.kill(pid ?? 0, "SIGKILL");
      await eventually(`${name} is back`, () => pidOf(name) !== pid && pidOf(name));
    }
    await eventually("nats-server listens again", () =>
      portServed("127.0.0.1", Number(new URL(report.nats).port), 500),
    );
    process.kill(report.pids.supervisor, "SIGKILL");
    await eventually("the supervisor is gone", () => startOf(report.pids.supervisor) === undefined);
    // As after a power cut: the state file is truncated, so the processes can be found only by
    // their environment.
    writeFileSync(files.stateFile, '{"version":');
    const ran = await down();
    expect([ran.code, ran.out]).toEqual([0, expect.stringContaining("6 processes ended")]);
    // Workers end first. The restarted one may have been too young to note its end.
    const ends = lines("ends.log").filter((name) => name !== "w1");
    expect([ends[0], ends.includes("c3")]).toEqual(["w2", true]);
    await expectNothingLeft(report);
  });

  it("end all processes when the data directory is deleted", async () => {
    extra = { ...SMALL };
    const report = await up();
    expect(files.bootstrapped).toBe(true);
    rmSync(files.dataDir, { recursive: true, force: true });
    const { supervisor, nats, coordinators, workers } = report.pids;
    const pids = [supervisor, nats ?? 0, ...coordinators, ...workers];
    await eventually("the supervisor has looked, and all of them are gone", () =>
      pids.every((pid) => startOf(pid) === undefined),
    );
    await expectNothingLeft(report);
    expect(existsSync(files.dataDir)).toBe(false);
  });

  it("end processes that are paused, but not those of a copied folder or of an earlier boot", async () => {
    extra = { ...SMALL };
    const report = await up();
    const copy = join(folder, "copy");
    // The supervisor replaces its files while the cluster starts, which would break the copy.
    await eventually("the mark that all were ready once", () => files.bootstrapped);
    process.kill(report.pids.supervisor, "SIGSTOP");
    cpSync(files.dataDir, copy, { recursive: true });
    process.kill(report.pids.supervisor, "SIGCONT");
    expect((await triad("down", "--data-dir", copy)).out).toMatch(/^no cluster is running/);
    expect(startOf(report.pids.coordinators[0] ?? 0)).toBeDefined();
    for (const pid of [report.pids.supervisor, report.pids.workers[0] ?? 0])
      process.kill(pid, "SIGSTOP");
    expect((await down()).code).toBe(0);
    await expectNothingLeft(report);
    // A state file from before a crash, whose pid now belongs to this test.
    const state = {
      version: 1,
      supervisor: { pid: process.pid, start: "an earlier boot:1" },
      stopping: false,
      children: [],
    };
    mkdirSync(join(files.dataDir, "run"));
    writeFileSync(files.stateFile, JSON.stringify(state));
    const ran = await down();
    expect([ran.code, ran.out]).toEqual([0, expect.stringMatching(/^no cluster is running/)]);
  });

  it("stop everything if a coordinator does not start, and name its error and its log", async () => {
    extra = { FAKE_COORDINATOR_FAILS: "c2" };
    const ran = await triad(...upArgs());
    expect([ran.code, ran.out]).toEqual([1, ""]);
    expect(ran.err).toContain(
      `error TRIAD_UP_FAILED: c2 died 5 times (exit 1): error TRIAD_STORE_CORRUPT: as told (log: ${files.logFile("c2")})`,
    );
    expect(runningProcesses(files)).toEqual([]);
    expect(files.bootstrapped).toBe(false);
  });

  it("start a known cluster without one coordinator, with a warning that names it and its error", async () => {
    await up();
    await eventually("the mark that all were ready once", () => files.bootstrapped);
    await down();
    extra = { FAKE_COORDINATOR_FAILS: "c2" };
    const ran = await triad(...upArgs());
    expect(ran.code).toBe(0);
    expect(ran.err).toMatch(
      /warning: the cluster runs without one of its coordinators: c2 died \d+ times .*TRIAD_STORE_CORRUPT/,
    );
    expect((JSON.parse(ran.out) as Report).pids.workers).toHaveLength(2);
  });

  it("run in the foreground until SIGINT, and then leave no process behind", async () => {
    const { child, ended } = await upInForeground();
    const report = await new Promise<Report>((resolve) =>
      child.stdout.on("data", (chunk: Buffer) =>
        resolve(JSON.parse(chunk.toString("utf8")) as Report),
      ),
    );
    expect(child.exitCode).toBeNull();
    child.kill("SIGINT");
    expect(await ended).toBe(0);
    await expectNothingLeft(report);
  });

  it("run in the foreground although their output is closed", async () => {
    const { child, ended } = await upInForeground();
    child.stdout.destroy();
    child.stderr.destroy();
    // `up` releases the lock when everything has started. An earlier interrupt would cancel the
    // start.
    await eventually("all are up", () => files.bootstrapped && !isDataDirLocked(files.lockFile));
    expect(runningProcesses(files)).toHaveLength(7);
    expect(child.exitCode).toBeNull();
    child.kill("SIGINT");
    expect(await ended).toBe(0);
    expect(runningProcesses(files)).toEqual([]);
  });
});

describe("scale workers", () => {
  it("follows the latest command, and an earlier one that was still waiting fails", async () => {
    extra = { TRIAD_COORDINATORS: "1" };
    await up();
    const scale = (n: string): Promise<Ran> =>
      triad("scale", "workers", n, "--data-dir", files.dataDir);
    const hold = join(folder, "hold");
    writeFileSync(hold, "");
    const overtaken = scale("3");
    await eventually("a third worker is started, and not up yet", () => pidOf("w3"));
    const latest = scale("4");
    const { code, err } = await overtaken;
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(/another `triad scale workers` changed the number to 4/),
    ]);
    rmSync(hold);
    expect((await latest).code).toBe(0);
  });

  it("adds workers with new ids, drains the newest ones, and replaces one that was drained", async () => {
    extra = { TRIAD_COORDINATORS: "1" };
    const report = await up();
    const four = JSON.parse(
      (await triad("scale", "workers", "4", "--data-dir", files.dataDir, "--json")).out,
    ) as {
      workers: { id: string; pid: number }[];
    };
    expect(four.workers.map(({ id }) => id)).toEqual(["w1", "w2", "w3", "w4"]);
    expect(four.workers.slice(0, 2).map(({ pid }) => pid)).toEqual(report.pids.workers);
    expect((await triad("scale", "workers", "1", "--data-dir", files.dataDir)).code).toBe(0);
    expect(lines("ends.log").toSorted()).toEqual(["w2", "w3", "w4"]);
    for (const { pid } of four.workers.slice(1)) expect(startOf(pid)).toBeUndefined();
    const drained = report.pids.workers[0] ?? 0;
    // Like a real worker after POST /v1/workers/w1/drain: it exits with 0.
    process.kill(drained, "SIGTERM");
    await eventually("a worker with another id replaces it", () => pidOf("w2"));
    expect([startOf(drained), pidOf("w1")]).toEqual([undefined, undefined]);
  });
});

describe("triad up refuses", () => {
  let taken: Server | undefined;
  afterEach(() => taken?.close());
  const untouched = (): void => expect(existsSync(files.dataDir)).toBe(false);

  it("a port that is in use", async () => {
    taken = createServer();
    await new Promise<void>((resolve) => taken?.listen(base + 1, "127.0.0.1", resolve));
    const ran = await triad(...upArgs());
    expect([ran.code, ran.err]).toEqual([
      1,
      expect.stringMatching(
        new RegExp(`^error TRIAD_PORT_TAKEN: can't listen on 127\\.0\\.0\\.1, port ${base + 1}: `),
      ),
    ]);
    untouched();
  });

  it("a missing or invalid team file", async () => {
    const broken = join(folder, "broken.ts");
    writeFileSync(broken, "export default {");
    const empty = join(folder, "empty.ts");
    writeFileSync(empty, "export const x = 1;");
    for (const [team, code] of [
      [join(folder, "none.ts"), "TRIAD_TEAM_NOT_FOUND"],
      [empty, "TRIAD_TEAM_INVALID"],
      [broken, "TRIAD_[A-Z_]+"],
    ] as const) {
      const ran = await triad(...upArgs().map((word) => (word === TEAM ? team : word)));
      expect([ran.code, ran.out]).toEqual([1, ""]);
      expect(ran.err).toMatch(new RegExp(`^error ${code}: .*\n$`));
    }
    untouched();
  });

  it("an unreachable nats-server, or no installed one", async () => {
    const away = await triad(...upArgs("--nats", `nats://127.0.0.1:${base}`));
    expect([away.code, away.err]).toEqual([
      1,
      expect.stringMatching(/^error TRIAD_NATS_UNREACHABLE: /),
    ]);
    extra = { PATH: "/nonexistent" };
    const missing = await triad(...upArgs());
    expect([missing.code, missing.err]).toEqual([
      1,
      expect.stringMatching(/^error TRIAD_NATS_MISSING: .*apt-get/),
    ]);
    untouched();
  });

  it("to start if another `up` started the cluster while this one was checking its team", async () => {
    const slow = join(folder, "slow-team.ts");
    const [seen, go] = [join(folder, "seen"), join(folder, "go")];
    writeFileSync(
      slow,
      `import { existsSync, writeFileSync } from "node:fs";
       import team from ${JSON.stringify(pathToFileURL(TEAM).href)};
       writeFileSync(${JSON.stringify(seen)}, "");
       while (!existsSync(${JSON.stringify(go)})) await new Promise((resolve) => setTimeout(resolve, 20));
       export default team;`,
    );
    // On other, free ports, so that the two conflict only in the data directory.
    const second = triad(
      ...upArgs().map((word) =>
        word === TEAM ? slow : word === String(base) ? String(base + 10) : word,
      ),
    );
    await eventually("the second one checks its team", () => existsSync(seen));
    const first = await up();
    writeFileSync(go, "");
    const ran = await second;
    expect([ran.code, ran.err]).toEqual([
      1,
      expect.stringMatching(/^error TRIAD_CLUSTER_RUNNING: /),
    ]);
    expect(runningProcesses(files)).toHaveLength(7);
    expect((await triad("status", "--data-dir", first.dataDir, "--json")).code).toBe(0);
  });

  it("to start while another `up` is starting the cluster", async () => {
    using _held = acquireDataDirLock(files.lockFile);
    const ran = await triad(...upArgs());
    expect([ran.code, ran.err]).toEqual([
      1,
      expect.stringMatching(
        /^error TRIAD_CLUSTER_RUNNING: process \d+ is already using the data directory/,
      ),
    ]);
    // Still ours: the other process did not remove it.
    expect(isDataDirLocked(files.lockFile)).toBe(true);
  });
});
