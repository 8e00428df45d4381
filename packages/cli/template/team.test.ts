/**
 * Tests whole conversations. The model's answers are scripted, so the tests need no key and no
 * server.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { testConversation } from "triad/testing";
import team from "./team.ts";

const call = (name: string, input = {}) => ({ calls: [{ name, input }] });
const untilApproval = [
  call("findOrder", { order: 7 }),
  call("transfer_to_refunds"),
  call("refund", { order: 7 }),
];

test("a refund is paid after a person has approved it", async () => {
  const chat = testConversation(team, { model: [...untilApproval, "You have your money back."] });
  const asked = await chat.say("I want a refund for order 7.");
  assert.equal(asked.status, "waiting");
  assert.deepEqual(asked.agents, ["orders", "refunds"]);

  const reply = await chat.answer("yes");
  assert.equal(reply.status, "completed");
  assert.equal(reply.toolCalls.at(-1)?.result, "We have paid back 40 euros for order 7.");
  assert.ok("refund of order 7" in chat.facts);
});

test("nothing is paid if the person says no", async () => {
  const chat = testConversation(team, { model: [...untilApproval, "I am sorry."] });
  await chat.say("I want a refund for order 7.");
  const reply = await chat.answer("no");
  assert.equal(reply.status, "completed");
  assert.deepEqual(chat.facts, {});
});
