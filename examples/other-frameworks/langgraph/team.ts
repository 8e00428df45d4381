import { defineAgent, defineTeam } from "triad";
import { langChainMessages, TurnChatModel } from "triad/langgraph";
import { MODEL_NAME, MODEL_URL } from "../airline.ts";
import { runGraph, tools } from "./agent.ts";

const seats = defineAgent({
  name: "seats",
  model: `openai-compatible:${MODEL_URL}#${MODEL_NAME}`,
  prompt: { template: "{{input:text:required}}" },
  async step(turn) {
    const output = await runGraph(langChainMessages(turn.messages()), {
      model: new TurnChatModel(turn.model()),
      tools: turn.tools(tools),
      ask: (question) => turn.ask(question, { choices: ["yes", "no"] }),
    });
    return turn.finish({ output });
  },
});

export default defineTeam({ name: "airline", agents: [seats] });
