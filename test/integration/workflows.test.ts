/**
 * Runs the programs of docs/agents/workflows.md on a cluster, with a simulated model, and kills a process
 * in the middle of each. `scripts/test workflows` runs them at their full size.
 */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join, resolve } from "node:path";
import { text as readText } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { createTestServer, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { sendCompletion, type WireRequest } from "../stories/world/chat-completions.ts";
import { START_MS } from "./support/orders-cluster.ts";

/** At full size, the command and the loop each take longer than their agent's five minutes. */
const SIZE =
  process.env["TRIAD_TEST_WORKFLOWS"] === "full"
    ? { topics: 200, documents: 9_000, drafts: 40, rewriteMs: 9_000, commandMs: 420_000 }
    : { topics: 20, documents: 300, drafts: 6, rewriteMs: 0, commandMs: 0 };
const JOB_MS = 240_000 + 3 * SIZE.commandMs;
const LONG_TEXT = "The tenant pays the rent on the first day of each month. ".repeat(1_000);

const root = resolve(import.meta.dirname, "../..");
const folder = mkdtempSync(join(root, ".examples-"));
let cluster: TestCluster;

/** The requests that the store and the model have got, by their kind. */
const seen = new Map<string, string[]>();
/** The request of each kind that is held until the worker has been killed. */
const HELD = { search: SIZE.topics, index: SIZE.documents / 2, rewrite: 2, started: 1 };
const killed = Promise.withResolvers<void>();
const listSeen = (kind: string): readonly string[] => seen.get(kind) ?? [];

async function note(kind: string, what = ""): Promise<void> {
  const requests = seen.get(kind) ?? [];
  seen.set(kind, requests);
  if (requests.push(what) === HELD[kind as keyof typeof HELD]) await killed.promise;
}

async function answerAsModel({ messages, tools = [] }: WireRequest): Promise<string | object> {
  const [all, last] = [JSON.stringify(messages), String(messages.at(-1)?.content)];
  const tool = tools[0]?.function.name;
  if (tool !== undefined && messages.at(-1)?.role !== "tool") {
    const call = { id: "call", function: { name: tool, arguments: '{"question":"bees"}' } };
    return { calls: [call] };
  }
  if (tool !== undefined) return note(tool === "build" ? "built" : "started").then(() => last);
  if (all.includes("List the topics")) {
    await note("plan");
    return JSON.stringify({ topics: Array.from({ length: SIZE.topics }, (_, n) => `topic ${n}`) });
  }
  if (all.includes("Find the facts"))
    return note("search").then(() => `NOTE ${LONG_TEXT.slice(0, 800)}`);
  if (all.includes("Write a report")) return `${all.match(/NOTE/g)?.length} notes`;
  const version = Number.parseInt(last, 10);
  if (all.includes("worst fault")) return version < SIZE.drafts ? "Too vague." : "GOOD";
  await note("rewrite");
  return pause(SIZE.rewriteMs, `${version + 1} ${LONG_TEXT}`);
}

const outside = createTestServer(async (request, response) => {
  const { url = "", headers } = request;
  const body = await readText(request);
  if (url.startsWith("/v1")) {
    const asked: WireRequest = JSON.parse(body);
    const answer = await answerAsModel(asked);
    const move = typeof answer === "string" ? { content: answer } : { content: "", ...answer };
    sendCompletion(asked, response, { ...move, tokens: 1 });
  } else if (url === "/documents") {
    response.end(JSON.stringify(Array.from({ length: SIZE.documents }, (_, n) => `d${n}`)));
  } else if (url.startsWith("/index")) {
    await note("index", `${url} ${headers["idempotency-key"]}`);
    response.end();
  } else response.end(LONG_TEXT);
});

/** Writes the page's files, and a team with all their agents. */
function writeTeam(modelUrl: string): string {
  const page = readFileSync(join(root, "docs/agents/workflows.md"), "utf8");
  const files = [...page.matchAll(/^```ts\n\/\/ (\w+)\.ts\n(.*?)^```/gms)];
  for (const [, name, code = ""] of files) writeFileSync(join(folder, `${name}.ts`), code);
  const lines = [
    'import { defineTeam } from "triad";',
    ...files.map(([, name]) => `import * as ${name} from "./${name}.ts";`),
    `const agents = [${files.map(([, name]) => name)}].flatMap(Object.values);`,
    `export default defineTeam({ name: "jobs", model: "${modelUrl}", agents });`,
  ];
  writeFileSync(join(folder, "team.ts"), lines.join("\n"));
  return join(folder, "team.ts");
}

beforeAll(async () => {
  await once(outside.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(outside.address() as AddressInfo).port}`;
  const script = "echo start >> starts; until [ -e finish ]; do sleep 0.2; done; echo passed";
  for (const [name, text] of Object.entries({ "build.sh": script, starts: "" }))
    writeFileSync(join(folder, name), text);
  cluster = await TestCluster.start({
    team: writeTeam(`openai-compatible:${url}/v1#simulated`),
    coordinators: 1,
    workers: 1,
    env: { STORE_URL: url, PROJECT_DIR: folder },
  });
}, START_MS);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  outside.close().closeAllConnections();
  rmSync(folder, { recursive: true, force: true });
}, START_MS);

