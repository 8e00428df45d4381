import { Agent } from "@mastra/core/agent";
import { defineAgent, defineTeam } from "triad";
import { MODEL_NAME, MODEL_URL } from "../airline.ts";
import { settings } from "./agent.ts";

const seats = defineAgent({
  name: "seats",
  model: `openai-compatible:${MODEL_URL}#${MODEL_NAME}`,
  prompt: { template: "{{input:text:required}}" },
  async step(turn) {
    const recorded = new Agent({
      ...settings,
      model: turn.model(),
      tools: turn.tools(settings.tools),
    });
    return turn.finish({ output: (await recorded.generate(turn.messages())).text });
  },
});

export default defineTeam({ name: "airline", agents: [seats] });
