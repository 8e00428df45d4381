/** Two critics review a text at the same time. An editor chooses the review that the author gets, and gives a reason. */
import { defineAgent, defineTeam } from "triad";
import { z } from "zod";

const model = `openai-compatible:${process.env["REVIEW_MODEL_URL"] ?? "http://127.0.0.1:8080/v1"}#review`;

const critic = (name: string, what: string) =>
  defineAgent({
    name,
    model,
    instructions: `Review the ${what} of the text. Name the one change that helps most.`,
    capabilities: { review: 0.9 },
  });

const choice = z.object({ answer: z.enum(["logic", "style"]), why: z.string() });

const editor = defineAgent({
  name: "editor",
  model,
  prompt: {
    template:
      "Which review helps the author of this text more, and why?\n\n{{input:text:required}}\n\nThe reviews:\n{{transcript:text:required}}",
    version: 1,
  },
  capabilities: { editing: 0.9 },
  step: async (turn) => turn.finish({ output: (await turn.generate({ schema: choice })).output }),
});

export default defineTeam({ name: "review", agents: [critic("logic", "reasoning"), critic("style", "wording"), editor] });
