/**
 * Debian's nginx with the block of the manual, in front of `triad dev`. Beside it, a plain
 * `proxy_pass` serves Triad and a chat page.
 */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { chatHandler, TriadClient } from "@triad/client";
import { limits } from "@triad/protocol";
import { eventually, freePorts } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { findProgram } from "../../scripts/suite/debian-package.ts";

const ROOT = join(import.meta.dirname, "..", "..");
const TOKEN = "the-token-of-the-owner-of-this-test";
/** The story never ends, so a reader sees its beginning only if nothing is buffered. */
const TEAM = `import { defineTeam } from "@triad/agent-worker";
const step = async (turn) => {
  if (turn.input === "hello") return turn.finish({ output: "Hello." });
  turn.emit("Once upon a time");
  await new Promise((resolve) => turn.signal.addEventListener("abort", resolve));
};
export default defineTeam({ name: "t", agents: [{ name: "teller", prompt: { template: "x" }, timeoutMs: 600000, step }] });
`;

const folder = mkdtempSync(join(import.meta.dirname, ".nginx-"));
const inner = await freePorts(3);
const [outer, page] = [inner + 1, inner + 2];
const origin = `http://127.0.0.1:${outer}`;
const headers = { authorization: `Bearer ${TOKEN}`, "content-type": "application/json" };
let nginx: ChildProcess;
let triad: ChildProcess;

const handler = chatHandler({ url: `http://127.0.0.1:${inner}`, token: TOKEN });
const pageServer = createServer(async (request, response) => {
  const answer = await handler(
    new Request(`${origin}${request.url}`, { method: "POST", headers, body: await text(request) }),
  );
  response.writeHead(answer.status, Object.fromEntries(answer.headers));
  Readable.from(answer.body ?? [])
    .on("error", () => response.destroy())
    .pipe(response);
});

async function startTriad(): Promise<void> {
  const args = [
    "dev",
    join(folder, "team.ts"),
    "--http",
    String(inner),
    "--data-dir",
    join(folder, "data"),
  ];
  const env = { ...process.env, TRIAD_API_TOKEN: TOKEN };
  triad = spawn(process.execPath, [join(ROOT, "packages/cli/src/main.ts"), ...args], {
    env,
    stdio: "ignore",
  });
  await eventually("the team answers behind nginx", async () => {
    const client = await TriadClient.connect({ url: `${origin}/triad`, token: TOKEN });
    return (await (await client.submit({ input: "hello" })).result()).output === "Hello.";
  });
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.kill(signal)) await once(child, "exit");
}

beforeAll(async () => {
  const [, block = ""] =
    /```nginx\n(.*?)```/s.exec(readFileSync(join(ROOT, "docs/production/clusters.md"), "utf8")) ??
    [];
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
    .map((name) => `${name}_temp_path ${name};`)
    .join(" ");
  const plain = `location /plain/ { proxy_pass http://127.0.0.1:${inner}/; } location /api/ { proxy_pass http://127.0.0.1:${page}; }`;
  const server = `server { listen 127.0.0.1:${outer}; ${block.replace("7070", String(inner))} ${plain} }`;
  const settings = `daemon off; master_process off; pid nginx.pid; events {} http { access_log off; ${temporary} ${server} }`;
  writeFileSync(join(folder, "nginx.conf"), settings);
  writeFileSync(join(folder, "team.ts"), TEAM);
  nginx = spawn(
    findProgram("nginx") ?? "nginx",
    ["-p", folder, "-c", "nginx.conf", "-e", "error.log"],
    { stdio: "inherit" },
  );
  pageServer.listen(page, "127.0.0.1");
  await startTriad();
});
afterAll(async () => {
  await Promise.all([end(nginx, "SIGKILL"), end(triad, "SIGKILL")]);
  pageServer.closeAllConnections();
  pageServer.close();
  rmSync(folder, { recursive: true, force: true });
});

/**
 * Resolves when the first words have come. Returns whether the stream then ends as if it were
 * whole.
 */
async function story(path: string, body: object): Promise<() => Promise<boolean>> {
  const response = await fetch(`${origin}${path}`, {
    method: "POST",
    headers,
    body: JSON.stringify(body),
  });
  const pieces = (response.body ?? new ReadableStream())
    .pipeThrough(new TextDecoderStream())
    .values({ preventCancel: true });
  for (let said = ""; !said.includes("Once upon"); ) {
    const { done, value } = await pieces.next();
    if (done) throw new Error(`${path} ended with ${said}`);
    said += value;
  }
  const rest = text(Readable.from(pieces)).then(
    () => true,
    () => false,
  );
  return () => rest;
}

const completion = (path: string, content: string) =>
  story(`${path}/v1/chat/completions`, {
    model: "triad",
    stream: true,
    messages: [{ role: "user", content }],
  });

