/**
 * Tools of MCP servers in a step. Uses the example servers of the protocol's own SDK, one over
 * stdio and one over HTTP. The model is simulated.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { freePorts } from "@triad/testkit";
import { generateText, isStepCount } from "ai";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type TeamDefinition,
} from "../../src/index.ts";
import { replayRecording } from "../../src/replay/replay-task.ts";
import { runStep, type ScriptedModel, testConversation } from "../../src/testing.ts";
import { until } from "../support/make.ts";
import { recorded, setupOf } from "../support/replays.ts";

const examples = join(
  dirname(createRequire(import.meta.url).resolve("@modelcontextprotocol/sdk/server/mcp.js")),
  "../../esm/examples/server",
);
const weather = `"${process.execPath}" "${join(examples, "mcpServerOutputSchema.js")}"`;
let server: ChildProcess;
let url: string;

beforeAll(async () => {
  const port = await freePorts(1);
  url = `http://127.0.0.1:${port}/mcp`;
  const preload = join(import.meta.dirname, "../fixtures/loopback.ts");
  server = spawn(
    process.execPath,
    ["--import", preload, join(examples, "simpleStreamableHttp.js")],
    {
      env: { ...process.env, MCP_PORT: String(port) },
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  let said = "";
  server.stdout?.on("data", (text) => {
    said += String(text);
  });
  await until(() => said.includes("listening"), "the example server listens");
});
afterAll(() => void server.kill());

const teamOf = (step: StepAgentOptions["step"]): TeamDefinition =>
  defineTeam({
    name: "t",
    agents: [
      defineAgent({ name: "a", prompt: { template: "{{input:text:required}}", version: 1 }, step }),
    ],
  });
/** Makes one tool call, then reports its result. */
const callsOnce =
  (name: string, input: Readonly<Record<string, string>>): ScriptedModel =>
  ({ rounds = [], tools = [] }) =>
    rounds.length === 0
      ? { calls: [{ id: "1", name, input }] }
      : `${tools.length} ${JSON.stringify(rounds[0]?.results[0])}`;

test("turn.generate uses tools of an MCP server over stdio, and a repeated step needs no server", async () => {
  const team = teamOf(async (turn) =>
    turn.finish({ output: (await turn.generate({ tools: await turn.mcp(weather) })).text }),
  );
  const step = await runStep(team, "a", {
    input: "rain?",
    model: callsOnce("get_weather", { city: "Ely", country: "UK" }),
  });
  expect(step.error).toBeUndefined();
  expect(step.output).toMatch(/^1 .*temperature/);
  expect(step.journal.map(({ name }) => name)).toEqual([
    "mcp",
    "generate",
    "tool:get_weather",
    "generate",
  ]);
});

test("the AI SDK's functions use tools of an MCP server over HTTP", async () => {
  const team = teamOf(async (turn) => {
    const { text } = await generateText({
      model: turn.model("openai:any"),
      prompt: turn.input,
      tools: turn.tools(await turn.mcp(url)),
      stopWhen: isStepCount(3),
    });
    return turn.finish({ output: text });
  });
  const step = await runStep(team, "a", {
    input: "greet Ada",
    model: callsOnce("greet", { name: "Ada" }),
  });
  expect([step.error, step.output]).toEqual([undefined, expect.stringContaining("Hello, Ada!")]);
});

test("a replay with live reads gets the list of tools, and closes the connection", async () => {
  const chat = testConversation(teamOf((turn) => turn.finish({ output: "true" })));
  await chat.say("Can you greet?");
  const team = teamOf(async (turn) =>
    turn.finish({ output: String("greet" in (await turn.mcp(url))) }),
  );
  const replayed = await replayRecording(
    team,
    await recorded(chat),
    setupOf([], { liveReads: true }),
  );
  expect(replayed).toMatchObject({ verdict: "same", why: undefined, live: { reads: 1 } });
});

test("turn.mcp fails with a clear message if the server is unreachable or its address is empty", async () => {
  const asks = (mcp: string): TeamDefinition =>
    teamOf(async (turn) =>
      turn.finish({ output: (await turn.generate({ tools: await turn.mcp(mcp) })).text }),
    );
  const model = ["hi"];
  const gone = await freePorts();
  const { error } = await runStep(asks(`http://127.0.0.1:${gone}/mcp`), "a", { input: "x", model });
  expect(error).toMatchObject({
    terminal: false,
    message: expect.stringContaining(`127.0.0.1:${gone}`),
  });
  expect((await runStep(asks(""), "a", { input: "x", model })).error?.message).toBe(
    "turn.mcp: pass a URL or a command",
  );
});
