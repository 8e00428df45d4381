/**
 * Answers in a file: recorded from an endpoint (a test server on loopback), read, edited, and
 * missing.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ModelServer } from "@triad/testkit";
import { MockLanguageModelV4 } from "ai/test";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { stringify } from "yaml";
import { z } from "zod";
import { defineAgent, defineTeam, type TeamDefinition } from "../../src/index.ts";
import { removeTriadTexts } from "../../src/testing/recorded/triad-texts.ts";
import { recordedAnswers, runStep, type StepRun, testConversation } from "../../src/testing.ts";
import { describeChanges } from "../../src/tools/result-notes.ts";

const folder = mkdtempSync(join(tmpdir(), "triad-answers-"));
const file = join(folder, "answers", "finder.yaml");
let model: ModelServer;
let team: TeamDefinition;

beforeAll(async () => {
  model = await ModelServer.start(({ messages = [] }) =>
    messages.some(({ role }) => role === "tool")
      ? { text: "Shelf 7.\nMind the step." }
      : { calls: [{ name: "shelf", input: { of: "bees" } }] },
  );
  const shelf = {
    description: "where books are",
    inputSchema: z.object({ of: z.string() }),
    execute: () => 7,
  };
  team = defineTeam({
    name: "library",
    agents: [
      defineAgent({
        name: "finder",
        prompt: { template: "You find books.\nReader: {{input:text:required}}", version: 1 },
        model: `openai-compatible:${model.url}#m`,
        step: async (turn) =>
          turn.finish({ output: (await turn.generate({ tools: { shelf } })).text }),
      }),
    ],
  });
});
afterAll(async () => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
  await model[Symbol.asyncDispose]();
});

const find = (input: string): Promise<StepRun> =>
  runStep(team, "finder", { input, model: recordedAnswers(file) });

test("recorded answers are written in one run with TRIAD_RECORD=1, used by later runs, and can be edited", async () => {
  expect((await find("bees")).error).toMatchObject({
    code: "TRIAD_REPLAY_MISS",
    message: expect.stringContaining("once with TRIAD_RECORD=1"),
  });
  vi.stubEnv("TRIAD_RECORD", "1");
  expect((await find("bees")).output).toBe("Shelf 7.\nMind the step.");
  vi.stubEnv("TRIAD_RECORD", undefined);
  expect(await find("bees")).toMatchObject({
    output: "Shelf 7.\nMind the step.",
    usage: { tokensIn: 22, tokensOut: 6 },
  });
  expect(model.requests.length).toBe(2);
  const text = readFileSync(file, "utf8");
  expect(text.slice(text.indexOf("- asked"))).toBe(`- asked: |-
    You find books.
    Reader: bees
  answer: ""
  calls:
    - tool: shelf
      input:
        of: bees
      id: call-1
  tokensIn: 11
  tokensOut: 3
- asked: |-
    You find books.
    Reader: bees
  after:
    - tool: shelf
      input:
        of: bees
      result: 7
  answer: |-
    Shelf 7.
    Mind the step.
  tokensIn: 11
  tokensOut: 3
`);
  writeFileSync(file, text.replace("Mind the step.", "It is closed."));
  expect((await find("bees")).output).toBe("Shelf 7.\nIt is closed.");
  writeFileSync(file, "- asked: 7\n");
  expect((await find("bees")).error).toMatchObject({
    code: "TRIAD_MODEL_UNKNOWN",
    message: expect.stringContaining("finder.yaml cannot be read"),
  });
});

test("an answer is found after Triad's notes have changed, but not for another message", async () => {
  const reworded = join(folder, "reworded.yaml");
  const record = (note: string, answer: string): object => ({
    system: "Help.",
    asked: JSON.stringify([{ role: "user", content: `Hello\n\n<triad>${note}</triad>` }]),
    answer,
  });
  const entries = [
    record("Sum up.", "A summary."),
    record("A much longer note about something else.", "Another answer."),
    record("An old note.", "Welcome."),
  ];
  writeFileSync(reworded, stringify(entries));
  const agents = [defineAgent({ name: "desk", instructions: "Help." })];
  const desk = defineTeam({ name: "desk", model: "openai:simulated", agents });
  const say = (text: string) =>
    testConversation(desk, { model: recordedAnswers(reworded) }).say(text);
  expect((await say("Hello")).output).toBe("Welcome.");
  expect((await say("Goodbye")).error?.code).toBe("TRIAD_REPLAY_MISS");
});

test.each([
  [
    "Hello",
    '<triad>triad said: "Earlier messages of the conversation c are left out."</triad>\n\nHello',
  ],
  ["A long…", "A long… [17008 more characters are not shown]"],
  ["A long", "A long… [the beginning of 400002 bytes]"],
  ['{"history":[]}', '{"earlierMessagesNotShown":3,"history":[]}'],
])("a request of 0.7.0 with %j is found although a cut is now marked", (before, now) => {
  expect(removeTriadTexts(now)).toBe(removeTriadTexts(before));
});

test.each(["shared", "mayBeShared", "written"] as const)(
  "an answer that was recorded without the note on a %s key is still found",
  (keyNote) => {
    const note = describeChanges({ keyNotes: [keyNote] }, "threw") ?? "no note";
    const noted = [
      { type: "json", value: { note, result: "paid" } },
      { error: `${note} No mail.` },
    ];
    expect(removeTriadTexts(noted)).toEqual([
      { type: "text", value: "paid" },
      { error: "No mail." },
    ]);
  },
);

test.each([
  { lines: 17, thoughts: 0, hasIds: true },
  { lines: 17, thoughts: 0, hasIds: false },
  { lines: 41, thoughts: 0, hasIds: false },
  { lines: 23, thoughts: 30, hasIds: true },
])(
  "a chat with summaries replays: %j",
  async ({ lines, thoughts, hasIds }) => {
    const counts = { requests: 0, summaries: 0 };
    const respond = (last: string) => {
      counts.requests++;
      if (last.includes("Sum up")) {
        return { type: "text", text: `Summary ${++counts.summaries}.` } as const;
      }
      if (last.includes("tool-result")) {
        return { type: "text", text: `Answer ${counts.requests}.` } as const;
      }
      const toolCallId = `call_${counts.requests}_9f3a7c1e5b8d2046af71c3`;
      return { type: "tool-call", toolCallId, toolName: "track", input: "{}" } as const;
    };
    const simulated = new MockLanguageModelV4({
      doGenerate: async ({ prompt }) => ({
        content: [
          ...Array(thoughts).fill({ type: "reasoning", text: "Hm." }),
          respond(JSON.stringify(prompt.at(-1))),
        ],
        finishReason: { unified: "stop", raw: "stop" },
        usage: {
          inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
          outputTokens: { total: 1, text: 1, reasoning: 0 },
        },
        warnings: [],
      }),
    });
    const track = {
      inputSchema: z.object({}),
      readOnly: true,
      execute: () => "The parcel has left our depot on Monday. ".repeat(lines),
    };
    const agents = [
      defineAgent({ name: "desk", instructions: "Help.", tools: { track }, contextTokens: 4_000 }),
    ];
    const desk = defineTeam({ name: "desk", model: simulated, agents });
    const long = join(folder, `long-${lines}-${hasIds}.yaml`);
    const talk = async () => {
      const chat = testConversation(desk, { model: recordedAnswers(long) });
      const answers: unknown[] = [];
      for (let n = 1; n <= 16; n++) {
        const { output, error } = await chat.say(`Where is parcel ${n}?`);
        answers.push(error ?? output);
      }
      return { chat, answers };
    };

    vi.stubEnv("TRIAD_RECORD", "1");
    const recorded = await talk();
    vi.stubEnv("TRIAD_RECORD", undefined);
    expect(counts.summaries).toBeGreaterThan(0);
    if (!hasIds) {
      // As 0.8.0 has written it.
      writeFileSync(long, readFileSync(long, "utf8").replaceAll(/^ +id: .*\n/gm, ""));
    }
    const { chat, answers } = await talk();
    expect(answers).toEqual(recorded.answers);
    expect((await chat.say("Where is parcel 3?")).error?.code).toBe("TRIAD_REPLAY_MISS");
  },
  60_000,
);

test("an answer is found if a tool returns another UUID, and then names that one", async () => {
  const [recorded, current] = [crypto.randomUUID(), crypto.randomUUID()];
  const notes = join(folder, "notes.yaml");
  const call = { tool: "create", input: {} };
  const after = [{ ...call, result: recorded }];
  writeFileSync(
    notes,
    stringify([
      { asked: "Write.", calls: [call] },
      { asked: "Write.", after, answer: `See ${recorded}.` },
    ]),
  );
  const write = (result: string): Promise<StepRun> => {
    const tools = { create: { description: "", inputSchema: z.object({}), execute: () => result } };
    const writer = defineAgent({
      name: "writer",
      step: async (turn) =>
        turn.finish({ output: (await turn.generate({ prompt: "Write.", tools })).text }),
    });
    const writers = defineTeam({ name: "notes", model: "openai:simulated", agents: [writer] });
    return runStep(writers, "writer", { input: "Go.", model: recordedAnswers(notes) });
  };
  vi.stubEnv("TRIAD_RECORD", "");
  expect((await write(current)).output).toBe(`See ${current}.`);
  expect((await write(`not ${current}`)).error?.code).toBe("TRIAD_REPLAY_MISS");
});