it("the agent card and the description of the API name the proxy's address", async () => {
  const read = async (path: string): Promise<string> =>
    (await fetch(`${origin}/triad/${path}`, { headers })).text();
  expect(await read(".well-known/agent-card.json")).toContain(`"${origin}/triad/a2a"`);
  expect(JSON.parse(await read("openapi.json")).servers).toEqual([{ url: "/triad" }]);
});

it("a page at the proxy's address may change things", async () => {
  const request = {
    method: "POST",
    headers: { ...headers, origin },
    body: JSON.stringify({ input: "hello" }),
  };
  expect((await fetch(`${origin}/triad/v1/tasks`, request)).status).toBe(202);
});

it("a chat page gets words as they are written", async () => {
  const message = { id: "m1", role: "user", parts: [{ type: "text", text: "a story" }] };
  await expect(story("/api/chat", { id: "chat-1", messages: [message] })).resolves.toBeDefined();
});

const hello = [{ id: "m1", role: "user", parts: [{ type: "text", text: "hello" }] }];
/** 8 KiB as JSON, and three times as long in its header. */
const longestContext = { text: "語".repeat(2_727) };

it.each([
  ["a slash", "team/42"],
  ["dot segments", "a/../../../../b.png"],
  ["other escaped characters", "a//b %2F+?#&;\\é"],
  ["the greatest length", "語".repeat(limits.CHAT_ID_LENGTH_MAX)],
])("a chat whose id has %s can be stopped", async (_, id) => {
  const proxied = chatHandler({
    url: `${origin}/triad`,
    token: TOKEN,
    runtimeContext: () => longestContext,
  });
  const post = (path: string, body: object): Promise<Response> =>
    proxied(
      new Request(`http://app/api/chat${path}`, {
        method: "POST",
        headers,
        body: JSON.stringify(body),
      }),
    );
  const message = { id: "m1", role: "user", parts: [{ type: "text", text: "a story" }] };
  const answer = await post("", { id, messages: [message] });
  expect(answer.status).toBe(200);
  expect((await post(`/${encodeURIComponent(id)}/stop`, {})).ok).toBe(true);
  expect(await answer.text()).toContain('"type":"abort"');
});

it("passes the longest context, and the longest warnings in the response", async () => {
  const client = await TriadClient.connect({ url: `${origin}/triad`, token: TOKEN });
  // Each of these messages gets a warning that quotes its id.
  const earlier = Array.from({ length: 5 }, (_, n) => [
    { id: `m${n}-old`, role: "user", parts: [{ type: "text", text: "Hi" }] },
    {
      id: `${n}${"語".repeat(120)}`,
      role: "assistant",
      parts: [{ type: "file", mediaType: "image/png", url: "data:image/png;base64,AAAA" }],
    },
  ]);
  const warnings: string[] = [];
  const stream = await client.streamChat({
    id: "long-headers",
    messages: [...earlier.flat(), ...hello],
    runtimeContext: longestContext,
    onWarning: (warning) => void warnings.push(warning),
  });
  expect((await Array.fromAsync(stream)).at(-1).type).toBe("finish");
  expect(encodeURIComponent(warnings.join("")).length).toBeGreaterThan(4_096);
});

it("passes the largest file", { timeout: 120_000 }, async () => {
  const body = new Blob(
    Array(limits.FILE_BYTES_MAX / 2 ** 20).fill(new Blob([Buffer.alloc(2 ** 20)])),
  );
  const response = await fetch(`${origin}/triad/v1/files?name=a%2Fb.bin`, {
    method: "POST",
    headers: { ...headers, "content-type": "application/octet-stream" },
    body,
  });
  expect(await response.json()).toMatchObject({ bytes: limits.FILE_BYTES_MAX });
});

it("the client names a proxy that rejects a request", async () => {
  const client = await TriadClient.connect({ url: `${origin}/plain`, token: TOKEN });
  await expect(client.submit({ input: "a".repeat(2 ** 21) })).rejects.toMatchObject({
    code: "TRIAD_CLUSTER_UNREACHABLE",
    message: expect.stringMatching(/^A proxy .* rejected the request with status 413/),
    details: { status: 413 },
  });
});

it("`triad backup` keeps the path of the proxy's address", async () => {
  const file = join(folder, "backup.tar");
  const args = ["backup", file, "--url", `${origin}/triad`];
  await promisify(execFile)(process.execPath, [join(ROOT, "packages/cli/src/main.ts"), ...args], {
    env: { ...process.env, TRIAD_API_TOKEN: TOKEN },
  });
  expect(existsSync(file)).toBe(true);
});

it("half an answer never looks whole: at a stop with any block, and at a crash with the manual's", async () => {
  const stopped = await Promise.all([completion("/triad", "one"), completion("/plain", "two")]);
  triad.kill("SIGTERM");
  expect(await Promise.all(stopped.map((isWhole) => isWhole()))).toEqual([false, false]);
  await end(triad, "SIGKILL");
  await startTriad();
  const crashed = await completion("/triad", "three");
  await end(triad, "SIGKILL");
  expect(await crashed()).toBe(false);
});
