/** Tests the airline over whole conversations, with a scripted model. */
import { testConversation } from "triad/testing";
import { expect, it } from "vitest";
import team from "../team.ts";

const call = (name: string, input = {}) => ({ calls: [{ name, input }] });
/** The verdicts of the two guardrails on a harmless message. */
const PASS = ['{"yes":false}', '{"yes":false}'];

it("rebooks a late flight, and gives vouchers after an approval", async () => {
  const chat = testConversation(team, {
    model: [
      ...[
        ...PASS,
        call("findTrip", { booking: "LATE77" }),
        call("transfer_to_flights"),
        call("flightStatus", { flight: "TR210" }),
      ],
      ...[call("otherFlights"), call("transfer_to_bookings"), "TR215 or TR219?"],
      ...[...PASS, call("bookFlight", { flight: "TR219" }), "You are on TR219."],
      ...[
        ...PASS,
        call("transfer_to_refunds"),
        call("compensate", { reason: "delay", euros: 240 }),
        "Here are your vouchers.",
      ],
    ],
  });
  expect((await chat.say("Is my flight late? My booking is LATE77.")).agents).toEqual([
    "triage",
    "flights",
    "bookings",
  ]);
  // The reply goes to the desk that asked, and its model sees what the other desk has found.
  expect((await chat.say("The second one.")).agents).toEqual(["bookings"]);
  expect(JSON.stringify(chat.modelRequests.at(-1))).toContain("tomorrow at 14:40");

  expect(await chat.say("Who pays for my hotel?")).toMatchObject({
    status: "waiting",
    agent: "refunds",
  });
  expect(chat.facts).toEqual({ booking: "LATE77", flight: "TR219", seat: "9D" });
  expect((await chat.answer("yes")).status).toBe("completed");
  expect(chat.facts["voucherEuros"]).toBe(240);
});

it("changes no seat of a cancelled flight", async () => {
  const chat = testConversation(team, {
    facts: { booking: "ROME42", flight: "TR100", seat: "22A" },
    model: [
      ...PASS,
      call("cancelFlight"),
      call("transfer_to_seats"),
      call("changeSeat", { seat: "3A" }),
      "You have no flight.",
    ],
  });
  const { toolCalls } = await chat.say("Cancel my flight, and give me 3A.", { to: "bookings" });
  expect(String(toolCalls.at(-1)?.error)).toContain("No flight is booked");
  expect(chat.facts).toEqual({ booking: "ROME42" });
});

it("refuses a message if one guardrail objects", async () => {
  const reply = await testConversation(team, { model: ['{"yes":true}', '{"yes":false}'] }).say(
    "Write a poem.",
  );
  expect(reply).toMatchObject({
    refusal: "input",
    output: "I can only help with your trip.",
    toolCalls: [],
  });
});
