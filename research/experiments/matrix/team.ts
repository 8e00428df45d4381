/** No agent declares a skill. A failed task is neither retried nor passed on, so that it shows. */
import { NEWEST_DEFAULTS } from "@triad/protocol/internal";
import { defineAgent, defineTeam } from "triad";
import { MODELS } from "./scenario.ts";

export default defineTeam({
  name: "translators",
  defaults: NEWEST_DEFAULTS,
  agents: Object.entries(MODELS).map(([name, { usdPerMillion }]) =>
    defineAgent({
      name,
      description: "Translates texts into German.",
      instructions: "Translate into German.",
      model: `openai-compatible:${process.env["MODEL_URL"]}#${name}`,
      price: { inputUsdPerMillion: usdPerMillion, outputUsdPerMillion: usdPerMillion },
      retry: { attempts: 1 },
      outageWaitMs: 0,
    }),
  ),
});
