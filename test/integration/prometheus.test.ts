/**
 * Tests a real Prometheus on a running cluster, with the files of deploy/. It must find every
 * documented metric and every value of the dashboard and the alerts, and an alert must fire when a
 * coordinator is killed. The image's entry starts the processes with its variables. scripts/test
 * skips this file with a message if Prometheus is missing.
 */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { eventually, freePorts } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { parse, stringify } from "yaml";
import { ContainerProcesses, type Running } from "./support/container-processes.ts";
import { DOCUMENTED_METRICS } from "./support/documented-metrics.ts";
import { START_MS, teamFile } from "./support/orders-cluster.ts";

const folder = resolve(import.meta.dirname, "../../deploy/prometheus");
const dashboardFile = resolve(import.meta.dirname, "../../deploy/grafana/dashboards/triad.json");
/** Shorter than in production, so that an alert fires sooner. */
const EVERY = "500ms";

let containers: ContainerProcesses;
let prometheus: Running;
let api: string;

interface ScrapeConfig {
  job_name: string;
  authorization?: { credentials_file: string };
  static_configs?: { targets: string[] }[];
  dns_sd_configs?: object[];
}
interface PrometheusConfig {
  global: { scrape_interval: string; evaluation_interval: string };
  scrape_configs: ScrapeConfig[];
}

const hostOf = (url: string): string => new URL(url).host;

/**
 * Writes deploy/prometheus/compose.yml with this cluster's addresses. Alerts fire after one second
 * instead of 15.
 */
function writeConfig(into: string): string {
  mkdirSync(into);
  const config = parse(readFileSync(join(folder, "compose.yml"), "utf8")) as PrometheusConfig;
  config.global = { scrape_interval: EVERY, evaluation_interval: EVERY };
  for (const job of config.scrape_configs) {
    if (job.authorization !== undefined) job.authorization.credentials_file = containers.tokenFile;
    const found = job.job_name === "triad-worker" ? [containers.worker] : containers.coordinators;
    delete job.dns_sd_configs;
    job.static_configs = [{ targets: found.map((one) => hostOf(one?.url ?? "")) }];
  }
  writeFileSync(join(into, "prometheus.yml"), stringify(config));
  writeFileSync(
    join(into, "rules.yml"),
    readFileSync(join(folder, "rules.yml"), "utf8").replace(/for: \d+s/g, "for: 1s"),
  );
  return join(into, "prometheus.yml");
}

async function asked<T>(path: string): Promise<T> {
  const answer = (await (
    await fetch(`${api}/api/v1/${path}`, { signal: AbortSignal.timeout(10_000) })
  ).json()) as { data: T };
  return answer.data;
}

interface Alert {
  readonly state: string;
  readonly labels: Readonly<Record<string, string>>;
}
/** Alerts that a busy machine may cause. */
const BUSY_MACHINE: ReadonlySet<string | undefined> = new Set([
  "TriadEventLoopLag",
  "TriadCommitSlow",
  "TriadFsyncSlow",
  "TriadLeaderBehind",
]);

const firing = async (): Promise<readonly Alert[]> =>
  (await asked<{ alerts: Alert[] }>("alerts")).alerts.filter(
    ({ state, labels }) => state === "firing" && !BUSY_MACHINE.has(labels["alertname"]),
  );

describe("the files for Prometheus", () => {
  const promtool = (...args: string[]) =>
    spawnSync("promtool", args, { cwd: folder, encoding: "utf8" });

  it.each([
    ["check", "config", "prometheus.yml"],
    ["check", "config", "--syntax-only", "compose.yml"],
    ["check", "rules", "rules.yml"],
    ["test", "rules", "rules.test.yml"],
  ])("pass promtool %s %s %s", (...args) => {
    const { status, stdout, stderr } = promtool(...args);
    expect(`${status} ${status === 0 ? "" : stdout + stderr}`).toBe("0 ");
  });

  it("have a test for every alert, which fails if the alert can't fire", () => {
    const names = [
      ...readFileSync(join(folder, "rules.yml"), "utf8").matchAll(/alert: (\w+)/g),
    ].map(([, name = ""]) => name);
    expect(names.length).toBeGreaterThanOrEqual(9);
    const tried = readFileSync(join(folder, "rules.test.yml"), "utf8");
    expect(names.filter((name) => !tried.includes(`alertname="${name}"`))).toEqual([]);

    const mute = mkdtempSync(join(tmpdir(), "triad rules "));
    onTestFinished(() => rmSync(mute, { recursive: true }));
    cpSync(folder, mute, { recursive: true });
    writeFileSync(
      join(mute, "rules.yml"),
      readFileSync(join(folder, "rules.yml"), "utf8").replace("> 0.25", "> 25"),
    );
    const judged = spawnSync("promtool", ["test", "rules", "rules.test.yml"], {
      cwd: mute,
      encoding: "utf8",
    });
    expect([judged.status, judged.stderr + judged.stdout]).toEqual([
      1,
      expect.stringContaining("TriadCommitSlow"),
    ]);
  });
});

