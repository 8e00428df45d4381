/** `triad replay` of a task that has sent a message to an actor. */
import { defineActor, defineTeam } from "triad";
import { replayTask } from "triad/testing";
import { expect, it, vi } from "vitest";
import { z } from "zod";
import { recordingOf } from "../../../packages/coordinator/src/api/views/recording.ts";
import { defineClerk, openBank } from "./bank.ts";

it("replays a sender without running the handler", async () => {
  const pay = vi.fn(() => "paid");
  const till = defineActor({
    name: "till",
    state: z.object({}),
    handlers: (on) => ({ pay: on({ execute: (_, { turn }) => turn.effect("pay", {}, pay) }) }),
  });
  const agents = [defineClerk((turn) => turn.actor(till, "1").send.pay()), till];
  const { chat, cluster, leader } = openBank(agents);
  const { task } = await chat.say("Pay");
  await cluster.quiet();

  const readBody = async (): Promise<never> => expect.unreachable("all texts are in the log");
  const recording = await recordingOf(leader.state, leader.task(task), readBody);
  const { verdict } = await replayTask(defineTeam({ name: "bank", agents }), recording);
  expect([verdict, pay.mock.calls.length]).toEqual(["same", 1]);
});
