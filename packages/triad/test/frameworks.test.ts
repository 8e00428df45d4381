/**
 * The helpers for other frameworks, with a simulated model. `scripts/test frameworks` runs them
 * with the frameworks themselves.
 */
import type { LanguageModelV4Content } from "@ai-sdk/provider";
import {
  AIMessage,
  HumanMessage,
  mapChatMessagesToStoredMessages,
  mapStoredMessagesToChatMessages,
  ToolMessage,
} from "@langchain/core/messages";
import { defineTeam } from "@triad/agent-worker";
import type { ModelMessage } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { expect, it } from "vitest";
import { z } from "zod";
import { defineAgent } from "../src/index.ts";
import { langChainMessages, TurnChatModel } from "../src/langgraph.ts";
import { inputItems } from "../src/openai-agents.ts";
import { testConversation } from "../src/testing.ts";

const signed = { simulated: { signature: "c2lnbmVk" } };
const call = { type: "tool-call", toolCallId: "c1", toolName: "look" } as const;
const THINKS: LanguageModelV4Content[] = [
  { type: "reasoning", text: "I should look.", providerMetadata: signed },
  { type: "text", text: "One moment." },
  { ...call, input: '{"order":7}', providerMetadata: signed },
];

function answering(content: LanguageModelV4Content[]): MockLanguageModelV4 {
  const usage = {
    inputTokens: { total: 2, noCache: 2, cacheRead: 0, cacheWrite: 0 },
    outputTokens: { total: 1, text: 1, reasoning: 0 },
  };
  return new MockLanguageModelV4({
    doGenerate: { content, usage, finishReason: { unified: "stop", raw: undefined }, warnings: [] },
  });
}

it.each([
  ["a template", { prompt: { template: "{{input:text}}" } }],
  ["instructions", { instructions: "Help." } as never],
])(
  "a chat model in a step with %s gets the earlier messages, and its signed thoughts after a question",
  async (_form, form) => {
    const model = answering(THINKS);
    const agent = defineAgent({
      name: "graph",
      model,
      ...form,
      async step(turn) {
        if (turn.input === "I am Ada.") return turn.finish({ output: "Hello." });
        const chat = new TurnChatModel(turn.model());
        const messages = langChainMessages(turn.messages());
        // As a checkpoint keeps it.
        const stored = JSON.parse(
          JSON.stringify(mapChatMessagesToStoredMessages([await chat.invoke(messages)])),
        );
        const result = new ToolMessage({
          content: String(await turn.ask("What was found?", { inChat: true })),
          tool_call_id: "c1",
        });
        return turn.finish({
          output: (
            await chat.invoke([...messages, ...mapStoredMessagesToChatMessages(stored), result])
          ).text,
        });
      },
    });
    const chat = testConversation(defineTeam({ name: "shop", agents: [agent] }));
    for (const text of ["I am Ada.", "Where is it?", "sent"]) await chat.say(text);
    expect(model.doGenerateCalls).toHaveLength(2);
    expect(model.doGenerateCalls[1]?.prompt).toMatchObject([
      { role: "user", content: [{ text: "I am Ada." }] },
      { role: "assistant", content: [{ text: "Hello." }] },
      { role: "user", content: [{ text: "Where is it?" }] },
      {
        content: [
          { type: "reasoning", providerOptions: signed },
          { text: "One moment." },
          { input: { order: 7 }, providerOptions: signed },
        ],
      },
      { role: "tool", content: [{ toolName: "look", output: { value: "sent" } }] },
    ]);
  },
);

it("a chat model sends what a node has changed, with the thoughts", async () => {
  const model = answering(THINKS);
  const chat = new TurnChatModel(model);
  const { additional_kwargs } = await chat.invoke("Hi");
  await chat.invoke([
    new AIMessage({
      content: "Changed.",
      additional_kwargs,
      tool_calls: [{ id: "c1", name: "look", args: { order: 8 } }],
    }),
  ]);
  expect(model.doGenerateCalls[1]?.prompt[0]?.content).toMatchObject([
    { type: "reasoning" },
    { text: "Changed." },
    { input: { order: 8 }, providerOptions: signed },
  ]);
});

it("a chat model has structured output and a choice of tools, and refuses a picture", async () => {
  const model = answering(THINKS);
  const chat = new TurnChatModel(model);
  const schema = z.object({ order: z.number() });
  expect(await chat.withStructuredOutput(schema, { name: "look" }).invoke("Hi")).toEqual({
    order: 7,
  });
  await chat.bindTools([{ name: "look", schema }], { tool_choice: "look" }).invoke("Hi");
  expect(model.doGenerateCalls[1]).toMatchObject({
    toolChoice: { type: "tool", toolName: "look" },
    tools: [{ name: "look" }],
  });
  const picture = new HumanMessage({ content: [{ type: "image_url", image_url: "data:," }] });
  await expect(chat.invoke([picture])).rejects.toMatchObject({ code: "TRIAD_STEP_INVALID" });
});

it("a history keeps its tool calls in both frameworks", () => {
  const history: ModelMessage[] = [
    { role: "user", content: "Where is it?" },
    { role: "assistant", content: [{ ...call, input: { order: 7 } }] },
    {
      role: "tool",
      content: [{ ...call, type: "tool-result", output: { type: "json", value: { sent: true } } }],
    },
    { role: "assistant", content: "It was sent." },
  ];
  expect(inputItems(history)).toEqual([
    { role: "user", content: "Where is it?" },
    { type: "function_call", callId: "c1", name: "look", arguments: '{"order":7}' },
    {
      type: "function_call_result",
      callId: "c1",
      name: "look",
      status: "completed",
      output: '{"sent":true}',
    },
    {
      role: "assistant",
      status: "completed",
      content: [{ type: "output_text", text: "It was sent." }],
    },
  ]);
  expect(langChainMessages(history)).toMatchObject([
    { type: "human" },
    { tool_calls: [{ id: "c1", args: { order: 7 } }] },
    { tool_call_id: "c1", content: '{"sent":true}' },
    { type: "ai", content: "It was sent." },
  ]);
});
