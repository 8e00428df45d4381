/** A team that calls its tool `pay` in every place in which a tool can stand. */
import { createOpenAI } from "@ai-sdk/openai";
import { isStepCount, streamText, tool } from "ai";
import { defineAgent, defineChatAgent, defineTeam, defineTool, NonRetryableError } from "triad";
import { z } from "zod";

const readMissing = (): string => (undefined as unknown as { order: string }).order;

const PAYMENTS = {
  works: () => "Paid.",
  bug: readMissing,
  wrappedBug(): string {
    try {
      return readMissing();
    } catch (cause) {
      throw new Error("The refund has failed.", { cause });
    }
  },
  rejects(): string {
    throw new Error("The bank says no.");
  },
  refuses(): string {
    throw new NonRetryableError("Refunds are off.", { cause: new RangeError("Too much.") });
  },
};

export interface RefundOptions {
  readonly modelUrl: string;
  readonly payment: keyof typeof PAYMENTS;
}

export function createTeam({ modelUrl, payment }: RefundOptions): ReturnType<typeof defineTeam> {
  const model = createOpenAI({ baseURL: modelUrl, apiKey: "none" }).chat("simulated");
  const options = { description: "Pays.", inputSchema: z.object({}), execute: PAYMENTS[payment] };
  const tools = { pay: defineTool(options) };
  const instructions = "Refund orders.";
  const agents = [
    defineAgent({ name: "instructed", instructions, tools }),
    defineAgent({
      name: "unrecorded",
      instructions,
      tools: { pay: defineTool({ ...options, effect: false }) },
    }),
    defineAgent({
      name: "generate",
      step: async (turn) =>
        turn.finish({ output: (await turn.generate({ prompt: "Refund.", tools })).text }),
    }),
    defineAgent({
      name: "caller",
      step: async (turn) =>
        turn.finish({ output: (await turn.call("instructed", { input: "Refund." })).output }),
    }),
    defineChatAgent({
      name: "chat",
      chat: ({ turn }) =>
        streamText({
          model: turn.model(model),
          tools: turn.tools({ pay: tool(options) }),
          prompt: "Refund.",
          stopWhen: isStepCount(2),
        }).toUIMessageStream(),
    }),
  ];
  return defineTeam({ name: "shop", model, agents });
}
