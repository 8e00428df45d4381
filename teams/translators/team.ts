/**
 * The team of the demo's second scene. Three agents share the skill `translate`, so the router
 * chooses among them by their capability matrices. The model of the best one fails for a while.
 */
import { defineAgent, defineTeam } from "triad";
import { simulatedModel } from "./simulated-model.ts";

export const SKILL = "translate";
export const OUTAGE = { agent: "expert", first: 21, last: 60 } as const;

/** The qualities are far apart, so that the order holds even if a busy machine distorts the latencies. */
const TRANSLATORS = [
  { name: OUTAGE.agent, quality: 0.95, usdPerMillion: 1, latencyMs: 50, outage: OUTAGE },
  { name: "regular", quality: 0.5, usdPerMillion: 2, latencyMs: 100 },
  { name: "reserve", quality: 0.3, usdPerMillion: 3, latencyMs: 150 },
];

export default defineTeam({
  name: "translators",
  failover: true,
  agents: TRANSLATORS.map(({ name, quality, usdPerMillion, ...behaviour }) =>
    defineAgent({
      name,
      instructions: "Translate into German.",
      capabilities: { [SKILL]: quality },
      model: simulatedModel(name, behaviour),
      price: { inputUsdPerMillion: usdPerMillion, outputUsdPerMillion: usdPerMillion },
      // A failed task goes to another agent at once.
      retry: { attempts: 1 },
    }),
  ),
});
