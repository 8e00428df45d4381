/** A question whose price changes is asked again, and its outdated answers count for nothing. */
import { defineAgent, defineTeam, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { expect, it } from "vitest";

const ANSWERS_MAX = 30;

/** Says yes to each question. `answers` is how many it has given so far. */
async function agreeToAll(work: (turn: Turn, answers: number) => Promise<unknown>) {
  const questions: string[] = [];
  const buyer = defineAgent({
    name: "buyer",
    instructions: "Buy.",
    step: async (turn) => turn.finish({ output: String(await work(turn, questions.length)) }),
  });
  const team = defineTeam({ name: "shop", model: "openai:simulated", agents: [buyer] });
  const chat = testConversation(team, { model: () => "Done." });
  let reply = await chat.say("Buy.");
  while (reply.question !== undefined && questions.length < ANSWERS_MAX) {
    questions.push(reply.question);
    reply = await chat.answer("yes");
  }
  return { questions, output: reply.output };
}

const ask = (turn: Turn, text: string): Promise<unknown> => turn.ask(text).catch(() => "failed");

it("a later question does not get the answer to a text of one that has failed", async () => {
  const { questions, output } = await agreeToAll(async (turn, answers) => [
    await ask(turn, `Pay ${200 + answers} euros?`),
    await ask(turn, "Pay 200 euros?"),
    await ask(turn, "Pay 202 euros?"),
  ]);
  expect(questions).toEqual([200, 201, 202, 200, 202].map((euros) => `Pay ${euros} euros?`));
  expect(output).toBe("failed,yes,yes");
});

it("each of two consecutive questions is asked three times", async () => {
  const { questions, output } = await agreeToAll(async (turn, answers) => [
    await ask(turn, `Pay ${200 + answers} euros?`),
    await ask(turn, `Pay ${500 + answers} euros?`),
  ]);
  expect([questions.length, output]).toEqual([6, "failed,failed"]);
});

it.each([
  ["twice", (answers: number) => Math.min(2, Math.floor(answers / 3)), "yes,yes,yes"],
  ["after each round", (answers: number) => Math.floor(answers / 3), "failed,failed,failed"],
  ["after each answer", (answers: number) => answers, "failed,failed,failed"],
])("parallel questions are each asked three times if they change %s", async (_, rise, expected) => {
  const { questions, output } = await agreeToAll((turn, answers) =>
    Promise.all(
      [1, 2, 3].map((n) => ask(turn, `Pay ${200 + rise(answers)} euros for order ${n}?`)),
    ),
  );
  expect([questions.length, output]).toEqual([9, expected]);
});