it(
  "each job goes on after a kill, and repeats only the calls that were under way",
  async () => {
    const submit = async (to: string, input = "Go."): Promise<string> =>
      (await cluster.submit({ to, input })).task;
    const readOutput = async (task: string): Promise<string> => {
      const { output, error } = await cluster.outcome(task, JOB_MS);
      return output ?? JSON.stringify(error);
    };
    const countStarts = (): number =>
      readFileSync(join(folder, "starts"), "utf8").split("\n").length - 1;
    const isHeld = (kind: keyof typeof HELD): Promise<void> =>
      expect
        .poll(() => listSeen(kind).length, { timeout: JOB_MS })
        .toBeGreaterThanOrEqual(HELD[kind]);

    const indexer = await submit("indexer");
    await isHeld("index");
    const [desk, editor, builder] = await Promise.all([
      submit("desk"),
      submit("editor", `0 ${LONG_TEXT}`),
      submit("builder"),
    ]);
    await Promise.all([isHeld("search"), isHeld("rewrite"), isHeld("started")]);
    await expect.poll(countStarts).toBe(1);
    await cluster.killWorker();
    killed.resolve();
    // The first build holds the folder's lock, so the second starts only if it has ended.
    await expect.poll(countStarts).toBe(2);
    await pause(SIZE.commandMs);
    writeFileSync(join(folder, "finish"), "");

    expect(await readOutput(builder)).toContain("passed");
    expect(countStarts()).toBe(2);
    expect(await readOutput(await readOutput(desk))).toBe(`${SIZE.topics} notes`);
    expect(listSeen("plan")).toHaveLength(1);
    expect((await readOutput(editor)).trim()).toBe(`${SIZE.drafts} ${LONG_TEXT}`.trim());
    expect(listSeen("rewrite")).toHaveLength(SIZE.drafts + 1);
    expect(await readOutput(indexer)).toBe(`${SIZE.documents} documents are indexed.`);
    expect(listSeen("index")).toHaveLength(SIZE.documents + 1);
    expect(new Set(listSeen("index")).size).toBe(SIZE.documents);
  },
  JOB_MS,
);

async function startBuild(script: string): Promise<string> {
  writeFileSync(join(folder, "build.sh"), script);
  return (await cluster.submit({ to: "builder", input: "Go." })).task;
}

it("the model reads the exit code and the output's end of a failed build", async () => {
  const task = await startBuild("seq 9000; echo FAIL cart; echo broken >&2; exit 3");
  const { output } = await cluster.outcome(task, JOB_MS);
  expect(output).toMatch(/"exitCode":3.*FAIL cart.*broken/);
});

it("a cancel ends the children of a build", async () => {
  // If the cancel misses this child, it ends when the test's folder is removed.
  const child = "touch locked; while [ -e locked ]; do sleep 1; done";
  const task = await startBuild(`flock child.lock sh -c '${child}'; echo passed`);
  await expect.poll(() => existsSync(join(folder, "locked"))).toBe(true);
  const isChildAlive = (): boolean =>
    spawnSync("flock", ["--nonblock", "child.lock", "true"], { cwd: folder }).status !== 0;
  expect(isChildAlive()).toBe(true);
  await cluster.ask("DELETE", `/v1/tasks/${task}`);
  await expect.poll(isChildAlive).toBe(false);
});
