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

const assistant = defineAgent({
  name: "assistant",
  model: process.env["CHAT_MODEL"] ?? simulatedModel,
  prompt: { template: "{{input:text:required}}" },
  async step(turn) {
    const chooseOrder = defineTool({
      description: "lets the customer choose one of their orders",
      inputSchema: z.object({}),
      execute: () => turn.ask("Which order do you mean?", { choices: ["lamp", "kettle"] }),
    });
    const system = "You help the customers of a shop.";
    const { text } = await turn.generate({ system, messages: turn.messages(), tools: { chooseOrder, refund }, stream: true });
    return turn.finish({ output: text });
  },
});

export default defineTeam({ name: "shop", agents: [assistant] });
