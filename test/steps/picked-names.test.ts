/** A model that a function has picked is named in the export of chats, and in traces. */
import { MockLanguageModelV4 } from "ai/test";
import { defineAgent, defineTeam } from "triad";
import { expect, test } from "vitest";
import { taskTrace } from "../../packages/coordinator/src/api/tracing/task-trace.ts";
import { exportChat } from "../../packages/coordinator/src/api/views/chat-export.ts";
import type { HistoryReader } from "../../packages/coordinator/src/ports.ts";
import { StoredChat } from "../../packages/coordinator/src/protocols/ai-sdk/stored/stored-chat.ts";
import { sha256 } from "../../packages/coordinator/src/sha256.ts";
import { SmallCluster } from "./small-cluster.ts";

const createModel = (modelId: string): MockLanguageModelV4 =>
  new MockLanguageModelV4({
    provider: "groq.chat",
    modelId,
    doGenerate: {
      content: [{ type: "text", text: "Welcome." }],
      finishReason: { unified: "stop", raw: "stop" },
      usage: {
        inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
        outputTokens: { total: 1, text: 1, reasoning: 0 },
      },
      warnings: [],
    },
  });

test.each(["small", "large"])("the picked model %s is named", async (name) => {
  const desk = defineAgent({ name: "desk", instructions: "Help.", model: () => createModel(name) });
  const cluster = new SmallCluster(defineTeam({ name: "shop", agents: [desk] }), async () => ({
    label: name,
    sdk: createModel(name),
  }));
  const task = cluster.say("chat", "Hello", { user: "ada" });
  await cluster.rest();
  const state = cluster.state as HistoryReader;
  const readBody = (): never => {
    throw new Error("no text is large");
  };

  const spans = await taskTrace(state, cluster.task(task), readBody, sha256);
  expect(spans.map((span) => span.name)).toContain(`chat ${name}`);
  expect(spans.flatMap(({ attributes }) => attributes["gen_ai.request.model"] ?? [])).toEqual([
    name,
    name,
  ]);

  const chat = new StoredChat({ state, sha256 }, { who: "web", space: "", can: [] }, "ada", "one");
  cluster.apply({ type: "AdoptChat", ...chat.names("Hello"), task });
  const lines = await Array.fromAsync(exportChat({ state, readBody }, chat.record()!));
  expect(lines.filter(({ type }) => type === "call")).toMatchObject([
    { name: `groq.chat:${name}` },
  ]);
});
