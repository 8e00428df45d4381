/** A handler's question for the user reaches the chat for which its caller works. */
import { defineActor, defineAgent } from "triad";
import { expect, it } from "vitest";
import { z } from "zod";
import { listAskers } from "../../../packages/coordinator/src/rules/state/features/background/askers.ts";
import { defineClerk, openBank } from "./bank.ts";

it("lists a background task with its chat if an actor that it has called asks the user", async () => {
  const lock = defineActor({
    name: "lock",
    state: z.object({}),
    handlers: (on) => ({
      open: on({ needsApproval: true, answeredBy: "user", execute: () => true }),
    }),
  });
  const porter = defineAgent({
    name: "porter",
    internal: true,
    async step(turn) {
      await turn.actor(lock, "door").open();
      return turn.finish({ output: "open" });
    },
  });
  const clerk = defineClerk((turn) => turn.start("porter", { input: "Open the door" }));
  const { chat, cluster, leader } = openBank([clerk, porter, lock], { user: "ada" });
  const { task } = await chat.say("Let me in");
  await cluster.quiet();

  const askers = listAskers(leader.state, leader.task(task).conversation);
  expect(askers.map(({ to }) => to)).toEqual(["porter"]);
});
