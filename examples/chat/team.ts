/**
 * A shop's assistant. One tool notes the order as a fact, one asks the customer, one needs the
 * customer's approval, and one needs a reviewer's. A researcher works in the background.
 */
import { defineAgent, defineTeam, defineTool } from "triad";
import { z } from "zod";
import { simulatedModel } from "./simulated-model.ts";

const ORDERS = {
  lamp: { order: "A-1042", item: "Arc desk lamp", arrives: "Thursday" },
  bulbs: { order: "A-0977", item: "Four warm bulbs", arrives: "Monday" },
};

const findOrder = defineTool({
  description: "finds the customer's order of an item",
  inputSchema: z.object({ item: z.enum(["lamp", "bulbs"]) }),
  execute({ item }, { facts }) {
    facts["order"] = ORDERS[item].order;
    return ORDERS[item];
  },
});

const chooseOrder = defineTool({
  description: "lets the customer choose one of their orders",
  inputSchema: z.object({}),
  async execute(_, { turn, facts }) {
    const item = await turn.ask("Which order do you mean?", { choices: ["lamp", "bulbs"] });
    const chosen = ORDERS[item as keyof typeof ORDERS];
    facts["order"] = chosen.order;
    return chosen;
  },
});

const refund = defineTool({
  description: "pays an order back",
  inputSchema: z.object({ order: z.string() }),
  needsApproval: true,
  answeredBy: "user", // The customer confirms it.
  execute: ({ order }, { key }) => ({ order, receipt: key.slice(0, 8) }),
});

const giveVoucher = defineTool({
  description: "gives the customer a voucher, if a reviewer agrees",
  inputSchema: z.object({ euros: z.number() }),
  needsApproval: true,
  execute: ({ euros }, { key }) => ({ euros, code: key.slice(0, 8) }),
});

const readReviews = defineTool({
  description: "reads the customers' reviews of all lamps",
  inputSchema: z.object({}),
  effect: false,
  async execute(_, { turn }) {
    // This stands for slow work.
    await turn.sleep("15s");
    return { best: "Arc desk lamp", stars: 4.8, praise: "Its light does not flicker." };
  },
});

export default defineTeam({
  name: "shop",
  model: process.env["CHAT_MODEL"] ?? simulatedModel,
  chats: { retention: "365d", title: true },
  agents: [
    defineAgent({
      name: "assistant",
      instructions: ({ facts }) =>
        `You help the customers of Lumen, a shop for lamps. The current order is ${facts["order"] ?? "not known"}.`,
      tools: { findOrder, chooseOrder, refund, giveVoucher },
      calls: [{ to: "researcher", background: true }],
      show: { reasoning: true },
    }),
    defineAgent({
      name: "researcher",
      description: "Compares lamps, which takes a while.",
      instructions: "You compare lamps by their reviews, and recommend one.",
      tools: { readReviews },
      internal: true,
    }),
  ],
});
