/** A cashier that pays for each message, at the bank which the message names, and a lead with a step. */
import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { z } from "zod";
import { createModel } from "./sdk-shop.ts";

const pay = defineTool({
  description: "Pays.",
  inputSchema: z.object({ log: z.string() }),
  async execute({ log: bank }, { key }) {
    const response = await fetch(bank, { method: "POST", headers: { "Idempotency-Key": key } });
    if (!response.ok) throw new Error(`the bank says ${response.status}`);
    return "PAID";
  },
});

const createLead = (name: string, calls: boolean) =>
  defineAgent({
    name,
    show: { calls },
    async step(turn) {
      await turn.call("cashier", { input: "NOTES" });
      return turn.finish({ output: "A report." });
    },
  });

export default defineTeam({
  name: "cashier",
  entry: "cashier",
  model: createModel("simulated"),
  agents: [
    defineAgent({ name: "cashier", instructions: "Pay.", tools: { pay } }),
    createLead("open", true),
    createLead("quiet", false),
  ],
});
