/**
 * Tests that commands print texts from users and agents safely, whatever they contain. A fake
 * coordinator returns the texts.
 */
import { spawn } from "node:child_process";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { stripVTControlCharacters } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { cleanEnvironment, ENTRY, runTriad } from "./run-triad.ts";

/** Clears the screen, sets the window's title, and overwrites the line. */
const HOSTILE = "a\u001b[2J\u001b]0;mine\u0007\rb\u009bc";
const NAME = `na${HOSTILE}\nme`;

const step = {
  n: 1,
  agent: NAME,
  worker: "w1",
  attempt: 1,
  outcome: "finish",
  routing: { score: 1 },
  output: HOSTILE,
};
const TASK = {
  task: "t-1",
  conversation: "c-1",
  status: "completed",
  output: `${HOSTILE}\nsecond line`,
  facts: { [NAME]: HOSTILE },
  steps: [step],
  waitingFor: [{ n: 1, name: NAME, step: 1, member: 0, agent: NAME, question: HOSTILE }],
  error: { code: "TRIAD_STEP_FAILED", message: HOSTILE },
};
const event = { seq: 1, type: "step", by: NAME, text: HOSTILE, id: "0123456789abcdef" };
const CONVERSATION = {
  conversation: "c-1",
  root: "0123456789abcdef",
  events: [event],
  facts: { [NAME]: HOSTILE },
  tasks: [],
};

let server: Server;
let url = "";
beforeAll(async () => {
  server = createServer((request, response) => {
    request.resume();
    if (request.url?.endsWith("/events")) response.writeHead(404).end("{}");
    else if (request.url?.includes("/steps/"))
      response.end(JSON.stringify({ ...step, task: "t-1" }));
    else
      response.end(
        JSON.stringify(request.url?.startsWith("/v1/conversations") ? CONVERSATION : TASK),
      );
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

describe("a text with control characters for the terminal", () => {
  it.each([{ args: ["tasks", "show", "t-1"] }, { args: ["conversations", "show", "c-1"] }])(
    "is printed with the characters escaped by $args",
    async ({ args }) => {
      const { code, out } = await runTriad([...args, "--url", url], { env: { FORCE_COLOR: "1" } });
      expect(code).toBe(0);
      // Only our own styles are left; no other control sequence is.
      expect(out).toContain("\u001b[1m");
      expect(out).not.toContain("\u001b[2J");
      const text = stripVTControlCharacters(out);
      expect(text.replaceAll("\n", "")).not.toMatch(/\p{Cc}/u);
      expect(text).toContain("naa\\x1b[2J\\x1b]0;mine\\x07\\rb\\x9bc\\nme");
    },
  );

  it("is unchanged in JSON", async () => {
    const { out } = await runTriad(["tasks", "show", "t-1", "--json", "--url", url]);
    expect(out).toBe(`${JSON.stringify(TASK)}\n`);
  });

  it("is unchanged in a pipe, and escaped on a terminal", async () => {
    const piped = await runTriad(["submit", "hello", "--url", url]);
    expect(piped.out).toBe(`${TASK.output}\n`);
    const child = spawn(
      "script",
      ["-qec", `"${process.execPath}" "${ENTRY}" submit hello --url ${url}`, "/dev/null"],
      {
        env: cleanEnvironment({ TERM: "xterm" }),
        stdio: ["pipe", "pipe", "ignore"],
      },
    );
    let shown = "";
    for await (const part of child.stdout.setEncoding("utf8")) shown += part;
    expect(stripVTControlCharacters(shown)).toContain(
      "a\\x1b[2J\\x1b]0;mine\\x07\\rb\\x9bc\r\nsecond line",
    );
    expect(shown).not.toContain("\u001b[2J");
  });
});
