/** The team of `scripts/triad bench outage`. Its model reads pages until the benchmark is over. */

import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type TeamDefinition,
} from "../../packages/agent-worker/src/index.ts";

const read = defineTool({
  description: "Reads a page.",
  inputSchema: z.object({ page: z.number() }),
  execute: ({ page }) => `Page ${page}`,
});

const team: TeamDefinition = defineTeam({
  name: "outage",
  model: `openai-compatible:${process.env["MODEL_URL"]}#simulated`,
  settings: { stream: false },
  agents: [defineAgent({ name: "clerk", instructions: "Read.", tools: { read } })],
});
export default team;
