/**
 * Runs the commands of docs/production/replay.md on the page's team, with a simulated model and a simulated
 * shop.
 */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startTriad, type Triad } from "../src/start.ts";
import { type Ran, runTriad } from "./run-triad.ts";

const page = readFileSync(join(import.meta.dirname, "../../../docs/production/replay.md"), "utf8");
const blocks = (language: string): string[] =>
  [...page.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, "gs"))].map(
    ([, block = ""]) => block,
  );
const commands = blocks("sh").flatMap((block) => block.replaceAll("\\\n", "").trim().split("\n"));

interface Message {
  readonly role: string;
  readonly content: string;
}

/** It looks an order up, and refunds a broken one unless it is told to ask. */
function answerTo(messages: readonly Message[]): object {
  const at = messages.findLastIndex(({ role }) => role === "user");
  const [rules, said] = [JSON.stringify(messages[0]), JSON.stringify(messages[at])];
  const results = messages.slice(at).filter(({ role }) => role === "tool").length;
  const refunds =
    rules.includes("Refund everything") ||
    said.includes("refund") ||
    (said.includes("broken") && !rules.includes("Ask before"));
  const name = ["findOrder", ...(refunds ? ["refund"] : [])][results];
  if (name === undefined)
    return {
      content: refunds
        ? "It is refunded."
        : said.includes("broken")
          ? "Shall I refund it?"
          : "It is on its way.",
    };
  const called = {
    name,
    arguments: JSON.stringify({ order: Number(/order (\d+)/i.exec(said)?.[1]) }),
  };
  return {
    content: null,
    tool_calls: [{ id: `call-${results}`, type: "function", function: called }],
  };
}

const seen = { model: 0, shop: 0 };
const server = createServer(async (request, response) => {
  const body = await text(request);
  seen[request.url?.startsWith("/v1/") ? "model" : "shop"]++;
  if (body === "") return void response.end("ok");
  const { messages, stream } = JSON.parse(body);
  const message = { role: "assistant", ...answerTo(messages) } as { tool_calls?: object[] };
  const delta = {
    ...message,
    tool_calls: message.tool_calls?.map((call, index) => ({ ...call, index })),
  };
  const usage = { prompt_tokens: 100, completion_tokens: 10 };
  const answer = JSON.stringify({
    id: "c",
    created: 0,
    model: "m",
    usage,
    choices: [{ index: 0, message, delta, finish_reason: "stop" }],
  });
  response.setHeader("content-type", stream ? "text/event-stream" : "application/json");
  response.end(stream ? `data: ${answer}\n\ndata: [DONE]\n\n` : answer);
});

let [folder, team, bad] = ["", "", ""];
let triad: Triad;
const write = (name: string, source: string): void => writeFileSync(join(folder, name), source);

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  // Inside the package, so that `triad` can be imported.
  folder = mkdtempSync(join(import.meta.dirname, ".replay-"));
  team = (blocks("ts")[0] ?? "")
    .replace("https://shop.example.com", url)
    .replace("openai:gpt-4.1-mini", `openai-compatible:${url}/v1#simulated`);
  write("team.ts", team);
  triad = await startTriad({ team: join(folder, "team.ts"), folder: join(folder, "data") });
  const ask = async (input: string, conversation: string) =>
    (await (await triad.submit({ input, conversation })).result()).task;
  await Promise.all(
    Array.from({ length: 12 }, (_, i) => ask(`Where is order ${i + 1}?`, `c-${i + 1}@acme`)),
  );
  bad = await ask("The kettle of order 1 is broken.", "c-1@acme");
  await triad.client.feedback(bad, { quality: 0.1 });
  seen.shop = 0;
});

afterAll(async () => {
  await triad?.close();
  server.close();
  rmSync(folder, { recursive: true, force: true });
});

function run(command: string, env: Readonly<Record<string, string>> = {}): Promise<Ran> {
  const [before = "", rest = ""] = command.split("npx triad ");
  const args = [...rest.matchAll(/"([^"]*)"|(\S+)/g)].map(
    ([, quoted, word = ""]) => quoted ?? (word === "ID" ? bad : word),
  );
  const own = Object.fromEntries(
    [...before.matchAll(/(\w+)=(\S+)/g)].map(([, name, value]) => [name, value]),
  );
  return runTriad(args, { cwd: folder, env: { TRIAD_URL: triad.url, ...own, ...env } });
}

/** What the page tells the reader to write. */
function told(words: string): string {
  expect(page).toContain(words);
  return words;
}

it("an unchanged team repeats every task and pays nothing, and a worse one fails the job", async () => {
  const asked = seen.model;
  const same = await run("npx triad replay --json");
  expect(same, same.err).toMatchObject({ code: 0 });
  expect(JSON.parse(same.out)).toMatchObject({
    conversations: 12,
    verdicts: { same: 13 },
    live: { modelCalls: 0 },
    problems: [],
  });
  expect(seen.model).toBe(asked);
  write("next.ts", team.replace("Help the customer.", "Refund everything."));
  const worse = await run("npx triad replay next.ts");
  expect(worse.out).toMatch(
    /other actions +12\nwanted: 0\.96 -> 0\.00, .*, worse \(0 up, 12 down, of 13\)/,
  );
  expect([worse.code, seen.shop]).toEqual([1, 0]);
});

it("the page leads from a bad rating to a variant in production", async () => {
  const left = [...commands];
  const next = async (code = 0): Promise<string> => {
    const ran = await run(left.shift() ?? "");
    expect(ran.code, ran.out + ran.err).toBe(code);
    return ran.out;
  };
  expect(await next()).toContain(bad);
  expect(await next()).toContain("wrote test/kettle.test.ts");
  const kept = readFileSync(join(folder, "test/kettle.test.ts"), "utf8");
  expect(kept).toContain('"name": "refund"');
  write(
    "test/kettle.test.ts",
    kept.replace(
      /assert\.deepEqual[\s\S]*now\.output.*/,
      told("assert.deepEqual(now.actions, []);"),
    ),
  );
  expect(await next(1)).toContain("refund");
  write(
    "team.ts",
    team.replace('"Help the customer."', told('"Help the customer. Ask before you refund."')),
  );
  await next();
  expect(readFileSync(join(folder, "test/kettle.answers.yaml"), "utf8")).toContain(
    "Shall I refund it?",
  );
  const report = await next();
  expect(page).toContain(report.replace(bad, "t-9526…"));
  expect(await next()).toMatch(
    /user +The kettle of order 1 is broken\. +Please refund order 1\.\n[\s\S]*tier: null +tier: gold/,
  );
  write(
    "team.ts",
    team.replace(
      "  agents:",
      `  ${told('variants: { careful: { add: "Ask before you refund." } },')}\n  agents:`,
    ),
  );
  expect(await next()).toBe(report);
  await triad.reload();
  await expect.poll(async () => (await triad.client.variants()).length).toBe(1);
  expect(await next()).toContain("careful");
  expect([left, seen.shop]).toEqual([[], 0]);
});
