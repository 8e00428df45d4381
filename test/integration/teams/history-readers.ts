/**
 * Agents whose simulated model appends each request to the file in the fact `log`. It calls the tool
 * that a message names after "use".
 */

import { appendFileSync, existsSync } from "node:fs";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { LanguageModelV4StreamPart } from "@ai-sdk/provider";
import { type AgentOptions, defineTool, type ModelFunction, recall } from "@triad/agent-worker";
import { hasToolCall } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";

const end = {
  finishReason: { unified: "stop", raw: undefined },
  usage: {
    inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
    outputTokens: { total: 1, text: 1, reasoning: 0 },
  },
} as const;

async function* write(
  log: string,
  toolName: string | undefined,
): AsyncGenerator<LanguageModelV4StreamPart> {
  const id = "call_0";
  if (toolName === "ponder")
    yield* [
      { type: "reasoning-start", id },
      { type: "reasoning-delta", id, delta: "A THOUGHT" },
      { type: "reasoning-end", id },
    ] as const;
  if (toolName === undefined)
    yield* [
      { type: "text-start", id },
      { type: "text-delta", id, delta: "Fine." },
      { type: "text-end", id },
    ] as const;
  else {
    const input = JSON.stringify({ input: "Go.", query: "password" });
    yield { type: "tool-input-start", id, toolName };
    yield { type: "tool-input-delta", id, delta: input.slice(0, 5) };
    while (toolName === "report" && !existsSync(`${log}.seen`)) await sleep(10);
    yield { type: "tool-call", toolCallId: id, toolName, input };
  }
  yield { type: "finish", ...end };
}

const model: ModelFunction = ({ facts }) => {
  const log = String(facts["log"]);
  const note = (prompt: object): void =>
    appendFileSync(`${log}.requests`, `${JSON.stringify(prompt)}\n`);
  return new MockLanguageModelV4({
    async doStream({ prompt }) {
      note(prompt);
      const tool = /use (\w+)"/.exec(JSON.stringify(prompt.at(-1)))?.[1];
      return {
        stream: Readable.toWeb(
          Readable.from(write(log, prompt.at(-1)?.role === "user" ? tool : undefined)),
        ) as ReadableStream,
      };
    },
    // A summary keeps the words in capitals.
    async doGenerate({ prompt }) {
      note(prompt);
      const text = `In short: ${JSON.stringify(prompt).match(/[A-Z]{5,}/g)}`;
      return { content: [{ type: "text", text }], warnings: [], ...end };
    },
  });
};

const about = { description: "Does it.", inputSchema: z.object({}) };

export const READERS: readonly AgentOptions[] = [
  {
    name: "reader",
    instructions: ({ facts }) => `seat=${facts["seat"]} role=${facts["role"]}`,
    model,
    contextTokens: 4_000,
    show: { reasoning: true },
    calls: ["helper"],
    stopWhen: hasToolCall("report"),
    tools: {
      recall,
      book: defineTool({
        ...about,
        execute(_input, { facts, toolCallId }) {
          facts["seat"] = "3A";
          return `TICKET ${toolCallId}`;
        },
      }),
      find: defineTool({
        ...about,
        effect: false,
        execute: (_input, { turn }) => turn.recall("password"),
      }),
      ponder: defineTool({ ...about, execute: () => "PONDERED" }),
      report: defineTool({ ...about, execute: () => ({ documentId: 7 }) }),
      fail: defineTool({
        ...about,
        execute() {
          throw Object.assign(new RangeError("REASON"), { status: 418 });
        },
      }),
      sign: defineTool({
        ...about,
        needsApproval: true,
        answeredBy: "anyone",
        execute: () => "SIGNED",
      }),
    },
  },
  { name: "helper", instructions: "Help the reader.", model, internal: true },
];
