/** Tests single steps, with scripted answers instead of a model. */
import { runStep } from "triad/testing";
import { expect, test } from "vitest";
import team from "../team.ts";

const input = "All birds fly. Penguins are birds. So penguins are great.";
const answers = {
  logic: "The conclusion does not follow.",
  style: "Three short sentences sound alike.",
};

test("each critic reviews the text with one model call", async () => {
  for (const [agent, review] of Object.entries(answers)) {
    const { output, modelRequests } = await runStep(team, agent, { input, model: [review] });
    expect([output, modelRequests.length]).toEqual([review, 1]);
    expect(JSON.stringify(modelRequests[0]?.messages)).toContain(input);
  }
});

test("the editor gets the text with both reviews, and chooses one of them with a reason", async () => {
  const model = ['{"answer":"logic","why":"a wrong conclusion misleads"}'];
  const run = await runStep(team, "editor", {
    input,
    joins: { aggregate: "judge", answers },
    model,
  });
  expect(run).toMatchObject({ outcome: "finished", output: model[0] });
  for (const text of [input, answers.logic, answers.style])
    expect(run.modelRequests[0]?.prompt).toContain(text);
});

test("the editor is asked again if it chooses no critic", async () => {
  const run = await runStep(team, "editor", {
    input,
    joins: { aggregate: "judge", answers },
    model: ['{"answer":"both","why":"x"}', '{"answer":"style","why":"shorter"}'],
  });
  expect([run.outcome, run.modelRequests.length]).toEqual(["finished", 2]);
});
