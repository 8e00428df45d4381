/** A `catch` must take the same way in a step's first start and in its replay. */
import { defineAgent, defineTeam } from "triad";
import { testConversation } from "triad/testing";
import { expect, test } from "vitest";

class CardError extends Error {
  readonly code = "card_declined";
  readonly at = new Date(0);
}

async function collectErrors(): Promise<readonly unknown[]> {
  const caught: unknown[] = [];
  const till = defineAgent({
    name: "till",
    async step(turn) {
      await turn
        .effect("charge", {}, () => Promise.reject(new CardError("Declined.")))
        .catch((error: unknown) => caught.push(error));
      return turn.finish({ output: await turn.ask("Is it packed?") });
    },
  });
  const chat = testConversation(defineTeam({ name: "shop", agents: [till] }));
  await chat.say("A kettle, please.");
  await chat.answer("yes");
  return caught;
}

test("both get the same error, with its code", async () => {
  const [first, replayed] = await collectErrors();
  expect(first).toStrictEqual(replayed);
  expect(first).toMatchObject({ message: "Declined.", code: "card_declined" });
});
