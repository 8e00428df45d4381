/**
 * Tests an upgrade from a release before the previous one. Its processes can't work together with
 * this version, so the cluster is stopped once. Every other way ends with a message that says so,
 * and does no harm. `scripts/test released` runs this.
 */
import { spawn } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FEATURE_LEVEL, SERVED_LEVEL_MIN } from "@triad/protocol";
import { eventually, freePorts, strike, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Installation } from "../integration/support/installation.ts";
import { Orders, START_MS, teamFile } from "../integration/support/orders-cluster.ts";

const HOPS = { hops: 3 };

/** The hash of each file in a folder. */
const contentsOf = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(
      ({ parentPath, name }) =>
        `${join(parentPath, name)} ${hash("sha256", readFileSync(join(parentPath, name)))}`,
    );

describe.each([
  "ebfefac",
  "b9559bf",
  "833c77cc",
  "c4d135e1",
  "9db61c2e",
  "6bba3ddb",
  "435af713",
  "8654363c",
  "b6b20b4d",
])("an upgrade from %s", (release) => {
  let installation: Installation;
  let cluster: TestCluster;
  let orders: Orders;
  let team: string;
  let oldTask: string;
  const triad = (...args: readonly string[]): ReturnType<TestCluster["cli"]> =>
    cluster.cli([...args, "--data-dir", cluster.dataDir], START_MS);
  const level = async (): Promise<number> =>
    ((await cluster.ask("GET", "/v1/cluster")).json as { level: number }).level;

  beforeAll(async () => {
    installation = new Installation(release);
    await installation.prepare();
    team = installation.add(teamFile("orders"));
    // The first release does not support limits for a model.
    writeFileSync(
      team,
      readFileSync(team, "utf8").replace('"limited", { concurrency: 2 }', '"limited"'),
    );
    cluster = await TestCluster.start({
      main: installation.main,
      team,
      workers: 1,
      env: installation.env,
    });
    orders = new Orders(cluster);
    oldTask = (await orders.run("walking", HOPS)).task;
    installation.install("current");
  }, START_MS);

  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    installation?.[Symbol.dispose]();
  }, START_MS);

  it("is refused by `triad restart`, and a single new coordinator stops while the others go on", async () => {
    expect(await triad("restart")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("nothing was restarted"),
    });
    const follower = (await cluster.steady()).coordinators.find(({ role }) => role === "follower");
    if (follower === undefined) throw new Error("no follower");
    strike(follower.pid, "SIGTERM");
    await eventually("the new coordinator says why it stops", () =>
      orders.log(follower.id).includes("Stop all coordinators once"),
    );
    expect(await orders.run("walking", HOPS)).toMatchObject({ status: "completed" });
  });

  it("does not raise a level that is held, and leaves the folder as it is", async () => {
    await cluster.down();
    const before = contentsOf(cluster.dataDir);
    const refusal = { code: 1, stderr: expect.stringContaining("Start without --hold-level") };
    expect(await triad("up", "--detach", "--team", team, "--hold-level")).toMatchObject(refusal);
    expect(contentsOf(cluster.dataDir)).toEqual(before);
  });

  it("works after one stop, also if a coordinator is lost", async () => {
    rmSync(join(cluster.dataDir, "c3"), { recursive: true });
    await cluster.up();
    expect(await level()).toBe(SERVED_LEVEL_MIN);
    expect(await orders.task(oldTask)).toMatchObject({ status: "completed" });
    expect(await orders.run("walking", HOPS)).toMatchObject({ status: "completed" });
    expect(await triad("coordinators", "replace", "c3")).toMatchObject({ code: 0 });
    cluster.followMembers();
    await eventually(
      "the level rises to the newest",
      async () => (await level()) === FEATURE_LEVEL,
    );
  });

  it("tells a worker of that release why it gets no steps", async () => {
    installation.install("released");
    const flags = [
      "--id",
      "old",
      "--team",
      team,
      "--threads",
      "1",
      "--nats",
      cluster.natsOf("worker"),
      "--http-port",
      `${await freePorts(1)}`,
    ];
    const worker = spawn(process.execPath, [installation.main, "worker", ...flags], {
      env: { ...process.env, ...installation.env },
    });
    const ended = once(worker, "exit");
    let said = "";
    for (const stream of [worker.stdout, worker.stderr])
      stream.on("data", (text) => (said += text));
    try {
      await eventually("the worker logs the refusal", () =>
        said.includes("more than one release older"),
      );
      expect((await cluster.view()).workers.map(({ id }) => id)).not.toContain("old");
    } finally {
      worker.kill("SIGKILL");
      await ended;
    }
  });
});
