/** A shop's assistant. One of its tools asks the customer, and the other needs an approval. */
import { defineAgent, defineTeam, defineTool } from "triad";
import { z } from "zod";
import { simulatedModel } from "./simulated-model.ts";

const refund = defineTool({
  description: "pays an order back",
  inputSchema: z.object({ order: z.string() }),
  needsApproval: true,
  execute: ({ order }, { key }) => ({ order, receipt: key.slice(0, 8) }),
});

const chooseOrder = defineTool({
  description: "lets the customer choose one of their orders",
  inputSchema: z.object({}),
  execute: (_, { turn }) => turn.ask("Which order do you mean?", { choices: ["lamp", "kettle"] }),
});

export default defineTeam({
  name: "shop",
  model: process.env["CHAT_MODEL"] ?? simulatedModel,
  repeatsMax: 5,
  agents: [defineAgent({ name: "assistant", instructions: "You help the customers of a shop.", tools: { chooseOrder, refund } })],
});
