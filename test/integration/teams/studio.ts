/**
 * Agents that make more than text. Their simulated model does what the first word of the user's
 * last message says.
 */
import { existsSync } from "node:fs";
import { Readable } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { tool } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";

type Options = Parameters<MockLanguageModelV4["doStream"]>[0];
type Chunk =
  Awaited<ReturnType<MockLanguageModelV4["doStream"]>>["stream"] extends ReadableStream<infer Part>
    ? Part
    : never;

export const PICTURE =
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==";

const written = (type: "text" | "reasoning", id: string, text: string): readonly Chunk[] => [
  { type: `${type}-start`, id },
  ...text.split(/(?= )/).map((delta) => ({ type: `${type}-delta` as const, id, delta })),
  { type: `${type}-end`, id },
];
const call = (toolName: string, input: object): Chunk => ({
  type: "tool-call",
  toolCallId: "c1",
  toolName,
  input: JSON.stringify(input),
});
const MARKDOWN = [
  "## Plan\n1. Take the **ferry** at `09:00`\n2. See [the pier](https://example.com/pier), or [this](javascript:alert(1))",
  "| day | ferries |\n| --- | --- |\n| Monday | 3 |",
  '![a map](https://example.com/map.png) <img src="https://example.com/spy.png" onerror="alert(1)">',
].join("\n\n");
const TIMETABLE: Chunk = {
  type: "source",
  sourceType: "url",
  id: "s",
  url: "https://example.com/timetable",
  title: "Timetable",
};

async function untilThere(file: string): Promise<void> {
  while (!existsSync(file)) await pause(20);
}

async function* answerTo({ prompt, tools = [] }: Options): AsyncGenerator<Chunk> {
  const last = prompt.at(-1);
  if (last?.role === "tool")
    return yield* written(
      "text",
      "t",
      `Result: ${JSON.stringify(last.content.map((part) => "output" in part && part.output))}`,
    );
  const [word, rest = ""] =
    JSON.stringify(last?.content)
      .match(/.*"text":"(?:.*\\n)?([^"]*)"/)
      ?.at(-1)
      ?.split(" ") ?? [];
  if (word === "tools") return yield* written("text", "t", tools.map(({ name }) => name).join());
  if (word === "write") return yield* written("text", "t", MARKDOWN);
  if (word === "render") return yield call("render", { file: rest });
  if (word === "locate") return yield call("locate", { precision: "city" });
  if (word === "delegate") return yield call("ask_clerk", { input: `render ${rest}` });
  if (word === "draw")
    return yield { type: "file", mediaType: "image/png", data: { type: "data", data: PICTURE } };
  yield* written("reasoning", "r1", "Let me see.");
  if (word === "ponder") await untilThere(rest);
  yield* [
    TIMETABLE,
    ...written("reasoning", "r2", "The timetable says."),
    ...written("text", "t", "At nine."),
    TIMETABLE,
  ];
  yield* [
    {
      type: "source",
      sourceType: "document",
      id: "d",
      mediaType: "application/pdf",
      title: "Plan",
    },
    ...written("reasoning", "r3", "Done."),
  ];
}

const usage = {
  inputTokens: { total: 2, noCache: 2, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 1, text: 1, reasoning: 0 },
};

async function* withEnd(options: Options): AsyncGenerator<Chunk> {
  yield* answerTo(options);
  yield { type: "finish", finishReason: { unified: "stop", raw: undefined }, usage };
}

const streamOf = (chunks: AsyncIterable<Chunk> | readonly Chunk[]): ReadableStream<Chunk> =>
  Readable.toWeb(Readable.from(chunks)) as ReadableStream<Chunk>;

const model = new MockLanguageModelV4({
  doStream: async (options) => ({ stream: streamOf(withEnd(options)) }),
});
const broken = new MockLanguageModelV4({
  modelId: "broken",
  doStream: async () => ({
    stream: streamOf([
      ...written("reasoning", "r", "A false start."),
      { type: "error", error: new Error("gone") },
    ]),
  }),
});

const render = defineTool({
  description: "Renders until a file exists.",
  inputSchema: z.object({ file: z.string() }),
  async *execute({ file }, { turn }) {
    turn.show("status", "begun", { id: "render" });
    turn.show("toast", "Rendering", { transient: true });
    yield { done: 0.5, preview: "x".repeat(20_000) };
    await untilThere(file);
    turn.show("status", "ended", { id: "render" });
    yield { done: 1 };
  },
});
const locate = tool({
  description: "Finds the user.",
  inputSchema: z.object({ precision: z.string() }),
  outputSchema: z.object({ city: z.string() }),
});

const instructions = "Help.";
const show = { reasoning: true, calls: true };

export default defineTeam({
  name: "studio",
  entry: "quiet",
  model,
  agents: [
    defineAgent({ name: "open", instructions, tools: { render, locate }, calls: ["clerk"], show }),
    defineAgent({ name: "quiet", instructions, calls: ["clerk"] }),
    defineAgent({ name: "second", instructions, model: [broken, model], show }),
    defineAgent({ name: "clerk", instructions, tools: { render } }),
  ],
});
