/**
 * Tests `startTriad` in a user's process: it answers, keeps its data, refuses wrong options, and
 * leaves the process as it was.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { runUp } from "../src/commands/cluster/up.ts";
import { type StartOptions, startTriad } from "../src/start.ts";
import { cleanEnvironment } from "./run-triad.ts";

let folder = "";
const at = (name: string): string => join(folder, name);

// Inside the package, so that the teams can import the other packages.
beforeAll(() => {
  folder = mkdtempSync(join(import.meta.dirname, ".start-"));
  writeFileSync(at("hello.ts"), teamOf(`turn.finish({ output: "Hello, " + turn.input })`));
  writeFileSync(
    at("traced.ts"),
    teamOf(`turn.finish({ output: (globalThis.isTraced ? "Traced, " : "Hello, ") + turn.input })`),
  );
  writeFileSync(at("broken.ts"), "export default 1;\n");
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function teamOf(step: string): string {
  const agent = `{ name: "hello", prompt: { template: "x", version: 1 }, step: (turn) => ${step} }`;
  return `import { defineTeam } from "@triad/agent-worker";\nexport default defineTeam({ name: "t", agents: [${agent}] });\n`;
}

it("startTriad runs several teams in one process, keeps their data, and removes its listeners", async () => {
  const listeners = (): unknown[] =>
    process.eventNames().flatMap((name) => process.listeners(name as "exit"));
  const before = listeners();
  const handlers = (): unknown[] =>
    (["SIGINT", "SIGTERM", "SIGHUP"] as const).flatMap((signal) => process.listeners(signal));
  const handlersBefore = handlers();
  const one = await startTriad({ team: at("hello.ts"), folder: at("one") });
  const two = await startTriad({
    team: pathToFileURL(at("hello.ts")),
    folder: pathToFileURL(at("two")),
  });
  expect(handlers()).toEqual(handlersBefore);
  const task = await one.submit({ input: "Ada" });
  expect((await task.result()).output).toBe("Hello, Ada");
  expect((await (await two.submit({ input: "Bob" })).result()).output).toBe("Hello, Bob");
  await expect(startTriad({ team: at("hello.ts"), folder: at("one") })).rejects.toMatchObject({
    code: "TRIAD_CLUSTER_RUNNING",
    message: expect.stringContaining(
      `this process is already using the data directory ${at("one")}`,
    ),
  });
  await expect(runUp({ team: at("hello.ts"), from: at("one") })).rejects.toMatchObject({
    code: "TRIAD_CLUSTER_RUNNING",
  });
  await Promise.all([one.close(), two.close()]);
  await one.close();
  await using again = await startTriad({ team: at("hello.ts"), folder: at("one") });
  expect(await again.client.task(task.id)).toMatchObject({
    status: "completed",
    output: "Hello, Ada",
  });
  // Listeners of earlier tests may go meanwhile.
  expect(listeners().filter((listener) => !before.includes(listener))).toEqual([]);
});

it("startTriad keeps tasks as long as `retention` says", async () => {
  await using triad = await startTriad({
    team: at("hello.ts"),
    folder: at("brief"),
    retention: "1s",
    keyTtl: "1s",
  });
  const task = await triad.submit({ input: "Ada" });
  await task.result();
  const code = (): Promise<unknown> =>
    triad.client.task(task.id).catch((error: { code?: string }) => error.code);
  await expect.poll(code, { timeout: 30_000 }).toBe("TRIAD_TASK_NOT_FOUND");
});

it("startTriad refuses invalid options, and the folder can be used afterwards", async () => {
  const team = at("hello.ts");
  const code = (options: object): Promise<unknown> =>
    startTriad(options as StartOptions).catch((error: { code?: string }) => error.code);
  expect(await code({ team: at("nowhere.ts"), folder: at("three") })).toBe("TRIAD_TEAM_NOT_FOUND");
  for (const wrong of [
    { folder: undefined },
    { folder: "" },
    { team: "https://example.org/team.ts" },
    { port: 1.5 },
    { origins: "http://localhost:5173/" },
    { origins: ["*"] },
    { threads: 0 },
    { retention: 7 },
    { retention: "6m" },
    { keyTtl: "forever" },
    { log: "all" },
    { token: "" },
    { drain: 5 },
    { handOver: "soon" },
    { host: "a b" },
  ])
    expect([wrong, await code({ team, folder: at("three"), ...wrong })]).toEqual([
      wrong,
      "TRIAD_BAD_REQUEST",
    ]);
  await expect(runUp({ team, from: at("three") })).rejects.toMatchObject({
    code: "TRIAD_USAGE",
    message: expect.stringContaining("contains no data of `triad dev` or `startTriad`"),
  });
  expect(existsSync(at("three"))).toBe(false);
  expect(await code({ team: at("broken.ts"), folder: at("three") })).toBe("TRIAD_TEAM_INVALID");
  await using triad = await startTriad({ team, folder: at("three") });
  expect((await (await triad.submit({ input: "Eve" })).result()).output).toBe("Hello, Eve");
});

it.each([
  ["TRIAD_WEBHOOK_ORDER", "TRIAD_WEBHOOK_ORDER", "random"],
  ["TRIAD_WEBHOOKS", "TRIAD_WEBHOOKS", "example.org"],
  ["TRIAD_WEBHOOK_SECRET", "TRIAD_WEBHOOKS", "http://127.0.0.1:1"],
])("startTriad names an invalid %s", async (invalid, name, value) => {
  vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(startTriad({ team: at("hello.ts"), folder: at(invalid) })).rejects.toMatchObject({
    code: "TRIAD_CONFIG_INVALID",
    message: expect.stringContaining(`${invalid} must be`),
  });
});

it("startTriad lets only the web pages of the given origins use the API", async () => {
  const origins = ["http://localhost:5173", "http://localhost:3000"];
  await using triad = await startTriad({ team: at("hello.ts"), folder: at("pages"), origins });
  const submit = (origin: string): Promise<Response> =>
    fetch(`${triad.url}/v1/tasks`, {
      method: "POST",
      headers: { origin, "content-type": "application/json" },
      body: JSON.stringify({ input: "Ann" }),
    });
  const allowed = await submit("http://localhost:3000");
  expect([allowed.ok, allowed.headers.get("access-control-allow-origin")]).toEqual([
    true,
    "http://localhost:3000",
  ]);
  const refused = await submit("http://localhost:4000");
  expect([refused.status, await refused.text()]).toEqual([
    403,
    expect.stringContaining("or to `origins` of `startTriad`"),
  ]);
});

it("startTriad prints nothing and lets the process exit", () => {
  const script = `
    import { startTriad } from ${JSON.stringify(pathToFileURL(join(import.meta.dirname, "..", "src", "start.ts")).href)};
    const triad = await startTriad({ team: "traced.ts", folder: "four" });
    const { output } = await (await triad.submit({ input: "Zoe" })).result();
    await triad.close();
    console.log(output);`;
  // An application that is traced loads its tracing this way. It must be loaded in the threads too.
  const tracing = ["--import", "data:text/javascript,globalThis.isTraced = true"];
  const ran = spawnSync(
    process.execPath,
    [...tracing, "--input-type=module-typescript", "--eval", script],
    {
      cwd: folder,
      env: cleanEnvironment({}),
      encoding: "utf8",
      timeout: 60_000,
    },
  );
  expect([ran.status, ran.stdout, ran.stderr]).toEqual([0, "Traced, Zoe\n", ""]);
});
