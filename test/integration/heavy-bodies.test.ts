/**
 * Sends bodies that are costly to read to every route of a server with a small heap. Each is a valid
 * request with one value replaced. `RUNS=200 SEED=7` tries more.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, freePorts } from "@triad/testkit";
import fc from "fast-check";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cleanEnvironment, ENTRY } from "../../packages/cli/test/run-triad.ts";
import {
  fitting,
  type OpenApi,
  operationsOf,
} from "../../packages/coordinator/test/http/hostile-requests.ts";

const RUNS = Number(process.env["RUNS"] ?? 12);
const TEAM = `import { defineTeam } from "triad";
  export default defineTeam({ name: "shop", agents: [{ name: "desk", step: (turn) => turn.finish({ output: "Hello." }) }] });`;

const message = { id: "m", role: "user", metadata: {}, parts: [{ type: "text", text: "Hi" }] };
const said = { role: "user", content: [{ type: "text", text: "Hi" }] };
const rpc = (method: string, params: object): object => ({ jsonrpc: "2.0", id: 1, method, params });
const a2a = rpc("SendMessage", {
  message: {
    messageId: "UNIQUE",
    parts: [{ text: "Hi" }, { data: {} }],
    referenceTaskIds: [],
    metadata: { facts: {} },
  },
});

/** /openapi.json does not describe the bodies of other protocols. These routes take 64 MiB. */
const CHAT_BODIES: Readonly<Record<string, readonly object[]>> = {
  "/v1/chat": [
    { id: "UNIQUE", messages: [message, message] },
    { id: "UNIQUE", message },
  ],
  "/v1/server-chat": [
    { page: { id: "UNIQUE", message }, facts: { a: 1 }, oldMessages: [{ ...message, id: "old" }] },
  ],
  "/v1/chat/completions": [{ model: "triad", user: "UNIQUE", messages: [said] }],
  "/v1/responses": [{ model: "triad", user: "UNIQUE", input: [said] }],
};
const BODIES: typeof CHAT_BODIES = {
  ...CHAT_BODIES,
  "/v1/chat/{chat}": [{ title: "Trip", metadata: {} }],
  "/a2a": [a2a],
  "/agents/{agent}/a2a": [a2a],
  "/mcp": [rpc("tools/call", { name: "desk", arguments: { input: "Hi" }, _meta: {} })],
};

const repeat = (item: string, bytes: number): string =>
  `[${`${item},`.repeat(bytes / (item.length + 1))}${item}]`;

/** Each makes JSON of about this size, to replace `old`. */
const HEAVY = {
  numbers: (bytes) => repeat("7", bytes),
  objects: (bytes) => repeat("{}", bytes),
  copies: (bytes, old) => repeat(JSON.stringify([old].flat()[0] ?? ""), bytes),
  fields: (bytes) => `{${Array.from({ length: bytes / 12 }, (_, n) => `"f${n}":7`)}}`,
  deep: (bytes) => "[".repeat(bytes / 2) + "]".repeat(bytes / 2),
  nested: () => `${'{"a":'.repeat(240)}1${"}".repeat(240)}`,
  zeros: (bytes) => `0.1${"0".repeat(bytes)}1`,
  escapes: (bytes) => `"1234567890123456${"\\n".repeat(bytes / 2)}"`,
  unprintable: () => '{"toString":1}',
} satisfies Record<string, (bytes: number, old: unknown) => string>;

function replaceValue(
  body: unknown,
  pick: number,
  make: (old: unknown) => string,
): { outline: string; text: string } {
  const values: unknown[] = [];
  JSON.stringify(body, (_name, value) => values.push(value) && value);
  const place = pick % values.length;
  let seen = 0;
  const outline = JSON.stringify(body, (_name, value) => (seen++ === place ? "HEAVY" : value));
  return { outline, text: outline.replace('"HEAVY"', () => make(values[place])) };
}

const folder = mkdtempSync(join(tmpdir(), "triad-bodies-"));
let url: string;
let document: OpenApi;
let stop: () => Promise<unknown>;
let requests = 0;

