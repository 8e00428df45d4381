/**
 * Agents with instructions. Their simulated model does what the first word of the user's last
 * message says.
 */
import { existsSync, writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { defineAgent, defineTeam, defineTool, type Turn } from "@triad/agent-worker";
import { APICallError, simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";

type Prompt = Parameters<MockLanguageModelV4["doGenerate"]>[0]["prompt"];
type Said = readonly [text: string, tool?: string, input?: object];

/** The stream of this answer does not end. */
const ENDLESS = "Once upon a time";

function answerTo(prompt: Prompt): Said {
  const parts = prompt.flatMap(({ role, content }) =>
    typeof content === "string" ? [] : content.map((part) => ({ role, part })),
  );
  const texts = parts.map(({ role, part }) =>
    role === "user" && part.type === "text" ? part.text : "",
  );
  if (texts.at(-1)?.includes("Sum up the conversation") === true) return ["SUMMED UP"];
  const own = texts.map((text) => text.replaceAll(/<(triad(?:-file)?)>.*?<\/\1>/gs, "").trim());
  const heard = own.flatMap((text) => text.split(/\n+/)).filter((text) => text !== "");
  const at = own.findLastIndex((text) => text !== "");
  const results = parts
    .slice(at + 1)
    .flatMap(({ part }) =>
      part.type === "tool-result" && !part.toolName.startsWith("transfer_to_")
        ? [JSON.stringify(part.output)]
        : [],
    );
  const agent = String(prompt[0]?.content).split(/\W/)[2] ?? "";
  const [word, rest = ""] = (heard.at(-1) ?? "").split(" ");
  if (agent === "counter")
    return results.at(-1)?.includes("enough") === true ? ["Counted."] : ["", "count"];
  if (agent === "typist")
    return results.length === 0
      ? ["Looking.", "findTrip", { name: "Ada" }]
      : ['{"flight":"LH400"}'];
  if (word === "find")
    return results.length === 0
      ? ["Looking.", "findTrip", { name: rest }]
      : [`${rest} flies with LH400.`];
  if (word === "tell") return [ENDLESS];
  if (word === "repeat")
    return [JSON.stringify(prompt.findLast(({ role }) => role === "assistant")?.content)];
  if (word === "ask") return ["", "transfer_to_asker"];
  if (word === "slow") return ["Waiting.", "wait", { file: rest }];
  if (word === "seat" && agent === "triage") return ["One moment.", "transfer_to_seats"];
  if (word === "seat")
    return results.length === 0 ? ["I hold it.", "holdSeat", { seat: "3A" }] : ["3A is yours."];
  const calls = JSON.stringify(prompt).match(/"type":"tool-result"/g)?.length ?? 0;
  return [`${agent} heard ${heard.map((text) => text.split(" ")[0]).join(", ")}; calls: ${calls}`];
}

function answerOf(prompt: Prompt) {
  const [text, toolName, input = {}] = answerTo(prompt);
  const calls =
    toolName === undefined
      ? []
      : [{ type: "tool-call" as const, toolCallId: "c1", toolName, input: JSON.stringify(input) }];
  const finishReason = {
    unified: calls.length === 0 ? ("stop" as const) : ("tool-calls" as const),
    raw: undefined,
  };
  const usage = {
    inputTokens: { total: 2, noCache: 2, cacheRead: 0, cacheWrite: 0 },
    outputTokens: { total: 1, text: 1, reasoning: 0 },
  };
  return { text, calls, end: { finishReason, usage } };
}

const model = new MockLanguageModelV4({
  modelId: "spare",
  async doGenerate({ prompt }) {
    const { text, calls, end } = answerOf(prompt);
    return { content: [{ type: "text", text }, ...calls], ...end, warnings: [] };
  },
  async doStream({ prompt }) {
    const { text, calls, end } = answerOf(prompt);
    const words = text
      .split(/(?= )/)
      .map((delta) => ({ type: "text-delta" as const, id: "t", delta }));
    const said = [
      { type: "text-start" as const, id: "t" },
      ...words,
      { type: "text-end" as const, id: "t" },
    ];
    if (text === ENDLESS)
      return {
        stream: new ReadableStream({
          start: (out) => said.slice(0, -1).map((part) => out.enqueue(part)),
        }),
      };
    const chunks = [...said, ...calls, { type: "finish" as const, ...end }];
    return {
      stream: simulateReadableStream({ chunks, initialDelayInMs: null, chunkDelayInMs: null }),
    };
  },
});

const refuse = (): Promise<never> =>
  Promise.reject(
    new APICallError({
      message: "overloaded",
      url: "simulated",
      requestBodyValues: {},
      statusCode: 529,
    }),
  );
const overloaded = new MockLanguageModelV4({
  modelId: "busy",
  doGenerate: refuse,
  doStream: refuse,
});

const findTrip = defineTool({
  description: "Finds a trip.",
  inputSchema: z.object({ name: z.string() }),
  execute(_input, { facts }) {
    facts["flight"] = "LH400";
    return { flight: "LH400" };
  },
});
const wait = defineTool({
  description: "Waits until a file exists.",
  inputSchema: z.object({ file: z.string() }),
  async execute({ file }) {
    writeFileSync(`${file}.waits`, "");
    while (!existsSync(file)) await pause(20);
    return "there";
  },
});
const holdSeat = defineTool({
  description: "Holds a seat.",
  inputSchema: z.object({ seat: z.string() }),
  needsApproval: true,
  answeredBy: "anyone",
  execute: () => "held",
});
const count = defineTool({
  description: "Counts down the fact `left`.",
  inputSchema: z.object({}),
  execute(_input, { facts }) {
    facts["left"] = Number(facts["left"]) - 1;
    return facts["left"] === 0
      ? "enough"
      : "go on, and on, and on, and on, and on, and on, and on, and on, and on";
  },
});

export const airline = {
  name: "airline",
  model,
  entry: "triage",
  guardrails: [
    (turn: Turn): string | undefined =>
      turn.input.includes("forbidden") ? "I only help with trips." : undefined,
  ],
  agents: [
    defineAgent({
      name: "triage",
      instructions: "You are triage.",
      tools: { findTrip, wait },
      handoffs: ["seats", "asker"],
    }),
    defineAgent({
      name: "seats",
      instructions: () => "You are seats.",
      tools: { holdSeat },
      handoffs: ["triage"],
    }),
    defineAgent({
      name: "typist",
      instructions: "You are typist.",
      model: [overloaded, model],
      tools: { findTrip },
      output: z.object({ flight: z.string() }),
    }),
    defineAgent({
      name: "counter",
      instructions: "You are counter.",
      tools: { count },
      contextTokens: 1_000,
      roundsMax: 2_500,
      repeatsMax: 2_500,
    }),
    defineAgent({
      name: "asker",
      instructions: "You are asker.",
      step: async (turn) =>
        turn.finish({ output: `Off to ${await turn.ask("Where to?", { inChat: true })}.` }),
    }),
    defineAgent({
      name: "chatty",
      prompt: { template: "{{input:text}}" },
      step: (turn) => turn.handoff({ to: "triage", output: "Psst." }),
    }),
  ],
};

export default defineTeam(airline);
