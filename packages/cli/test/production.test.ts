/** Tests one process with the settings of production: `triad start` and `startTriad`. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { freePorts } from "@triad/testkit";
import { afterAll, expect, it } from "vitest";
import { startTriad } from "../src/start.ts";
import { cleanEnvironment, ENTRY, runTriad } from "./run-triad.ts";

const folder = mkdtempSync(join(tmpdir(), "triad production "));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const token = "a-token-for-this-test-0123456789abcdef";
const team = join(folder, "team.ts");
const readEvents = (): string => readFileSync(join(folder, "events"), "utf8");

writeFileSync(
  team,
  `import { appendFileSync, existsSync } from "node:fs";
  import { setTimeout as sleep } from "node:timers/promises";
  import { defineTeam } from "triad";
  const note = (event: string) => appendFileSync(__dirname + "/events", event + ";");
  async function step(turn) {
    note(turn.runtimeContext.word + (process.env.SUFFIX ?? ""));
    while (!existsSync(__dirname + "/" + turn.input)) await sleep(10);
    note("done");
    return turn.finish({ output: "ok" });
  }
  const onClose = () => sleep(1).then(() => note("closed"));
  export default defineTeam({ name: "shop", onClose, agents: [{ name: "desk", step }] });`,
);

it("triad start takes its settings, logs JSON, drains, and then closes the team", async () => {
  const port = await freePorts(2);
  const url = `http://127.0.0.1:${port}`;
  writeFileSync(join(folder, "events"), "");
  writeFileSync(join(folder, "package.json"), '{ "type": "commonjs" }');
  writeFileSync(join(folder, "triad.config.ts"), `export default { http: ${port}, drain: "5m" };`);
  writeFileSync(join(folder, "one.env"), `TRIAD_API_TOKEN=${token}\nSUFFIX=?`);
  writeFileSync(join(folder, "two.env"), `TRIAD_WORKER_PORT=${port + 1}\nSUFFIX=!`);
  const flags = ["--env-file", "one.env", "--env-file", "two.env"];
  using child = spawn(process.execPath, [ENTRY, "start", ...flags], {
    cwd: folder,
    env: cleanEnvironment(),
  });
  let log = "";
  child.stderr.on("data", (text) => (log += text));
  await expect.poll(() => log).toContain('"msg":"ready"');
  expect((await fetch(`${url}/v1/tasks`)).status).toBe(401);
  expect(
    await (
      await fetch(`http://127.0.0.1:${port + 1}/metrics`, {
        headers: { authorization: `Bearer ${token}` },
      })
    ).text(),
  ).toContain("triad_worker_");
  const doctor = await runTriad(["doctor"], { cwd: folder, env: { TRIAD_API_TOKEN: token } });
  expect(doctor.out).toMatch(/^ok +workers/m);
  expect(doctor.out).not.toMatch(/refused by|^fail +ports/m);

  const client = await TriadClient.connect({ url, token });
  await client.submit({ input: "go", runtimeContext: { word: "begun" } });
  await client.close();
  await expect.poll(readEvents).toBe("begun!;");
  child.kill("SIGTERM");
  await expect.poll(() => log).toContain('"msg":"stopping"');
  writeFileSync(join(folder, "go"), "");
  expect(await once(child, "close")).toEqual([0, null]);
  expect(readEvents()).toBe("begun!;done;closed;");
  for (const line of log.trim().split("\n")) expect(JSON.parse(line)).toHaveProperty("level");
});

it.each(["start", "up", "worker"])(
  "triad %s rejects a hand-over after the drain",
  async (command) => {
    const { code, err } = await runTriad([command, "--drain", "3s", "--hand-over", "3s"]);
    expect(code).toBe(2);
    expect(err).toContain("the hand-over time (3 s) must be shorter than the drain (3 s)");
  },
);

it("startTriad takes a token and a drain, and keeps the key in its own folder", async () => {
  writeFileSync(join(folder, "events"), "");
  const options = { team, folder: join(folder, "data"), token, drain: "1ms" };
  await using triad = await startTriad(options);
  expect((await fetch(`${triad.url}/v1/tasks`)).status).toBe(401);
  const task = await triad.submit({ input: "later", runtimeContext: { word: "begun" } });
  await expect.poll(readEvents).toBe("begun;");
  await triad.reload();
  writeFileSync(join(folder, "later"), "");
  await task.result();
  await triad.close();
  expect(readEvents()).toBe("begun;closed;begun;done;closed;");
  expect(process.env["TRIAD_CONTEXT_KEY_FILE"] ?? "").not.toContain(folder);
});

it("triad start uses the token in .env", async () => {
  const cwd = mkdtempSync(join(folder, "project"));
  const port = await freePorts(2);
  writeFileSync(join(cwd, ".env"), `TRIAD_API_TOKEN=${token}`);
  writeFileSync(
    join(cwd, "team.ts"),
    `import { defineTeam } from "triad";
    export default defineTeam({ name: "shop", agents: [{ name: "desk", step() {} }] });`,
  );
  const env = cleanEnvironment({ TRIAD_WORKER_PORT: `${port + 1}` });
  using child = spawn(process.execPath, [ENTRY, "start", "--http", `${port}`], { cwd, env });
  let log = "";
  child.stderr.on("data", (text) => (log += text));
  await expect.poll(() => log).toContain('"msg":"ready"');
  expect((await fetch(`http://127.0.0.1:${port}/v1/tasks`)).status).toBe(401);
  expect(log).not.toMatch(/"level":40.*TRIAD_API_TOKEN/);
  expect(log).not.toContain(token);
  child.kill();
  await once(child, "close");
});
