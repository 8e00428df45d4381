/**
 * Two critics review a text at the same time. An editor chooses the review that the author gets,
 * and gives a reason.
 */
import { defineAgent, defineTeam } from "triad";

const model = `openai-compatible:${process.env["REVIEW_MODEL_URL"] ?? "http://127.0.0.1:8080/v1"}#review`;

const critic = (name: string, what: string) =>
  defineAgent({
    name,
    model,
    instructions: `Review the ${what} of the text. Name the one change that helps most.`,
    capabilities: { review: 0.9 },
  });

const editor = defineAgent({
  name: "editor",
  model,
  instructions: "Choose the review that helps the author of the text more, and say why.",
  capabilities: { editing: 0.9 },
});

export default defineTeam({
  name: "review",
  agents: [critic("logic", "reasoning"), critic("style", "wording"), editor],
});
