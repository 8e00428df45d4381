/**
 * `triad start --hand-over` gets SIGTERM while each program of teams/hand-over-team.ts has a call
 * open. The tests check which calls the old process makes, and which ones the new process makes.
 */
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { createTestServer, eventually, type ModelQuestion, ModelServer } from "@triad/testkit";
import { type ChatStream, TriadClient } from "triad/client";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Deployment, OWNER_TOKEN, startServer } from "../stories/deployments.ts";

interface Program {
  /** For a chat agent: the tools that its model calls. */
  readonly tools?: readonly string[];
  readonly request?: object;
  /** The calls that are open when the hand-over begins. One named "slow" ends later still. */
  readonly open: readonly string[];
  /** All calls of the old process, and of the new one. A model's call ends with its round. */
  readonly calls: readonly [old: string, next: string];
  readonly status?: "failed" | "cancelled";
}

const ENSEMBLE = { kind: "ensemble", agents: 2, aggregate: "majority" };
const PROGRAMS: Readonly<Record<string, Program>> = {
  sequence: { open: ["a"], calls: ["a", "b"] },
  last: { open: ["a"], calls: ["a end", ""] },
  parallel: { open: ["a", "slow"], calls: ["a slow", "b"] },
  limit: { open: ["a"], calls: ["a", "b"] },
  backoff: { open: ["unavailable"], calls: ["unavailable unlock", ""], status: "cancelled" },
  sleep: { open: ["a"], calls: ["a", "b"] },
  unawaited: { open: ["a"], calls: ["a", "b"] },
  generate: { open: ["a1"], calls: ["a1", "b1"] },
  undo: { open: ["undo-b"], calls: ["a b undo-b", "undo-a"], status: "failed" },
  ensemble: {
    request: { requires: { filing: 1 }, strategy: ENSEMBLE },
    open: ["ann-a", "bob-a"],
    calls: ["ann-a bob-a", "ann-b bob-b"],
  },
  rounds: {
    request: { to: "instructed", input: "rounds main a" },
    open: ["main1"],
    calls: ["main1", "a main2"],
  },
  chat: { tools: ["a"], open: ["main1"], calls: ["main1", "a main2 onFinish"] },
  "chat-nested": {
    tools: ["outer"],
    open: ["a"],
    calls: ["main1 outer1 inner1 a", "inner2 outer2 main2 onFinish"],
  },
  "chat-parallel": {
    tools: ["outer", "thenSlow"],
    open: ["inner1", "slow"],
    calls: ["main1 outer1 inner1 first1 slow", "a inner2 outer2 main2 onFinish"],
  },
  "chat-one-try": {
    tools: ["oneTry"],
    open: ["outer1"],
    calls: ["main1 outer1 inner1 a inner2 outer2", "main2 onFinish"],
  },
  "chat-effect": { tools: ["a"], open: ["a1"], calls: ["a1 b1", "main1 a main2 onFinish"] },
  "chat-queue": { tools: ["queue"], open: ["a1"], calls: ["main1 a1", "b1 main2 onFinish"] },
  "chat-stop": {
    tools: ["inner", "slow"],
    open: ["inner1", "slow"],
    calls: ["main1 inner1 slow onFinish", ""],
    status: "cancelled",
  },
};

/** Each is "version program call". */
const calls: string[] = [];
const gates = { open: Promise.withResolvers<void>(), slow: Promise.withResolvers<void>() };
const tasks = new Map<string, string>();
const answers = new Map<string, Promise<string[]>>();
let server: Deployment;
let client: TriadClient;
let restart: Promise<void> | undefined;

function readPrompt({ messages = [] }: ModelQuestion) {
  const { content } = messages.findLast(({ role }) => role === "user") ?? {};
  const [program = "", loop, ...tools] = String(content).split(" ");
  return { program, loop, tools, round: messages.some(({ role }) => role === "tool") ? 2 : 1 };
}

const model = await ModelServer.start((question) => {
  const { tools, round } = readPrompt(question);
  if (round === 2 || tools.length === 0) return { text: "Done." };
  return { text: "Looking.", calls: tools.map((name) => ({ name, input: {} })) };
});

async function noteCall(version: string, program: string, call: string): Promise<void> {
  calls.push(`${version} ${program} ${call}`);
  if (call !== "unavailable" && PROGRAMS[program]?.open.includes(call))
    await gates[call === "slow" ? "slow" : "open"].promise;
}

