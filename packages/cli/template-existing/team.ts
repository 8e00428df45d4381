/** Your team of agents. It imports your tools and your model as the rest of your code does. */
import { defineAgent, defineTeam } from "triad";
import { simulatedModel } from "./simulated-model.ts";

export default defineTeam({
  name: "my-app",
  // Replace it with your model of the AI SDK, or with a name such as "openai:gpt-4.1-mini".
  model: simulatedModel,
  agents: [
    defineAgent({
      name: "assistant",
      instructions: "Help the user.",
      // Your tools of the AI SDK work as they are.
      tools: {},
    }),
  ],
});
