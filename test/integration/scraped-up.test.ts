/**
 * A real Prometheus with deploy/prometheus/prometheus.yml, against `triad up`. Only the ports and
 * the times differ.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createTestServer, eventually, freePorts, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { START_MS } from "./support/orders-cluster.ts";

const shipped = (name: string): string =>
  readFileSync(join(import.meta.dirname, "../../deploy/prometheus", name), "utf8");
/** A busy machine may cause these. Other tests write to the same disk. */
const OF_MACHINE = /^Triad(EventLoopLag|CommitSlow|FsyncSlow|LeaderBehind|DiskFillsUp)$/;
const TEAM = join(import.meta.dirname, "teams", "limited.ts");
const MANUAL = readFileSync(join(import.meta.dirname, "../../docs/production/clusters.md"), "utf8");
const KEDA_QUERIES = MANUAL.match(/(?<=query: >-).*?(?=threshold:)/gs) ?? [];
const WITHIN = { withinMs: 60_000 };

let isModelAway = false;
/** A simulated model. It makes the clerk call its tool once, and never answers anybody else. */
const model = createTestServer(async (request, response) => {
  if (!request.url?.startsWith("/clerk")) return;
  if (isModelAway) return void response.writeHead(503).end();
  const hasResult = (await text(request)).includes('"role":"tool"');
  const call = {
    index: 0,
    id: "1",
    type: "function",
    function: { name: "lookUp", arguments: "{}" },
  };
  const choice = hasResult
    ? { delta: { content: "Sorry." }, finish_reason: "stop" }
    : { delta: { tool_calls: [call] }, finish_reason: "tool_calls" };
  response.writeHead(200, { "content-type": "text/event-stream" });
  response.end(`data: ${JSON.stringify({ choices: [choice] })}\n\ndata: [DONE]\n\n`);
});
const modelUrl = (): string => `http://127.0.0.1:${(model.address() as AddressInfo).port}`;
let cluster: TestCluster;
let prometheus: ChildProcess;
let api: string;

async function labelsOf(query: string, label: string): Promise<readonly string[]> {
  const answer = await fetch(`${api}/api/v1/query?query=${encodeURIComponent(query)}`);
  const { data } = (await answer.json()) as {
    data: { result: { metric: Record<string, string> }[] };
  };
  return data.result.map(({ metric }) => metric[label] ?? "").sort();
}

const firing = async (): Promise<readonly string[]> =>
  (await labelsOf('ALERTS{alertstate="firing",cluster="main"}', "alertname")).filter(
    (name) => !OF_MACHINE.test(name),
  );

function until(
  read: () => Promise<readonly string[]>,
  wanted: readonly string[],
): Promise<unknown> {
  return eventually(
    `Prometheus has [${wanted}]`,
    async () => expect(await read()).toEqual(wanted) ?? true,
    WITHIN,
  );
}

const workers = (): Promise<readonly string[]> =>
  labelsOf('up{job="triad-worker",cluster="main"}', "instance");

beforeAll(async () => {
  await once(model.listen(0, "127.0.0.1"), "listening");
  const env = { MODEL_URL: modelUrl() };
  cluster = await TestCluster.start({ team: TEAM, coordinators: 1, workers: 1, env });
  const { host } = new URL(cluster.info.http[0] ?? "");
  const config = shipped("prometheus.yml")
    .replace(/, "127.0.0.1:7071", "127.0.0.1:7072"/, "")
    .replaceAll("127.0.0.1:7070", host);
  writeFileSync(join(cluster.folder, "prometheus.yml"), config.replaceAll(": 5s", ": 1s"));
  const rules = shipped("rules.yml").replaceAll("[2m]", "[4s]");
  writeFileSync(join(cluster.folder, "rules.yml"), rules.replaceAll(/for: \d+[sm]/g, "for: 2s"));
  const address = `127.0.0.1:${await freePorts(1)}`;
  api = `http://${address}`;
  const flags = [
    "--config.file=prometheus.yml",
    "--storage.tsdb.path=tsdb",
    `--web.listen-address=${address}`,
  ];
  prometheus = spawn("prometheus", flags, { cwd: cluster.folder, stdio: "ignore" });
}, START_MS);

afterAll(async () => {
  if (prometheus?.kill("SIGKILL")) await once(prometheus, "exit");
  model.close().closeAllConnections();
  await cluster?.[Symbol.asyncDispose]();
}, START_MS);

it("finds the workers after each `triad scale`, and fires no alert", {
  timeout: 240_000,
}, async () => {
  await until(workers, ["w1"]);
  for (const wanted of [["w1", "w2"], ["w1"]]) {
    expect(
      (
        await cluster.cli([
          "scale",
          "workers",
          String(wanted.length),
          "--data-dir",
          cluster.dataDir,
        ])
      ).code,
    ).toBe(0);
    await until(workers, wanted);
    await until(() => labelsOf('up{job="triad-worker"} == 1', "instance"), wanted);
    await until(firing, []);
  }
});

it("says that more workers would help while a step computes", { timeout: 180_000 }, async () => {
  const { task } = await cluster.submit({ input: "Compute.", to: "computer" });
  await until(firing, ["TriadWorkersBusy"]);
  expect(await labelsOf(`${KEDA_QUERIES[0]} > 0`, "none")).toHaveLength(1);
  await cluster.ask("DELETE", `/v1/tasks/${task}`);
  await until(firing, []);
});

it("says that more workers would not help while calls wait for a model, and that a disk is below its reserve", {
  timeout: 240_000,
}, async () => {
  const tasks = await Promise.all([1, 2].map(() => cluster.submit({ input: "Ask.", to: "asker" })));
  await until(firing, ["TriadModelLimitReached"]);
  for (const { task } of tasks) await cluster.ask("DELETE", `/v1/tasks/${task}`);
  await until(firing, []);

  await cluster.down();
  await cluster.up({ TRIAD_DISK_RESERVE_BYTES: String(2 ** 48) });
  await until(firing, ["TriadDiskFull", "TriadFault"]);
  await cluster.down();
  await cluster.up();
});

it("alerts on an empty pool, a tool whose first calls fail, and a model that is away", {
  timeout: 240_000,
}, async () => {
  const readFaults = (kind: string) => () =>
    labelsOf(`ALERTS{alertstate="firing",alertname="TriadFault",kind="${kind}"}`, "name");

  await cluster.submit({ input: "Paint.", to: "painter" });
  await until(readFaults("pool"), ["gpu"]);
  // KEDA would ask for more than the one worker.
  await until(() => labelsOf(`(${KEDA_QUERIES[1]}) > 1`, "none"), [""]);

  await Promise.all(Array.from({ length: 10 }, () => cluster.submit({ input: "7", to: "clerk" })));
  await until(readFaults("tool"), ["lookUp"]);

  isModelAway = true;
  await cluster.submit({ input: "8", to: "clerk" });
  await until(readFaults("outage"), [expect.stringContaining("caller")]);
});

it("alerts on the crash of a worker that is up again at once", { timeout: 120_000 }, async () => {
  const readCrashed = () =>
    labelsOf('ALERTS{alertstate="firing",alertname="TriadWorkerCrashed"}', "name");
  expect(await readCrashed()).toEqual([]);
  await cluster.killWorker("w1");
  await cluster.steady();
  await until(readCrashed, ["w1"]);
});
