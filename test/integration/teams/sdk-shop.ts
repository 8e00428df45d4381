/**
 * The settings of one agent, for the plain AI SDK and for Triad. Its simulated model calls the tools
 * that the user's message names, and then answers with all that it has read.
 */

import { hash } from "node:crypto";
import { appendFileSync, existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import {
  dynamicTool,
  simulateReadableStream,
  type ToolSet,
  tool,
  type UIMessageStreamWriter,
} from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";
import { READERS } from "./history-readers.ts";

type Prompt = Parameters<MockLanguageModelV4["doStream"]>[0]["prompt"];

const withoutNotes = (text: string): string => text.replaceAll(/<triad>.*?<\/triad>/gs, "").trim();

/** The two word their errors differently. So only the quoted words in capitals count. */
function describePrompt(prompt: Prompt): readonly string[] {
  return prompt.flatMap(({ role, content }) =>
    typeof content === "string"
      ? `${role} ${content}`
      : content.flatMap((part) => {
          if (part.type === "file") return `file ${"url" in part.data ? part.data.url : "bytes"}`;
          if (part.type === "text" && role === "assistant")
            return `said ${hash("md5", part.text).slice(0, 4)}`;
          if (part.type === "text")
            return withoutNotes(part.text) === "" ? [] : `user ${withoutNotes(part.text)}`;
          if (part.type !== "tool-result") return [];
          const words = JSON.stringify(part.output).match(/[A-Z]{4,}\d*/g);
          return words === null ? [] : `${part.toolName} ${words.join(" ")}`;
        }),
  );
}

/** A message has the form `TOOL+TOOL LOG MORE`. The tools append their runs to the file LOG. */
export const createModel = (modelId: string): MockLanguageModelV4 =>
  new MockLanguageModelV4({
    modelId,
    supportedUrls: { "image/*": [/^http:\/\/127\.0\.0\.1/] },
    async doStream({ prompt, tools = [] }) {
      const read = describePrompt(prompt);
      const [, wanted = "", log = ""] =
        read.findLast((line) => line.startsWith("user"))?.split(" ") ?? [];
      const asked = prompt.findLastIndex((message) =>
        describePrompt([message]).some((line) => line.startsWith("user")),
      );
      const hasCalled = prompt.slice(asked).some(({ role }) => role === "tool");
      const calls = wanted
        .split("+")
        .filter(
          (name) => !hasCalled && tools.some((one) => one.name === name && one.type === "function"),
        )
        .map(
          (toolName) =>
            ({
              type: "tool-call",
              toolCallId: crypto.randomUUID(),
              toolName,
              input: JSON.stringify({ log: log === "unfit" ? 7 : log }),
            }) as const,
        );
      const search = {
        toolCallId: crypto.randomUUID(),
        toolName: "search",
        providerExecuted: true,
      };
      const searched = [
        { type: "tool-call", ...search, input: "{}" },
        { type: "tool-result", ...search, result: { hits: 3 } },
      ] as const;
      const text = [
        { type: "text-start", id: "t" },
        { type: "text-delta", id: "t", delta: calls.length > 0 ? "One moment." : read.join("\n") },
        { type: "text-end", id: "t" },
      ] as const;
      const finish = {
        type: "finish",
        finishReason: { unified: calls.length > 0 ? "tool-calls" : "stop", raw: undefined },
        usage: {
          inputTokens: {
            total: read.length + 3,
            noCache: read.length,
            cacheRead: 3,
            cacheWrite: 0,
          },
          outputTokens: { total: 1, text: 1, reasoning: 0 },
        },
      } as const;
      const inputs = calls.flatMap(
        ({ toolCallId: id, toolName, input }) =>
          [
            { type: "tool-input-start", id, toolName },
            { type: "tool-input-delta", id, delta: input },
            { type: "tool-input-end", id },
          ] as const,
      );
      const chunks = [
        ...(wanted === "search" ? searched : []),
        ...text,
        ...inputs,
        ...calls,
        finish,
      ];
      return {
        stream: simulateReadableStream({ chunks, initialDelayInMs: null, chunkDelayInMs: null }),
      };
    },
  });

const inputSchema = z.object({ log: z.string() });

const run =
  (result: string) =>
  (input: unknown, call: object): string => {
    appendFileSync(
      `${inputSchema.parse(input).log}.${"key" in call ? "triad" : "sdk"}`,
      `${result} `,
    );
    if (result === "BROKEN") throw new Error(result);
    return result;
  };

export const createTools = (writer: UIMessageStreamWriter): ToolSet => ({
  weather: tool({ inputSchema, execute: run("RAIN") }),
  broken: tool({ inputSchema, execute: run("BROKEN") }),
  refund: tool({ inputSchema, execute: run("PAID") }),
  gift: tool({ inputSchema, execute: run("GIVEN") }),
  loan: tool({ inputSchema, execute: run("LENT") }),
  ticket: Object.assign(dynamicTool({ inputSchema, needsApproval: true, execute: run("OPENED") }), {
    answeredBy: "user",
  }),
  pickDay: tool({ inputSchema, outputSchema: z.string() }),
  search: {
    type: "provider",
    id: "simulated.search",
    args: {},
    isProviderExecuted: true,
    inputSchema: z.object({}),
  } as never,
  chart: tool({
    inputSchema,
    async execute() {
      // The SDK's own chunks take longer to reach the writer.
      await sleep(0);
      writer.write({ type: "data-chart", id: "one", data: [1, 2] });
      writer.write({ type: "source-url", sourceId: "s", url: "http://127.0.0.1/figures" });
      return "DRAWN";
    },
  }),
  draft: tool({
    inputSchema,
    async execute({ log }) {
      // Transient data goes only to those who read while the step runs.
      const waitForReader = async (name: string): Promise<void> => {
        writer.write({ type: "data-mark", data: name, transient: true });
        while (!existsSync(`${log}.${name}`)) await sleep(10);
      };
      await waitForReader("begun");
      for (let n = 1; n <= 200; n++)
        writer.write({ type: "data-draft", data: "x".repeat(n * 1_000), transient: true });
      await waitForReader("ended");
      return "WRITTEN";
    },
  }),
});

export const settings = {
  model: createModel("plain"),
  instructions: "Help.",
  toolApproval: {
    refund: { type: "user-approval", reason: "It is money." },
    gift: "approved",
    loan: () => ({ type: "denied", reason: "NEVER" }) as const,
  },
} as const;

const approved = {
  description: "Needs a yes.",
  inputSchema,
  needsApproval: true,
  answeredBy: "user",
} as const;
const ofTriad = {
  hold: defineTool({
    description: "Holds a table.",
    inputSchema,
    execute: (input, call) => ({ ...input, said: run("HELD")(input, call) }),
    undo: (held, key) => run("RELEASED")(held, { key }),
  }),
  order: defineTool({ ...approved, execute: run("ORDERED") }),
  letter: defineTool({ ...approved, userMayEdit: true, execute: run("SENT") }),
  unrecorded: defineTool({ ...approved, effect: false, execute: () => "DONE" }),
  discount: defineTool({ ...approved, answeredBy: "staff", execute: run("GRANTED") }),
  askCard: defineTool({
    description: "Asks for a card.",
    inputSchema,
    execute: (_input, { turn }) => turn.ask("Which card?", { inChat: true }),
  }),
  audited: defineTool({
    ...approved,
    execute: (_input, { turn }) => turn.ask("Really?", { answeredBy: "staff" }),
  }),
};

/** With `fanOut`, the subagent reads only its input, and not the user's message. */
const delegate = (wish: string) =>
  defineTool({
    description: "Asks a subagent.",
    inputSchema,
    effect: false,
    execute: ({ log }, { turn }) => turn.fanOut([{ to: "buyer", input: `${wish} ${log}` }]),
  });

export default defineTeam({
  name: "shop",
  guardrails: [
    ({ input }) =>
      input.includes("FORBIDDEN") ? "Not that." : { text: input.replaceAll(/CARD\d+/g, "HIDDEN") },
  ],
  memory: true,
  entry: "assistant",
  agents: [
    ...READERS,
    defineAgent({
      name: "manager",
      model: settings.model,
      instructions: "Help.",
      price: { inputUsdPerMillion: 0, outputUsdPerMillion: 1_000_000 },
      tools: {
        order: ofTriad.order,
        delegate: delegate("greet"),
        delegateOrder: delegate("order"),
      },
    }),
    defineAgent({
      name: "buyer",
      internal: true,
      model: settings.model,
      instructions: "Help.",
      price: { inputUsdPerMillion: 0, outputUsdPerMillion: 1_000_000 },
      tools: { order: ofTriad.order },
    }),
    defineAgent({
      name: "assistant",
      ...settings,
      model: ({ facts }) => createModel(String(facts["model"] ?? "plain")),
      tools: (turn): ToolSet => ({ ...createTools(turn.writer), ...ofTriad }),
    }),
  ],
});
