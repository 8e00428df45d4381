import { run } from "@openai/agents";
import { aisdk } from "@openai/agents-extensions/ai-sdk";
import { defineAgent, defineTeam } from "triad";
import { inputItems } from "triad/openai-agents";
import { MODEL_NAME, MODEL_URL } from "../airline.ts";
import { agent } from "./agent.ts";

const seats = defineAgent({
  name: "seats",
  model: `openai-compatible:${MODEL_URL}#${MODEL_NAME}`,
  prompt: { template: "{{input:text:required}}" },
  async step(turn) {
    const recorded = agent.clone({ model: aisdk(turn.model()), tools: turn.tools(agent.tools) });
    return turn.finish({ output: (await run(recorded, inputItems(turn.messages()))).finalOutput });
  },
});

export default defineTeam({ name: "airline", agents: [seats] });
