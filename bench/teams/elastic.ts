/**
 * The team of `bench elastic`: one agent with instructions. Its tool says which worker has run it.
 */
import { defineAgent, defineTeam, defineTool, type TeamDefinition } from "@triad/agent-worker";
import { z } from "zod";

const read = defineTool({
  description: "Reads a page.",
  inputSchema: z.object({ job: z.number(), page: z.number() }),
  execute: ({ job, page }) => `job ${job} page ${page} worker ${process.pid}`,
});

const team: TeamDefinition = defineTeam({
  name: "elastic",
  model: `openai-compatible:${process.env["BENCH_MODEL_URL"]}#simulated`,
  agents: [
    defineAgent({
      name: "reader",
      instructions: "Read all pages.",
      tools: { read },
      roundsMax: 1_000_000,
    }),
  ],
});
export default team;
