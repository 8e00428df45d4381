/** "Anything else?" keeps nobody. The model is simulated, and the sentences are model-labelled. */

import { defineTeam } from "@triad/agent-worker";
import { testConversation } from "@triad/agent-worker/testing";
import { expect, it } from "vitest";
import { classifyAnswer } from "../packages/coordinator/src/leader/router/closings.ts";

const CLOSINGS = [
  "Anything else?",
  "What else?",
  "More?",
  "Next?",
  "Good to go?",
  "Cool, are we all squared away?",
  "All set?",
  "That it?",
  "All good?",
  "Need more?",
  "Done, anything else?",
  "Other questions?",
  "Will that be all?",
  "Will that be all, Mr. Lee?",
  "What's next?",
  "Does that help?",
  "Did that answer your question?",
  "Does that cover it?",
  "May I be of further service?",
  "Is there any other matter in which I may assist you?",
  "Do you require anything further?",
  "Has your enquiry been resolved to your satisfaction?",
  "Should you require further assistance, please don’t hesitate to contact us.",
  "Are there any outstanding matters you wish to raise?",
  "How else may we be of use?",
  "**Is there anything else I can do for your trip to Oslo?** 😊",
  "Anything else for your stay?",
  "Let me know if you need anything.",
  "Can I help you find anything else?",
  "Was there something else?",
  "Is there anything else, or is that all for today?",
  "Did that fix it?",
  "Anything else to add?",
  "Would there be anything further you should like me to attend to this evening?",
  "Is there anything else you would like to know about the delivery?",
];
const QUESTIONS = [
  "Which order?",
  "Is that right?",
  "Shall I go on?",
  "Is anything else broken?",
  "Could you tell me more?",
  "What else was in the parcel?",
  "Do you have another card?",
  "Is there anything else I should know?",
  "Would another day work?",
  "Which date? Anything else?",
  "Shall I book it, or do you need anything else?",
  "What is your name, so that I can help you further?",
  "Welche Bestellung?",
  "Do you want all items refunded?",
  "Is there any other address we can use?",
  "Please send the receipt. Anything else?",
];

it("tells closings from questions that wait for a reply", () => {
  const isNo = (kind: string) => (ending: string) =>
    classifyAnswer(`It is booked. ${ending}`) !== kind;
  expect(CLOSINGS.filter(isNo("closing"))).toEqual([]);
  expect(QUESTIONS.filter(isNo("question"))).toEqual([]);
  expect(["", "Please tell me more."].filter(isNo("statement"))).toEqual([]);
});

const AGENTS = Object.entries({
  billing: "Handles invoices, payments and refunds.",
  shipping: "Tracks parcels and deliveries.",
  account: "Helps with passwords, sign-in and account settings.",
}).map(([name, description]) => ({ name, description, instructions: "Be brief." }));

it.each([
  ["Anything else?", "I can't log in.", "account"],
  ["May I be of further service?", "Package 4711 is late.", "shipping"],
  ["Anything else?", "No, thanks.", "billing"],
  ["Anything else?", "How long will it take?", "billing"],
  ["Why don't you download it?", "I can't log in.", "billing"],
] as const)("after %j, %j goes to %s", async (answer, message, agent) => {
  const team = defineTeam({
    name: "shop",
    model: "openai:simulated",
    agents: AGENTS,
  });
  const chat = testConversation(team, { model: () => answer });
  await chat.say("I want a refund for my payment.");
  expect((await chat.say(message)).agent).toBe(agent);
});
