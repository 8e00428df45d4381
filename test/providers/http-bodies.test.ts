/**
 * A provider's package may remove parts of a request, with only a warning. So this reads the HTTP
 * bodies of one chat behind the real packages. The endpoints are simulated.
 */
import { createAmazonBedrock } from "@ai-sdk/amazon-bedrock";
import { createAnthropic } from "@ai-sdk/anthropic";
import { createGoogleGenerativeAI } from "@ai-sdk/google";
import { createOpenAI } from "@ai-sdk/openai";
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { type AnyModel, defineAgent, defineTeam, defineTool, remember } from "triad";
import { testConversation } from "triad/testing";
import { expect, it } from "vitest";
import { z } from "zod";

interface Call {
  readonly id: string;
  readonly name: string;
  readonly input: object;
}

interface Provider {
  create(settings: { baseURL: string; apiKey: string; fetch: typeof fetch }): AnyModel;
  /** Without a call, the model says a text. */
  respond(call: Call | undefined): object;
}

const text = "Gladly.";
const usage = { input_tokens: 1, output_tokens: 1 };
const toFunction = ({ name, input }: Call) => ({ name, arguments: JSON.stringify(input) });

function respondAsChat(call: Call | undefined): object {
  const message = call
    ? { tool_calls: [{ id: call.id, type: "function", function: toFunction(call) }] }
    : { content: text };
  return { choices: [{ index: 0, message, finish_reason: "stop" }] };
}

const PROVIDERS: Readonly<Record<string, Provider>> = {
  Anthropic: {
    create: (settings) => createAnthropic(settings)("claude-sonnet-4-5"),
    respond: (call) => ({
      type: "message",
      content: [call ? { type: "tool_use", ...call } : { type: "text", text }],
      stop_reason: "end_turn",
      usage,
    }),
  },
  Bedrock: {
    create: (settings) =>
      createAmazonBedrock({ ...settings, region: "none" })("us.anthropic.claude-sonnet-4-5"),
    respond: (call) => ({
      output: {
        message: {
          role: "assistant",
          content: [call ? { toolUse: { ...call, toolUseId: call.id } } : { text }],
        },
      },
      stopReason: "end_turn",
      usage: { inputTokens: 1, outputTokens: 1, totalTokens: 2 },
    }),
  },
  Google: {
    create: (settings) => createGoogleGenerativeAI(settings)("gemini-2.5-flash"),
    respond(call) {
      const part = call ? { functionCall: { name: call.name, args: call.input } } : { text };
      return { candidates: [{ content: { role: "model", parts: [part] }, finishReason: "STOP" }] };
    },
  },
  "OpenAI's Responses": {
    create: (settings) => createOpenAI(settings)("gpt-4.1"),
    respond(call) {
      const content = [{ type: "output_text", text, annotations: [] }];
      const item = call
        ? { type: "function_call", call_id: call.id, ...toFunction(call) }
        : { type: "message", role: "assistant", content };
      return { output: [{ id: crypto.randomUUID(), ...item }], usage };
    },
  },
  "OpenAI's Chat Completions": {
    create: (settings) => createOpenAI(settings).chat("gpt-4.1"),
    respond: respondAsChat,
  },
  "a compatible server": {
    create: (settings) => createOpenAICompatible({ ...settings, name: "any" })("any"),
    respond: respondAsChat,
  },
};

function openChat({ create, respond }: Provider) {
  const bodies: string[] = [];
  const planned: string[] = [];
  const model = create({
    baseURL: "http://127.0.0.1/v1",
    apiKey: "none",
    async fetch(_url, init) {
      const id = `call${bodies.push(String(init?.body))}`;
      const name = planned.shift();
      const input = name === "remember" ? { name: "diet", value: "vegan" } : {};
      return Response.json(respond(name === undefined ? undefined : { id, name, input }));
    },
  });
  let receipts = 0;
  const pay = defineTool({
    description: "Pays.",
    inputSchema: z.object({}),
    execute: () => `RECEIPT-${++receipts}`,
  });
  const agents = [
    defineAgent({
      name: "clerk",
      instructions: "Help.",
      tools: { pay, remember },
      handoffs: ["writer"],
      roundsMax: 3,
      contextTokens: 3_000,
    }),
    defineAgent({ name: "writer", instructions: "Write." }),
  ];
  const settings = { stream: false };
  const team = defineTeam({ name: "desk", model, settings, memory: true, agents });
  const chat = testConversation(team, { user: "ada" });
  /** Returns the bodies that the message has caused. */
  return async (message: string, ...calls: string[]): Promise<readonly string[]> => {
    planned.push(...calls);
    const from = bodies.length;
    expect(await chat.say(message, { to: "clerk" })).toMatchObject({ output: text });
    return bodies.slice(from);
  };
}

function splitBody(body: string): { readonly history: unknown[]; readonly setup: object } {
  const { messages, contents, input, ...setup } = JSON.parse(body);
  return { history: messages ?? contents ?? input, setup };
}

it.each(Object.entries(PROVIDERS))(
  "%s gets each result, and can cache",
  async (_name, provider) => {
    const say = openChat(provider);
    const ordinary = [
      ...(await say("Pay.", "pay")),
      ...(await say("No meat.", "remember")),
      ...(await say("Thanks.")),
    ].map(splitBody);
    for (const [index, { history, setup }] of ordinary.slice(1).entries()) {
      const before = ordinary[index];
      expect({ history: history.slice(0, before?.history.length), setup }).toEqual(before);
    }

    const lastRound = (await say("Pay twice.", "pay", "pay")).at(-1);
    const handOff = (await say("Write to me.", "transfer_to_writer")).at(-1);
    let withSummary: readonly string[] = [];
    while (withSummary.length < 2) withSummary = await say("Some small talk. ".repeat(100));
    const [summary, afterSummary] = withSummary;
    expect(summary).toContain("Sum up");
    for (const body of [lastRound, handOff, summary])
      expect(body).toMatch(/RECEIPT-1.*vegan.*RECEIPT-2.*RECEIPT-3/);
    expect(afterSummary).toContain("vegan");
  },
);
