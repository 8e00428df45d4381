/**
 * A shop whose tool and whose first simulated model always fail. Its tasks complete all the same.
 */
import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { APICallError } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";
import { simulatedModel } from "../../../packages/cli/template/simulated-model.ts";

const findOrder = defineTool({
  description: "Finds an order.",
  inputSchema: z.object({ order: z.number() }),
  execute({ order }): string {
    throw new Error(`query failed, params: ${order}`, { cause: new Error("too many connections") });
  },
});

/** The model never sends what this schema wants. */
const findOldOrder = defineTool({
  description: "Finds an order.",
  inputSchema: z.object({ order: z.number().refine((order) => order < 100) }),
  execute: ({ order }) => ({ order }),
});

const revoked = new MockLanguageModelV4({
  provider: "simulated",
  modelId: "revoked",
  doStream() {
    throw new APICallError({
      message: "Incorrect API key",
      statusCode: 401,
      url: "http://127.0.0.1",
      requestBodyValues: {},
    });
  },
});

const price = { inputUsdPerMillion: 2, outputUsdPerMillion: 8 };

export default defineTeam({
  name: "shop",
  model: simulatedModel(),
  price,
  agents: [
    defineAgent({ name: "orders", instructions: "Look up the order.", tools: { findOrder } }),
    defineAgent({
      name: "archive",
      instructions: "Look up the order.",
      tools: { findOrder: findOldOrder },
    }),
    defineAgent({
      name: "greeter",
      instructions: "Greet.",
      model: [revoked, { model: simulatedModel(), price }],
    }),
  ],
});
