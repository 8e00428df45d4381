/**
 * Tests the doctor: each check at its limits, and the whole command without a cluster or a
 * nats-server.
 */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { ClusterView } from "@triad/client";
import { DISCOVER_SUBJECT, encodeMessage } from "@triad/protocol";
import { connectNats } from "@triad/protocol/nats";
import { NatsServer } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ClusterFiles, mintIdentity } from "../src/cluster/cluster-files.ts";
import { checkServers, judgeServer } from "../src/doctor/bus.ts";
import { type CoordinatorProbe, judgeCluster, probeCoordinator } from "../src/doctor/cluster.ts";
import { checkDisk, judgeDisk, percentile } from "../src/doctor/disk.ts";
import { type Finding, sizeText } from "../src/doctor/finding.ts";
import { checkPorts, judgeClock, judgeMemory, judgeOpenFiles } from "../src/doctor/machine.ts";
import { judgeRoutes } from "../src/doctor/nats-routes.ts";
import { compareVersions, judgeRuntime } from "../src/doctor/runtime.ts";
import { writeState } from "../src/supervisor/state-file.ts";
import { runTriad } from "./run-triad.ts";

let folder = "";
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "triad doctor "));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/**
 * `check status` of each finding. Also checks that there is advice exactly where the status is not
 * ok.
 */
function short(findings: readonly Finding[]): string[] {
  for (const { status, advice } of findings) expect(advice === undefined).toBe(status === "ok");
  return findings.map(({ check, status }) => `${check} ${status}`);
}

/** A port without a listener: its server has just been closed. */
async function closedPort(): Promise<number> {
  const server = createTcpServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
}

describe("the doctor's check of Node", () => {
  it("compares versions by their numbers", () => {
    expect(compareVersions("22.18.0", "22.18")).toBe(0);
    expect(compareVersions("22.9.0", "22.18")).toBeLessThan(0);
    expect(compareVersions("2.10.0-beta.1", "2.9.10")).toBeGreaterThan(0);
  });

  it("fails for a version that is too old, and warns about one that is not the tested one", () => {
    const judge = (version: string): string[] =>
      short([judgeRuntime({ version, oldest: "22.18", pinned: "26.10.0" })]);
    expect([judge("20.19.0"), judge("24.1.0"), judge("26.10.0")].flat()).toEqual([
      "runtime fail",
      "runtime warn",
      "runtime ok",
    ]);
  });
});

