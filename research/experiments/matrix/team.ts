/** A failed task is neither retried nor passed on, so that it shows. */
import { defineTeam } from "@triad/agent-worker";
import { defineAgent } from "triad";
import { MODELS } from "./scenario.ts";

export default defineTeam({
  name: "translators",
  agents: Object.entries(MODELS).map(([name, { usdPerMillion }]) =>
    defineAgent({
      name,
      description: "Translates texts into German.",
      capabilities: { translate: 0.8 },
      instructions: "Translate into German.",
      model: `openai-compatible:${process.env["MODEL_URL"]}#${name}`,
      price: { inputUsdPerMillion: usdPerMillion, outputUsdPerMillion: usdPerMillion },
      retry: { attempts: 1 },
      outageWaitMs: 0,
    }),
  ),
});