describe("a cluster that Prometheus scrapes", () => {
  beforeAll(async () => {
    containers = await ContainerProcesses.start(teamFile("orders"));
    const [port] = [await freePorts(1)];
    api = `http://127.0.0.1:${port}`;
    const store = join(containers.folder, "tsdb");
    const flags = [
      `--config.file=${writeConfig(join(containers.folder, "prometheus"))}`,
      `--storage.tsdb.path=${store}`,
    ];
    prometheus = containers.run(
      "prometheus",
      [...flags, `--web.listen-address=127.0.0.1:${port}`],
      {},
      "prometheus",
    );
    await eventually(
      "every coordinator and the worker are ready",
      async () => {
        const ready = [...containers.coordinators, containers.worker].map(
          async (one) => (await fetch(`${one?.url}/readyz`)).status,
        );
        return (await Promise.all(ready)).every((status) => status === 200);
      },
      { withinMs: 40_000 },
    ).catch((error: unknown) => {
      const logs = [...containers.coordinators, containers.worker].map((one) =>
        one?.process.log.slice(-500),
      );
      throw new Error(logs.join("\n"), { cause: error });
    });
  }, START_MS);

  afterAll(() => containers?.[Symbol.asyncDispose](), START_MS);

  it("passes the image's health check, and refuses metrics without the token", async () => {
    for (const { url } of containers.coordinators) {
      expect(containers.healthy(new URL(url).port)).toBe(0);
      expect((await fetch(`${url}/metrics`)).status).toBe(401);
    }
    expect(containers.healthy(new URL(containers.worker?.url ?? "").port)).toBe(0);
    expect((await fetch(`${containers.worker?.url}/metrics`)).status).toBe(401);
    expect(containers.healthy(String(await freePorts(1)))).toBe(1);
  });

  it("has metrics that promtool accepts", async () => {
    for (const container of [containers.coordinators[0], containers.worker]) {
      const input = await (await containers.ask(`${container?.url}/metrics`)).text();
      expect(input).toContain("# TYPE triad_");
      const checked = spawnSync("promtool", ["check", "metrics"], { input, encoding: "utf8" });
      expect([checked.status, checked.stdout + checked.stderr]).toEqual([0, ""]);
    }
  });

  it("exports every documented metric", async () => {
    const [coordinator] = containers.coordinators;
    const body = JSON.stringify({
      input: JSON.stringify({ hops: 2 }),
      requires: { "walking-north": 1 },
    });
    const { task } = (await (
      await containers.ask(`${coordinator?.url}/v1/tasks`, { method: "POST", body })
    ).json()) as { task: string };
    const ended = (await (
      await containers.ask(`${coordinator?.url}/v1/tasks/${task}?wait=20s`)
    ).json()) as { status: string };
    expect(ended.status).toBe("completed");
    const score = JSON.stringify({ slotRecall: 0.5 });
    expect(
      (
        await containers.ask(`${coordinator?.url}/v1/tasks/${task}/feedback`, {
          method: "POST",
          body: score,
        })
      ).status,
    ).toBe(200);

    await eventually("Prometheus has scraped every documented metric", async () => {
      const known = await asked<Record<string, unknown>>("metadata");
      const missing = DOCUMENTED_METRICS.filter((name) => !(name in known));
      if (missing.length > 0) throw new Error(`missing: ${missing}`);
      return true;
    });
    const value = async (query: string): Promise<number> =>
      Number(
        (
          await asked<{ result: { value: [number, string] }[] }>(
            `query?query=${encodeURIComponent(query)}`,
          )
        ).result[0]?.value[1],
      );
    await eventually("the slot recall and the hand-off have arrived", async () => {
      return (
        (await value("sum(triad_slot_recall_sum)")) === 0.5 &&
        (await value("max(triad_handoffs_total)")) === 1
      );
    });
    // The coordinators are scraped at different times, so for a moment the new leader may still be
    // missing.
    await eventually(
      "one leader is seen",
      async () => (await value("sum(triad_raft_is_leader)")) === 1,
    );
  });

  it("has all metrics of the dashboard and the alerts, and the dashboard shows all of Triad's metrics", async () => {
    const known = new Set(Object.keys(await asked<object>("metadata")));
    const dashboard = JSON.parse(readFileSync(dashboardFile, "utf8")) as {
      panels: { title: string; targets?: { expr: string }[] }[];
    };
    const rules = parse(readFileSync(join(folder, "rules.yml"), "utf8")) as {
      groups: { rules: { expr: string }[] }[];
    };
    const drawn = dashboard.panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
    const all = [...drawn, ...rules.groups.flatMap((group) => group.rules.map(({ expr }) => expr))];
    expect(drawn.length).toBeGreaterThan(30);
    const unknown = all
      .flatMap((expr) => expr.match(/\b(?:triad|process|nodejs)_\w+/g) ?? [])
      .filter((name) => !known.has(name) && !known.has(name.replace(/_(?:bucket|sum|count)$/, "")));
    expect(unknown).toEqual([]);
    const pathOf = (expr: string, cell: string): string =>
      `query?query=${encodeURIComponent(expr.replaceAll("$__rate_interval", "1m").replaceAll("$cluster", cell))}`;
    for (const expr of all)
      expect([expr, (await fetch(`${api}/api/v1/${pathOf(expr, ".*")}`)).status]).toEqual([
        expr,
        200,
      ]);
    // This cluster has no label `cluster`. It is among all cells, and the panels of another cell
    // show nothing of it.
    const withData = async (cell: string): Promise<readonly string[]> => {
      const answers = await Promise.all(
        drawn.map((expr) => asked<{ result: readonly object[] }>(pathOf(expr, cell))),
      );
      return drawn.filter((_, i) => answers[i]?.result.length !== 0);
    };
    await eventually("the panels have data", async () => (await withData(".*")).length > 30);
    expect(await withData("other")).toEqual([]);
    // The dashboard must show every Triad metric that Prometheus has.
    const shown = drawn.join(" ");
    expect([...known].filter((name) => name.startsWith("triad_") && !shown.includes(name))).toEqual(
      [],
    );
  });

  it("causes no alert while it is healthy, and only TriadCoordinatorDown when a coordinator is killed", async () => {
    // Prometheus started before the cluster, so wait until its first alerts are over.
    await eventually("nothing fires", async () => {
      const early = await firing();
      if (early.length > 0) throw new Error(JSON.stringify(early));
      return true;
    });
    const views = await Promise.all(
      containers.coordinators.map(async ({ url }) =>
        (await containers.ask(`${url}/v1/cluster`)).json(),
      ),
    );
    const { leader } = views[0] as { leader: string };
    const victim = containers.coordinators[Number(leader.slice(1)) - 1];
    victim?.process.kill("SIGKILL");
    const alert = await eventually(
      "the alert fires",
      async () =>
        (await firing()).find(({ labels }) => labels["alertname"] === "TriadCoordinatorDown"),
      { withinMs: 30_000 },
    );
    expect(alert.labels).toMatchObject({
      severity: "critical",
      instance: hostOf(victim?.url ?? ""),
    });
    // The others have a leader again, so only the killed coordinator's alert fires.
    await eventually("nothing else fires", async () => {
      const others = (await firing()).filter(
        ({ labels }) => labels["alertname"] !== "TriadCoordinatorDown",
      );
      if (others.length > 0) throw new Error(JSON.stringify(others));
      return true;
    });
  });

  it("exits with 0 when its containers are stopped", async () => {
    const worker = containers.worker?.process;
    expect(await worker?.stop()).toBe(0);
    const alive = await Promise.all(containers.coordinators.map(({ process }) => process.stop()));
    expect(alive.toSorted()).toEqual([0, 0, "SIGKILL"]);
    expect(await prometheus.stop()).toBe(0);
  });
});
