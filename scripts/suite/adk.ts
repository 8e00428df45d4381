/** Calls a team through Google's ADK, with the code of docs/connect/a2a.md. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { TestCluster } from "@triad/testkit";
import { Checks } from "./checks.ts";
import type { Counts, Part } from "./part.ts";
import { pythonProgram } from "./python-program.ts";

const VERSION = "2.17.1";
const TOKEN = "adk";
const NO_TELEMETRY = { OTEL_SDK_DISABLED: "true", DO_NOT_TRACK: "true", PYTHONWARNINGS: "ignore" };

/** An agent, and each message with what its answer must have. */
const CHATS: Readonly<Record<string, readonly (readonly [string, RegExp])[]>> = {
  greeter: [["Hi", /^Hello\.$/]],
  triage: [
    ["find Ada", /^Ada flies with LH400\.$/],
    ["again", /^triage heard find, again; calls: 1$/],
    ["seat", /May the tool/],
    ["yes", /^3A is yours\.$/],
  ],
  painter: [
    ["paint", /Which colour/],
    ["red", /How many coats/],
    ['{"coats":2}', /^red 2$/],
  ],
};

export const adk: Part = {
  name: "adk",
  does: `only if named: installs Google's ADK ${VERSION} from PyPI, and calls agents through it`,
  onRequest: true,
  run: callAgents,
};

async function callAgents(root: string): Promise<Counts> {
  const python = join(await pythonProgram(`google-adk[a2a]==${VERSION}`), "python");
  const [, manual = ""] =
    /```python\n(.*?)```/s.exec(readFileSync(join(root, "docs/connect/a2a.md"), "utf8")) ?? [];
  const team = join(import.meta.dirname, "teams/clients.ts");
  await using cluster = await TestCluster.start({
    team,
    coordinators: 1,
    workers: 1,
    env: { TRIAD_API_TOKEN: TOKEN },
  });
  const chats = Object.entries(CHATS).map(([agent, turns]) => [
    agent,
    ...turns.map(([text]) => text),
  ]);
  const program = manual + readFileSync(join(import.meta.dirname, "adk-chat.py"), "utf8");
  const args = ["-c", program, cluster.info.http[0] ?? "", TOKEN, JSON.stringify(chats)];
  const printed = execFileSync(python, args, {
    env: { ...process.env, ...NO_TELEMETRY },
    encoding: "utf8",
    timeout: 300_000,
  });
  const results: readonly { readonly description: string; readonly answers: readonly string[] }[] =
    JSON.parse(printed);
  const checks = new Checks();
  await checks.check("the agent's description", async () =>
    assert.match(results[0]?.description ?? "", /Says hello\./),
  );
  for (const [at, [agent, turns]] of Object.entries(CHATS).entries())
    for (const [n, [text, answer]] of turns.entries())
      await checks.check(`${agent}: ${text}`, async () =>
        assert.match(results[at]?.answers[n] ?? "", answer),
      );
  return checks;
}
