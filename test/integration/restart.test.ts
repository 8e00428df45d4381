/** What `triad up` runs on a data directory that has been used before. */
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { freePorts } from "@triad/testkit";
import { afterAll, expect, it } from "vitest";
import { type Ran, runTriad } from "../../packages/cli/test/run-triad.ts";

const TEST_MS = 180_000;

const folder = mkdtempSync(join(tmpdir(), "triad-restart-"));
const team = join(folder, "team.ts");
const port = await freePorts();

const triad = (...args: string[]): Promise<Ran> =>
  runTriad([...args, "--data-dir", join(folder, "data")], { cwd: folder });

const SMALL = ["--coordinators", "1", "--workers", "1", "--threads", "1"];
const up = (): Promise<Ran> =>
  triad("up", "--team", team, ...SMALL, "--http", String(port), "--detach");

async function restart(): Promise<Ran> {
  await triad("down");
  return up();
}

/** @param body the code of the agent's step */
function save(body: string, name = "shop", agent = "clerk"): void {
  const agents = `[{ name: "${agent}", step: async (turn) => { ${body} } }]`;
  writeFileSync(
    team,
    `import { defineTeam } from "triad";
export default defineTeam({ name: "${name}", agents: ${agents} });`,
  );
}

const answering = (output: string): string => `return turn.finish({ output: "${output}" });`;

async function withClient<T>(use: (client: TriadClient) => Promise<T>): Promise<T> {
  const client = await TriadClient.connect({ url: `http://127.0.0.1:${port}` });
  return use(client).finally(() => client.close());
}

const ask = (): Promise<unknown> =>
  withClient(async (client) => (await (await client.submit({ input: "Hi." })).result()).output);

const KEPT = { code: 0, err: expect.stringMatching(/rolled back.*`triad deploy /) };

afterAll(async () => {
  await triad("down");
  rmSync(folder, { recursive: true, force: true });
}, TEST_MS);

it("keeps a rollback by hand, until the file is deployed again", { timeout: TEST_MS }, async () => {
  save(answering("first"));
  expect(await up()).toMatchObject({ code: 0 });
  save(answering("second"));
  expect(await triad("deploy")).toMatchObject({ code: 0 });
  expect(await triad("deploy", "--back")).toMatchObject({ code: 0 });

  expect(await restart()).toMatchObject(KEPT);
  expect(await ask()).toBe("first");

  expect(await triad("deploy")).toMatchObject({ code: 0 });
  expect(await restart()).toMatchObject({ code: 0, err: expect.not.stringContaining("rolled") });
  expect(await ask()).toBe("second");
});

async function failTrial(error: string): Promise<void> {
  save(`throw new TypeError("${error}");`);
  expect(await triad("deploy", "--share", "99%")).toMatchObject({ code: 0 });
  await Promise.all(Array.from({ length: 8 }, ask));
  expect((await triad("status")).out).toMatch(new RegExp(`was rolled back: .*${error}`));
}

it("keeps a rollback that the cluster has made by itself", { timeout: TEST_MS }, async () => {
  await failTrial("first bug");
  // This deploys the edited file, and not the canary that was rolled back.
  await failTrial("second bug");

  expect(await restart()).toMatchObject(KEPT);
  expect(await ask()).toBe("second");
});

it("never returns with --back to a version that has failed", { timeout: TEST_MS }, async () => {
  await failTrial("third bug");
  save(answering("third"));
  expect(await restart()).toMatchObject({ code: 0 });
  expect(await triad("deploy", "--back")).toMatchObject({ code: 0 });
  expect(await ask()).toBe("second");
});

it("keeps the last good version after a deployment that could not start", {
  timeout: TEST_MS,
}, async () => {
  const ready = join(folder, "ready");
  save(answering("fourth"));
  const needsFile = `if (process.env.TRIAD_ROLE === "worker") (await import("node:fs")).statSync(${JSON.stringify(ready)});`;
  appendFileSync(team, `\n${needsFile}`);
  expect(await triad("deploy")).toMatchObject({ code: 1 });

  writeFileSync(ready, "");
  expect(await restart()).toMatchObject(KEPT);
  expect(await ask()).toBe("second");
});

it("starts another team only when no task is unfinished", { timeout: TEST_MS }, async () => {
  const asking = 'return turn.finish({ output: await turn.ask("Ship it?") });';
  save(asking);
  expect(await restart()).toMatchObject({ code: 0 });
  const { id } = await withClient((client) => client.submit({ input: "Hi." }));
  await expect.poll(() => withClient((client) => client.task(id))).toHaveProperty("waitingFor");

  save(answering("other"), "library", "librarian");
  expect(await restart()).toMatchObject({
    code: 1,
    err: expect.stringMatching(/TRIAD_TEAM_HAS_TASKS.*1 unfinished task.*--data-dir/),
  });

  save(asking);
  expect(await up()).toMatchObject({ code: 0 });
  await withClient((client) => client.answer(id, "yes"));
  await expect.poll(() => withClient((client) => client.task(id))).toMatchObject({ output: "yes" });

  // The refused start has left no trace that looks like a rollback.
  save(answering("other"), "library", "librarian");
  expect(await restart()).toMatchObject({ code: 0 });
  expect(await ask()).toBe("other");
});