beforeAll(async () => {
  const port = await freePorts(2);
  url = `http://127.0.0.1:${port}`;
  writeFileSync(join(folder, "team.ts"), TEAM);
  const env = cleanEnvironment({ TRIAD_WORKER_PORT: `${port + 1}` });
  const args = ["--max-old-space-size=256", ENTRY, "start", "--http", `${port}`];
  const server = spawn(process.execPath, args, { cwd: folder, env });
  const closed = once(server, "close");
  stop = () => {
    server.kill("SIGKILL");
    return closed;
  };
  let log = "";
  server.stderr.on("data", (text) => (log += text));
  await eventually("the server is ready", () => log.includes('"msg":"ready"'));
  document = (await (await fetch(`${url}/openapi.json`)).json()) as OpenApi;
});

afterAll(async () => {
  await stop();
  rmSync(folder, { recursive: true });
});

async function send(
  method: string,
  path: string,
  body: string,
): Promise<{ status: number; text: string }> {
  const response = await fetch(
    url + path.replace("{agent}", "desk").replaceAll(/\{\w+\}/g, "none"),
    {
      method,
      headers: { "content-type": "application/json" },
      body: body.replace("UNIQUE", `r${++requests}`),
    },
  );
  return { status: response.status, text: await response.text() };
}

it.each([
  ["numbers", 1_900_000, 400],
  ["objects", 1_400_000, 400],
  ["objects", 9_000_000, 413],
  ["fields", 3_000_000, 413],
  ["deep", 20_000, 400],
  ["escapes", 30_000_000, 400],
] as const)("answers %s of %i bytes in place of messages with %i", async (kind, bytes, status) => {
  expect(
    await send("POST", "/v1/chat", `{"id":"c","messages":${HEAVY[kind](bytes)}}`),
  ).toMatchObject({ status });
});

it("takes a long chat with tables in its results", async () => {
  const output = Array.from({ length: 200 }, (_, id) => ({ id, name: '[{"\\', price: 2.5 }));
  const messages = Array.from({ length: 300 }, (_, n) => [
    {
      id: `a${n}`,
      role: "assistant",
      parts: [{ type: "tool-find", toolCallId: `c${n}`, state: "output-available", output }],
    },
    { ...message, id: `u${n}` },
  ]).flat();
  expect((await send("POST", "/v1/chat", JSON.stringify({ id: "long", messages }))).text).toContain(
    "Hello.",
  );
});

it("survives heavy bodies at every route, without an internal error", async () => {
  for (const { method, path, body = {} } of operationsOf(document)) {
    if (method === "GET" || method === "HEAD") continue;
    const known = BODIES[path];
    const cases = fc.record({
      valid: known === undefined ? fitting(body, document) : fc.constantFrom(...known),
      pick: fc.nat(1_000),
      kind: fc.constantFrom(...(Object.keys(HEAVY) as (keyof typeof HEAVY)[])),
      bytes:
        path in CHAT_BODIES
          ? fc.constantFrom(100_000, 1_400_000, 5_000_000)
          : fc.constant(1_000_000),
    });
    const numRuns = known === undefined ? RUNS / 3 : RUNS;
    const seed = (fc.readConfigureGlobal().seed ?? 0) + 1_000 * requests;
    for (const { valid, pick, kind, bytes } of fc.sample(cases, {
      numRuns: Math.ceil(numRuns),
      seed,
      unbiased: true,
    })) {
      const { outline, text } = replaceValue(valid, pick, (old) => HEAVY[kind](bytes, old));
      const shown = `${method} ${path} ${outline} with ${kind} of ${bytes} bytes`;
      const response = await send(method, path, text).catch((cause) => {
        throw new Error(`no response to ${shown}`, { cause });
      });
      expect.soft(response.status, `${shown}: ${response.text.slice(0, 200)}`).toBeLessThan(500);
    }
  }
  expect((await fetch(`${url}/healthz`)).status).toBe(200);
});
