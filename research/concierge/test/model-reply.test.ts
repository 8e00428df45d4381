/**
 * Tests steps that a model answers: valid answers become facts and a reply, invalid ones a typed
 * error.
 */
import type { Turn } from "@triad/agent-worker";
import { describe, expect, it } from "vitest";
import { replyByModel } from "../team/model-reply.ts";

const turnThatSays = (text: string): Turn =>
  ({ generate: async () => ({ text, tokensIn: 1, tokensOut: 1, costUsd: 0 }) }) as unknown as Turn;

describe("replyByModel", () => {
  it("returns the reply and valid slots, also if there is text around the JSON", async () => {
    const text =
      'Sure! {"slots": {"area": "North", "people": "2"}, "reply": "Noted."} Anything else?';
    expect(await replyByModel("hotel", turnThatSays(text), "prompt")).toEqual({
      output: "Noted.",
      facts: { "hotel.area": "north", "hotel.people": "2" },
    });
  });

  it("ignores invalid slots, and returns text without valid JSON as the reply", async () => {
    const odd = '{"slots": {"__proto__x": "y", "area": 7, "day": ""}, "reply": "ok"}';
    expect(await replyByModel("hotel", turnThatSays(odd), "prompt")).toEqual({
      output: "ok",
      facts: {},
    });
    for (const text of ["no JSON at all", '{"slots": {}}', "[1]", '{"reply": 7}']) {
      expect(await replyByModel("hotel", turnThatSays(` ${text}\n`), "prompt")).toEqual({
        output: text,
        facts: {},
      });
    }
  });

  it("refuses an empty answer", async () => {
    await expect(replyByModel("hotel", turnThatSays(" \n"), "prompt")).rejects.toMatchObject({
      code: "TRIAD_MODEL_FAILED",
    });
  });
});
