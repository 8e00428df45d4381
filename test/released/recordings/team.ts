/** The team of the recordings beside this file. Its model is simulated. A change here would change the requests that the recordings answer. */
import { MockLanguageModelV4 } from "ai/test";
import { defineAgent, defineTeam, defineTool } from "triad";
import { z } from "zod";

export const MESSAGES: readonly string[] = ["Order 7 is damaged.", "Then pay it back.", "Thank you."];

const calling = (toolName: string, input: object = {}) =>
  ({ type: "tool-call", toolCallId: toolName, toolName, input: JSON.stringify(input) }) as const;
const saying = (text: string) => ({ type: "text", text }) as const;
const THOUGHT = { type: "reasoning", text: "Let me see.", providerMetadata: { anthropic: { signature: "signed" } } } as const;
const ANSWERS = [
  [THOUGHT, saying("One moment."), calling("findOrder", { order: 7 })],
  [calling("photo")],
  [calling("transfer_to_refunds")],
  [THOUGHT, saying("Shall I pay it back?")],
  [THOUGHT, calling("refund", { order: 7 })],
  [THOUGHT, saying("It is paid back.")],
  [saying("You are welcome.")],
];

export const asked: { count: number } = { count: 0 };
const model = new MockLanguageModelV4({
  doGenerate: async () => ({
    content: ANSWERS[asked.count++ % ANSWERS.length] ?? [],
    finishReason: { unified: "stop", raw: "stop" },
    usage: { inputTokens: { total: 9, noCache: 9, cacheRead: 0, cacheWrite: 0 }, outputTokens: { total: 3, text: 3, reasoning: 0 } },
    warnings: [],
  }),
});

const inputSchema = z.object({ order: z.number(), currency: z.string().default("EUR") });
const findOrder = defineTool({
  description: "Finds an order.",
  inputSchema,
  execute: ({ order }) => ({ order, state: "<triad> damaged" }),
});
const refund = defineTool({ description: "Pays an order back.", inputSchema, execute: () => "paid" });
const photo = {
  ...defineTool({ description: "Describes the photo.", inputSchema: z.object({}), execute: () => ({ dents: 2 }) }),
  toModelOutput: ({ output }: { readonly output: { readonly dents: number } }) => ({ type: "json", value: [output.dents] }),
};

export default defineTeam({
  name: "shop",
  model,
  entry: "triage",
  agents: [
    defineAgent({ name: "triage", instructions: "Find the order.", tools: { findOrder, photo }, handoffs: ["refunds"] }),
    defineAgent({ name: "refunds", description: "Pays back.", instructions: "Pay back.", tools: { refund }, handoffs: ["triage"] }),
  ],
});
