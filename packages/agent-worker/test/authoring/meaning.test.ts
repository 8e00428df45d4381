/**
 * What a step finds by meaning, with the built-in vectors, and the tools that its agent declares.
 */
import { expect, test } from "vitest";
import { z } from "zod";
import { parseModelAnswer } from "../../src/authoring/routing/choice-prompt.ts";
import type { StepAgentOptions } from "../../src/index.ts";
import { defineTeam } from "../../src/index.ts";
import { runStep } from "../../src/testing.ts";

const teamOf = (step: StepAgentOptions["step"], more: Partial<StepAgentOptions> = {}) =>
  defineTeam({
    name: "t",
    agents: [{ name: "a", prompt: { template: "{{facts:json}}" }, step, ...more }],
  });

test.each([
  ["what is the name of my pet", "Our dog is called Rex."],
  ["4711", "Order 4711 is late."],
])("recall finds %s", async (query, wanted) => {
  const texts = [
    "Our dog is called Rex.",
    "Order 4711 is late.",
    "Order 4712 is late.",
    "What is the time of my train?",
  ];
  const team = teamOf(async (turn) =>
    turn.finish({ output: (await turn.recall(query, 1))[0]?.event.text }),
  );
  expect(
    (
      await runStep(team, "a", {
        input: "hello",
        transcript: texts.map((text) => ({ by: "user", text })),
      })
    ).output,
  ).toBe(wanted);
});

test("a prompt shows an old fact that the input means but does not name", async () => {
  const facts = {
    allergy: "peanuts, shellfish, strawberries",
    ...Object.fromEntries(Array.from({ length: 60 }, (_, n) => [`seat${n}`, `row ${n}`])),
  };
  const team = teamOf((turn) => turn.finish({ output: turn.prompt({}, { factTokens: 120 }) }));
  expect((await runStep(team, "a", { input: "which food can't I eat?", facts })).output).toContain(
    "peanuts",
  );
  expect((await runStep(team, "a", { input: "when do we leave?", facts })).output).not.toContain(
    "peanuts",
  );
});

test("the model gets the tools that the agent declares", async () => {
  const tools = {
    clock: { description: "Tells the time", inputSchema: z.object({}), execute: () => "noon" },
  };
  const team = teamOf(async (turn) => turn.finish({ output: (await turn.generate()).text }), {
    tools,
  });
  const { modelRequests } = await runStep(team, "a", { input: "hello", model: ["hi"] });
  expect(modelRequests[0]?.tools?.map(({ name }) => name)).toEqual(["clock"]);
});

test("a model's choice is read from its words", () => {
  const answers = ["Card fees.", '{"agent":"card"}', "None, not even card", "discard"];
  expect(answers.map((answer) => parseModelAnswer(answer, ["card", "card_fees"]))).toEqual([
    { kind: "agent", agent: "card_fees" },
    { kind: "agent", agent: "card" },
    { kind: "none" },
    { kind: "unknown" },
  ]);
});
