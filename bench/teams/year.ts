/** The team of `bench year`: one agent that looks up an order for each message. */
import { hash } from "node:crypto";
import { defineAgent, defineTeam, defineTool, type TeamDefinition } from "@triad/agent-worker";
import { z } from "zod";

const findOrder = defineTool({
  description: "Finds an order.",
  inputSchema: z.object({ order: z.number() }),
  readOnly: true,
  execute: ({ order }) =>
    Array.from({ length: 20 }, (_, n) => ({
      item: hash("md5", `${order} ${n}`),
      status: "delivered",
      priceUsd: n,
    })),
});

const team: TeamDefinition = defineTeam({
  name: "year",
  model: `openai-compatible:${process.env["BENCH_MODEL_URL"]}#simulated`,
  agents: [defineAgent({ name: "desk", instructions: "Help the customer.", tools: { findOrder } })],
});
export default team;
