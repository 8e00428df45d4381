/** Guardrails of a team. The model is scripted. */
import { expect, test } from "vitest";
import { defineAgent, defineTeam, type MessageGuardrail } from "../../src/index.ts";
import { testConversation } from "../../src/testing.ts";
import { airline, call, lines } from "./airline.ts";

const noPoems: MessageGuardrail = ({ input }) =>
  input.includes("poem") ? "I only help with trips." : undefined;

test("a refused message reaches no agent, now or later, and the conversation stays with its agent", async () => {
  const chat = testConversation(airline({ guardrails: [noPoems] }).team, {
    model: [call("transfer_to_seats"), "Which seat?", "Fine."],
  });
  await chat.say("Another seat.");
  expect(await chat.say("Write a poem.")).toMatchObject({
    status: "completed",
    refusal: "input",
    output: "I only help with trips.",
  });
  expect(await chat.say("3A")).toMatchObject({ agents: ["seats"], refusal: undefined });
  expect(chat.modelRequests.flatMap(lines).join()).not.toMatch(/poem|only help/);
});

test("a guardrail runs once for a message, and its model has neither instructions nor tools", async () => {
  const check: MessageGuardrail = async (turn) =>
    (await turn.generate({ prompt: `Off topic? ${turn.input}` })).text === "yes"
      ? "No."
      : undefined;
  const chat = testConversation(airline({ guardrails: [check] }).team, {
    model: ["no", call("findTrip"), call("transfer_to_seats"), "Which?"],
  });
  expect((await chat.say("A seat.")).output).toBe("Which?");
  const { prompt, system, tools } = chat.modelRequests[0] ?? {};
  expect([prompt, system, tools]).toEqual(["Off topic? A seat.", undefined, undefined]);
});

test("a refused answer is replaced, also in the history", async () => {
  const { team } = airline({
    outputGuardrails: [
      (_turn, answer) => (answer.includes("ZULU-QX") ? "I can't say that." : undefined),
    ],
  });
  const chat = testConversation(team, { model: ["The code is ZULU-QX.", "Hello."] });
  expect(await chat.say("The code?")).toMatchObject({
    refusal: "output",
    output: "I can't say that.",
  });
  expect(await chat.say("Hello")).toMatchObject({ refusal: undefined, output: "Hello." });
  expect(JSON.stringify([chat.transcript, chat.modelRequests])).not.toContain("ZULU-QX");
});

test("guardrails check hand-written steps too", async () => {
  const agent = defineAgent({
    name: "a",
    prompt: { template: "{{input:text}}" },
    step: (turn) => turn.finish({ output: "Roses…" }),
  });
  const chat = testConversation(defineTeam({ name: "t", guardrails: [noPoems], agents: [agent] }));
  expect((await chat.say("A poem!")).refusal).toBe("input");
});

test.each([
  ["throws", (): never => JSON.parse("") as never, "TRIAD_STEP_FAILED"],
  ["returns false", (): string => false as never, "TRIAD_STEP_INVALID"],
])("nothing passes a guardrail that %s", async (_what, check, code) => {
  const chat = testConversation(airline({ guardrails: [check] }).team, { model: ["Hello."] });
  expect([(await chat.say("Hi")).error?.code, chat.modelRequests]).toEqual([code, []]);
});
