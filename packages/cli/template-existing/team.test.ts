/** The model's answers are scripted, so this test needs no key and no server. */
import { strict as assert } from "node:assert";
import { test } from "node:test";
import { testConversation } from "triad/testing";
import team from "./team.ts";

test("the team answers a message", async () => {
  const chat = testConversation(team, { model: ["How can I help?"] });
  const reply = await chat.say("Hello");
  assert.equal(reply.status, "completed", reply.error?.message ?? reply.status);
  assert.equal(reply.output, "How can I help?");
});