async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const [, version = "", program = "", call = ""] = String(request.url).split("/");
  if (call !== "completions") {
    await noteCall(version, program, call);
    response.writeHead(call === "unavailable" ? 503 : 200, { "retry-after": "600" }).end("ok");
    return;
  }
  const question = (await json(request)) as ModelQuestion;
  const prompt = readPrompt(question);
  await noteCall(version, prompt.program, `${prompt.loop}${prompt.round}`);
  const init = { method: "POST", body: JSON.stringify(question) };
  const reply = await fetch(`${model.url}/chat/completions`, init);
  response.setHeader("content-type", String(reply.headers.get("content-type")));
  response.end(await reply.text());
}
const backend = createTestServer(respond).listen(0, "127.0.0.1");

/** Returns the texts and the errors that a browser gets. */
async function readAnswer(stream: ChatStream): Promise<string[]> {
  const chunks = await Array.fromAsync(stream);
  return chunks.flatMap((chunk) => Object(chunk).delta ?? Object(chunk).errorText ?? []);
}

async function begin(name: string, { tools, request = { to: "ann" } }: Program): Promise<void> {
  if (tools === undefined) {
    tasks.set(name, (await client.submit({ input: name, ...request })).id);
    return;
  }
  const messages = [{ id: "m1", role: "user", parts: [{ type: "text", text: "Hello" }] }];
  const stream = await client.runChat({ id: name, user: name, messages, body: { tools } });
  const {
    tasks: [task],
  } = await client.tasks({ user: name });
  tasks.set(name, task?.task as string);
  answers.set(name, readAnswer(stream));
}

const countRunningSteps = async (): Promise<number> =>
  (await client.cluster()).workers.reduce((sum, { inFlight }) => sum + inFlight, 0);

beforeAll(async () => {
  if (!backend.listening) await once(backend, "listening");
  const env = { BACKEND: `http://127.0.0.1:${(backend.address() as AddressInfo).port}` };
  const team = join(import.meta.dirname, "teams/hand-over-team.ts");
  server = await startServer(env, { team, drainFlags: ["--drain", "1h", "--hand-over", "0"] });
  client = await TriadClient.connect({ urls: server.urls, token: OWNER_TOKEN });

  const programs = Object.entries(PROGRAMS);
  for (const [name, program] of programs) await begin(name, program);
  const openCalls = programs.flatMap(([name, { open }]) => open.map((one) => `1 ${name} ${one}`));
  for (const call of openCalls) await eventually(call, () => calls.includes(call));

  restart = server.disrupt("deploy");
  // This step has no open call, so it leaves as soon as the hand-over begins.
  await eventually("the hand-over has begun", () => calls.includes("1 backoff unlock"));
  gates.open.resolve();
  await eventually("only slow calls are left", async () => (await countRunningSteps()) === 3);
  await client.cancel(tasks.get("backoff") as string);
  await client.cancel(tasks.get("chat-stop") as string);
  await eventually("Stop has ended the answer", () => calls.includes("1 chat-stop onFinish"));
  gates.slow.resolve();
  await restart;
});

afterAll(async () => {
  // After a failure, the restart may still be pending, and would leave a new process behind.
  for (const gate of Object.values(gates)) gate.resolve();
  await restart;
  await server?.stop();
  backend.closeAllConnections();
  backend.close();
  await model[Symbol.asyncDispose]();
});

it.each(Object.entries(PROGRAMS))("%s makes each call once", async (name, program) => {
  const { status = "completed" } = program;
  const task = tasks.get(name) as string;
  const expected = program.calls.flatMap((names, index) =>
    names === "" ? [] : names.split(" ").map((call) => `${index + 1} ${name} ${call}`),
  );

  await expect.poll(async () => (await client.task(task)).status).toBe(status);
  await expect
    .poll(() => calls.filter((call) => call.split(" ")[1] === name).sort())
    .toEqual(expected.sort());
  if (status !== "completed") return;
  const { rows } = await client.tree(task);
  expect(rows.filter(({ kind }) => kind === "crash" || kind === "attempt")).toEqual([]);
  if (answers.has(name)) expect((await answers.get(name))?.join("")).toBe("Looking.Done.");
});