describe("the doctor's check of nats-server", () => {
  const info = {
    version: "2.11.0",
    maxPayloadBytes: 1_048_576,
    authRequired: true,
    jetStream: false,
  };
  const at = { shown: "nats://bus:4222", where: "from your settings", host: "bus", rttMs: 3 };

  it("judges maximum payload, version, password and round-trip time", () => {
    expect(short(judgeServer(info, at))).toEqual(["nats ok"]);
    expect(short(judgeServer({ ...info, maxPayloadBytes: 65_536 }, at))).toEqual(["nats fail"]);
    expect(
      short(judgeServer({ ...info, version: "2.8.4", authRequired: false }, { ...at, rttMs: 900 })),
    ).toEqual(["nats warn", "nats warn", "nats warn"]);
    expect(
      short(judgeServer({ ...info, authRequired: false }, { ...at, host: "127.0.0.1" })),
    ).toEqual(["nats ok"]);
    expect(
      short(
        judgeServer({ ...info, authRequired: false }, { ...at, host: "127.0.0.1", hasToken: true }),
      ),
    ).toEqual(["nats warn"]);
  });

  it("names the servers that lost the routes between them", async () => {
    await using one = await NatsServer.start();
    await using other = await NatsServer.start();
    const connection = await connectNats(other.url, { name: "c2", timeoutMs: 2_000 });
    connection.subscribe(DISCOVER_SUBJECT, {
      callback: (_error, message) => {
        message.respond(
          encodeMessage({
            kind: "discovered",
            cluster: "x",
            id: "c2",
            leader: "c2",
            term: 1,
            http: "",
          }),
        );
      },
    });
    await connection.flush();
    const found = (await checkServers(`${one.url},${other.url}`, "from your settings")).find(
      ({ check }) => check === "nats routes",
    );
    await connection.close();
    expect(found).toMatchObject({
      status: "warn",
      found: expect.stringContaining(`${one.url} reaches no coordinator; ${other.url} reaches c2`),
    });
    expect(
      judgeRoutes(
        new Map([
          ["a", ["c1", "c2"]],
          ["b", ["c1", "c2"]],
        ]),
      ),
    ).toBeUndefined();
  });

  it("uses the credentials in the address and never prints them", async () => {
    const server = createTcpServer((socket) => {
      socket.on("error", () => undefined);
      socket.write(
        'INFO {"version":"2.10.1","max_payload":1048576,"auth_required":true,"jetstream":true}\r\n',
      );
      socket.on("data", (data) =>
        socket.write(
          data.toString().includes('"pass":"secret"')
            ? "PONG\r\n"
            : "-ERR 'Authorization Violation'\r\n",
        ),
      );
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const port = (server.address() as AddressInfo).port;
    try {
      const [good] = await checkServers(`nats://me:secret@127.0.0.1:${port}`, "from your settings");
      expect(good).toMatchObject({ status: "ok", values: { version: "2.10.1", jetStream: true } });
      const [bad] = await checkServers(`nats://me:wrong@127.0.0.1:${port}`, "from your settings");
      expect(bad).toMatchObject({
        status: "fail",
        found: expect.stringContaining("refused the credentials"),
      });
      expect(JSON.stringify([good, bad])).not.toMatch(/secret|wrong/);
    } finally {
      server.close();
    }
  });
});

describe("the doctor's check of the disk", () => {
  const good = { folder: "/data", kind: 0xef53, freeBytes: 50e9, syncMs: [0.2, 0.3, 0.4] };

  it("judges the time of a sync, the free space and the type of file system", () => {
    const judge = (more: Partial<typeof good>): string[] => short(judgeDisk({ ...good, ...more }));
    expect(judge({})).toEqual(["disk ok", "space ok"]);
    expect(judge({ syncMs: [30, 40, 50] })).toEqual(["disk warn", "space ok"]);
    expect(judge({ syncMs: [400, 500] })).toEqual(["disk fail", "space ok"]);
    expect(judge({ syncMs: [0.001] })).toEqual(["disk warn", "space ok"]);
    expect(judge({ freeBytes: 1e9 })).toEqual(["disk ok", "space warn"]);
    expect(judge({ freeBytes: 1e6 })).toEqual(["disk ok", "space fail"]);
    expect(judge({ kind: 0x6969 })).toEqual(["disk ok", "space ok", "file system fail"]);
    expect(judge({ kind: 0x01021994 })).toEqual(["disk ok", "space ok", "file system warn"]);
  });

  it("measures the disk of the data directory and leaves no files", () => {
    const [syncs, space] = checkDisk(join(folder, "not", "there", "yet"));
    expect(syncs?.values).toMatchObject({ folder });
    expect(syncs?.values?.["samples"]).toBeGreaterThan(0);
    expect(space?.values).toMatchObject({ folder });
    expect(readdirSync(folder)).toEqual([]);
    expect(percentile([1, 2, 3, 4], 0.5)).toBe(3);
    expect(percentile([1], 0.99)).toBe(1);
  });
});

describe("the doctor's check of the machine", () => {
  it("judges clock, open files and memory by their limits", () => {
    expect(short([judgeClock(2), judgeClock(-900)])).toEqual(["clock ok", "clock warn"]);
    expect(
      short([judgeOpenFiles(Number.POSITIVE_INFINITY), judgeOpenFiles(1_024), judgeOpenFiles(64)]),
    ).toEqual(["open files ok", "open files warn", "open files fail"]);
    expect(short([judgeMemory(8e9), judgeMemory(6e8), judgeMemory(1e8)])).toEqual([
      "memory ok",
      "memory warn",
      "memory fail",
    ]);
    expect([sizeText(512), sizeText(1_536), sizeText(5 * 1024 ** 3)]).toEqual([
      "512 B",
      "1.5 KiB",
      "5.0 GiB",
    ]);
  });

  it("names ports that are in use", async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    expect(await checkPorts("127.0.0.1", [port])).toMatchObject({
      status: "fail",
      found: expect.stringContaining(String(port)),
    });
    await new Promise((resolve) => server.close(resolve));
    expect(await checkPorts("127.0.0.1", [port])).toMatchObject({ status: "ok" });
  });
});

const coordinator = (
  id: string,
  more: Partial<ClusterView["coordinators"][number]> = {},
): ClusterView["coordinators"][number] => ({
  id,
  pid: 1,
  role: id === "c1" ? "leader" : "follower",
  term: 3,
  commitIndex: 100,
  appliedIndex: 100,
  http: `http://${id}`,
  stateHash: "aa",
  ...more,
});
const view = (more: Partial<ClusterView> = {}): ClusterView => ({
  cluster: "triad-x",
  leader: "c1",
  term: 3,
  coordinators: [coordinator("c1"), coordinator("c2"), coordinator("c3")],
  workers: [{ id: "w1", pid: 2, state: "up", threads: 2, agents: 3, inFlight: 0, http: "" }],
  tasks: { running: 0, completed: 0, failed: 0 },
  ...more,
});
const look = (id: string, more: Partial<CoordinatorProbe> = {}): CoordinatorProbe => ({
  http: `http://${id}`,
  view: view(),
  version: "1.0.0",
  clockMs: { least: -400, most: 600 },
  ...more,
});
const { view: _, ...silent } = look("c3", { problem: "ECONNREFUSED" });

describe("the doctor's check of a cluster", () => {
  const worst = (looks: readonly CoordinatorProbe[]): string[] =>
    short(judgeCluster(looks)).filter((line) => !line.endsWith(" ok"));

  it("reports a healthy cluster as ok", () => {
    const all = ["c1", "c2", "c3"].map((id) => look(id));
    expect(short(judgeCluster(all))).toEqual(
      ["cluster", "leader", "lag", "state", "workers", "versions", "clocks"].map(
        (check) => `${check} ok`,
      ),
    );
  });

  it("finds each kind of problem", () => {
    const with3 = (third: CoordinatorProbe): CoordinatorProbe[] => [look("c1"), look("c2"), third];
    const seen = (more: Partial<ClusterView>): CoordinatorProbe[] =>
      ["c1", "c2", "c3"].map((id) => look(id, { view: view(more) }));
    expect(worst(with3(silent))).toEqual(["cluster warn"]);
    expect(worst([look("c1"), silent, silent])).toEqual(["cluster fail"]);
    expect(short(judgeCluster([silent, silent]))).toEqual(["cluster fail"]);
    expect(short(judgeCluster([{ ...silent, unauthorized: true }]))).toEqual(["cluster fail"]);
    expect(worst(seen({ leader: null }))).toEqual(["leader fail"]);
    expect(worst(with3(look("c3", { view: view({ leader: "c3" }) })))).toEqual(["leader warn"]);
    expect(
      worst(
        seen({
          coordinators: [
            coordinator("c1", { commitIndex: 9_000 }),
            coordinator("c2"),
            coordinator("c3"),
          ],
        }),
      ),
    ).toEqual(["lag warn"]);
    expect(
      worst(
        seen({
          coordinators: [
            coordinator("c1"),
            coordinator("c2"),
            coordinator("c3", { stateHash: "bb" }),
          ],
        }),
      ),
    ).toEqual(["state fail"]);
    expect(worst(seen({ workers: [] }))).toEqual(["workers fail"]);
    expect(worst(with3(look("c3", { version: "1.1.0" })))).toEqual(["versions warn"]);
    expect(worst(with3(look("c3", { clockMs: { least: 8_000, most: 9_000 } })))).toEqual([
      "clocks warn",
    ]);
  });

  it("does not count a coordinator that is gone among those with the same state", () => {
    const coordinators = [
      coordinator("c1"),
      coordinator("c2"),
      coordinator("c3", { role: "down", log: "/logs/c3.log" }),
    ];
    const findings = judgeCluster([
      look("c1", { view: view({ coordinators }) }),
      look("c2", { view: view({ coordinators }) }),
      silent,
    ]);
    const found = (check: string): Finding | undefined =>
      findings.find((finding) => finding.check === check);
    expect(found("state")?.found).toBe("2 coordinators have the same state hash");
    expect(found("cluster")?.advice).toContain("`/logs/c3.log`");
    // It died a moment ago, and the others have not noticed yet.
    expect(
      judgeCluster([look("c1"), look("c2"), silent]).find(({ check }) => check === "state")?.values,
    ).toEqual({ compared: 2 });
  });

  it("does not compare states of coordinators that have applied different entries", () => {
    const coordinators = [
      coordinator("c1", { stateHash: "aa" }),
      coordinator("c2", { appliedIndex: 99, stateHash: "bb" }),
    ];
    expect(
      short(judgeCluster([look("c1", { view: view({ coordinators }) })])).join(),
    ).not.toContain("state");
  });

  it("reads the cluster over HTTP, and distinguishes a missing token from an unreachable coordinator", async () => {
    const server = createServer((request, response) => {
      if (request.headers.authorization !== "Bearer word") response.writeHead(401).end("{}");
      else
        response
          .setHeader("content-type", "application/json")
          .setHeader("triad-api-version", "1.0.0")
          .end(JSON.stringify(view()));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    try {
      const found = await probeCoordinator(url, "word");
      expect(found).toMatchObject({ version: "1.0.0", view: { cluster: "triad-x" } });
      expect(found.clockMs?.least).toBeLessThanOrEqual(0);
      expect(found.clockMs?.most).toBeGreaterThanOrEqual(0);
      expect(await probeCoordinator(url, undefined)).toMatchObject({
        unauthorized: true,
        problem: "answered with status 401",
      });
    } finally {
      await new Promise((resolve) => {
        server.close(resolve);
        server.closeAllConnections();
      });
    }
    expect(await probeCoordinator(url, undefined)).toMatchObject({
      problem: expect.stringMatching(/ECONNREFUSED|closed/),
    });
  });
});

describe("triad doctor", () => {
  it("fails without a nats-server and says how to install it", async () => {
    const ran = await runTriad(["doctor", "--http", "24107"], {
      cwd: folder,
      env: { PATH: folder },
    });
    expect([ran.code, ran.err]).toEqual([1, ""]);
    expect(ran.out).toMatch(/^fail {2}nats .*no nats-server on PATH/m);
    expect(ran.out).toMatch(/→ Debian and Ubuntu: apt-get install nats-server/);
    expect(ran.out).toMatch(/^ok {4}cluster .*no cluster was started here yet/m);
  });

  it("accepts a stopped cluster, but not a crashed one or an address without an answer", async () => {
    const files = new ClusterFiles(join(folder, "down"));
    files.writeIdentity(mintIdentity(["http://127.0.0.1:24111"]));
    const ran = await runTriad(["doctor", "--data-dir", files.dataDir], { cwd: folder });
    expect(ran.out).toMatch(/^ok {4}cluster .*the cluster is stopped; `triad up` starts it/m);
    expect(ran.out).toMatch(/^ok {4}ports .*24111/m);
    // A state file without any live process, as after a crash.
    mkdirSync(dirname(files.stateFile));
    const supervisor = { pid: 1, start: "another boot:1" };
    writeState(files.stateFile, { version: 1, supervisor, stopping: false, children: [] });
    const died = await runTriad(["doctor", "--data-dir", files.dataDir], { cwd: folder });
    expect([died.code, died.out]).toEqual([
      1,
      expect.stringMatching(
        /^fail {2}cluster .*ended without `triad down`.*\n.*run `triad up` to start it again/m,
      ),
    ]);
    const named = await runTriad(["doctor", "--url", `http://127.0.0.1:${await closedPort()}`], {
      cwd: folder,
    });
    expect(named.out).toMatch(/^fail {2}cluster .*no coordinator answers/m);
  });

  it("prints JSON, and refuses an invalid flag with a message of one line", async () => {
    const url = `nats://127.0.0.1:${await closedPort()}`;
    const ran = await runTriad(["doctor", "--json", "--nats", url], { cwd: folder });
    const report = JSON.parse(ran.out) as { ok: boolean; failures: number; checks: Finding[] };
    expect([ran.code, report.ok, report.failures > 0]).toEqual([1, false, true]);
    expect(report.checks.find(({ check }) => check === "nats")).toMatchObject({
      status: "fail",
      values: { url },
    });
    const wrong = await runTriad(["doctor", "--nats", "bus:4222"], { cwd: folder });
    expect([wrong.code, wrong.out, wrong.err.trimEnd().split("\n").length]).toEqual([2, "", 1]);
  });
});
