/**
 * The team of team.ts, as agents with `instructions` that stand in a ring. Their simulated model
 * waits, says when it was called, and hands off to the next agent. The last one lists all times.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { defineAgent, defineTeam, type TeamDefinition } from "@triad/agent-worker";
import { TRANSFER } from "@triad/protocol";
import { simulateStreamingMiddleware, wrapLanguageModel } from "ai";
import { COUNT, type MemoryOrder, nameOf, WAIT_MS } from "./order.ts";

type LanguageModel = ReturnType<typeof wrapLanguageModel>;

const USAGE = {
  inputTokens: { total: 200, noCache: 200, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 20, text: 20, reasoning: 0 },
};

const nameNext = (number: number): string => nameOf((number + 1) % COUNT);

const listStarts = (prompt: unknown): readonly string[] =>
  JSON.stringify(prompt).match(/(?<=Began at )\d+/g) ?? [];

/** The AI SDK's mock would keep every request, which would count as the workers' memory. */
function simulateModel(number: number): LanguageModel {
  const model: LanguageModel = {
    specificationVersion: "v4",
    provider: "simulated",
    modelId: nameOf(number),
    supportedUrls: {},
    doStream: () => Promise.reject(new Error("the middleware makes the stream")),
    doGenerate: async ({ prompt, abortSignal }) => {
      const start = process.hrtime.bigint();
      const input = prompt.find((message) => message.role === "user")?.content[0];
      if (input?.type !== "text") throw new Error("the request lacks the task's input");
      const { first, hops } = JSON.parse(input.text) as MemoryOrder;
      await sleep(WAIT_MS, undefined, { signal: abortSignal });
      const isLast = number === (first + hops) % COUNT;
      const handoff = {
        type: "tool-call",
        toolCallId: `call-${number}`,
        toolName: TRANSFER + nameNext(number),
        input: "{}",
      } as const;
      return {
        content: isLast
          ? [{ type: "text", text: [...listStarts(prompt), start].join(" ") }]
          : [{ type: "text", text: `Began at ${start}.` }, handoff],
        finishReason: { unified: isLast ? "stop" : "tool-calls", raw: undefined },
        usage: USAGE,
        warnings: [],
      };
    },
  };
  return wrapLanguageModel({ model, middleware: simulateStreamingMiddleware() });
}

const team: TeamDefinition = defineTeam({
  name: "memory",
  agents: Array.from({ length: COUNT }, (_, number) =>
    defineAgent({
      name: nameOf(number),
      instructions: "Do your part of the task, and hand it to the next agent.",
      model: simulateModel(number),
      handoffs: [nameNext(number)],
    }),
  ),
});
export default team;
