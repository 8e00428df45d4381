/** A question whose price changes is asked again, and its outdated answers count for nothing. */
import { defineAgent, defineTeam, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { expect, it } from "vitest";
import { z } from "zod";

const ANSWERS_MAX = 30;

/** Says yes to each question. `answers` is how many it has given so far. */
async function agreeToAll(work: (turn: Turn, answers: number) => Promise<unknown>, inTool = false) {
  const questions: string[] = [];
  const buyer = defineAgent({
    name: "buyer",
    instructions: "Buy.",
    async step(turn) {
      const execute = (..._call: object[]): Promise<unknown> => work(turn, questions.length);
      const { buy } = turn.tools({ buy: { inputSchema: z.object({}), execute } });
      const result = await (inTool
        ? buy.execute({}, { toolCallId: "c1", messages: [] })
        : execute());
      return turn.finish({ output: String(result) });
    },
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

it.each([false, true])(
  "an answer is dropped when its question is asked again in other words (in a tool: %s)",
  async (inTool) => {
    const { questions } = await agreeToAll(
      async (turn, answers) => [
        await ask(turn, answers === 0 ? "Ship by air?" : "Ship by sea?"),
        await ask(turn, "Ship by air?"),
      ],
      inTool,
    );
    expect(questions).toEqual(["Ship by air?", "Ship by sea?", "Ship by air?"]);
  },
);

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
