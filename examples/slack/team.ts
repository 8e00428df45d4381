/** A desk that asks a cashier for refunds. The team knows nothing of Slack. */
import { defineAgent, defineTeam, defineTool } from "triad";
import { z } from "zod";

const { MODEL = "openai:gpt-4.1-mini", BANK_URL } = process.env;

const refund = defineTool({
  description: "Pays an order back.",
  inputSchema: z.object({ order: z.number() }),
  needsApproval: true,
  // The bank pays once for each key, so a call that was cut off needs no second approval.
  onDoubt: "sameKey",
  async execute({ order }, { key, abortSignal }) {
    if (BANK_URL === undefined) return `Order ${order} would be paid back, but there is no bank.`;
    const headers = { "content-type": "application/json", "idempotency-key": key };
    const response = await fetch(BANK_URL, {
      method: "POST",
      headers,
      body: JSON.stringify({ order }),
      signal: abortSignal,
    });
    if (!response.ok) throw new Error(`The bank answered ${response.status}.`);
    return `Order ${order} is paid back.`;
  },
});

export default defineTeam({
  name: "desk",
  model: MODEL,
  agents: [
    defineAgent({
      name: "desk",
      instructions: "Answer briefly. Ask the cashier for refunds.",
      calls: ["cashier"],
    }),
    defineAgent({
      name: "cashier",
      description: "Pays orders back.",
      instructions: "Refund the order.",
      tools: { refund },
      internal: true,
    }),
  ],
});
