/** Which phrases of a prompt the router compares with a text. */
import { expect, it } from "vitest";
import { purposesOf } from "../src/meaning/purposes.ts";

it("a sentence that forbids a subject does not attract texts about it", () => {
  const prompt = {
    template: "You track parcels. Never discuss refunds. Do not book flights.",
    version: 1,
  };
  const phrases = purposesOf([{ name: "shipping", prompt, capabilities: {}, examples: [] }]).get(
    "shipping",
  );
  expect(phrases).toEqual(["shipping", "You track parcels"]);
});
