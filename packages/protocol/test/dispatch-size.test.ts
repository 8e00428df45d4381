/** A dispatch with every part at its limit still fits a frame. */
import { expect, test } from "vitest";
import * as limits from "../src/limits.ts";
import { encodeDispatchBody } from "../src/wire/codec.ts";
import type { DispatchBody } from "../src/wire/messages.ts";

const EVENTS = limits.DISPATCH_EVENTS_MAX;
const HASH = "f".repeat(64);
const NAME = "n".repeat(limits.NAME_LENGTH_MAX);

test("the largest dispatch can be sent", () => {
  const nameLength = 100;
  const valueLength = Math.floor(limits.FACTS_BYTES_MAX / limits.FACT_NAMES_MAX) - nameLength;
  const names = Array.from({ length: limits.FACT_NAMES_MAX }, (_, i) =>
    `${i}`.padEnd(nameLength, "x"),
  );
  const textLength = limits.DISPATCH_TRANSCRIPT_BYTES_MAX / EVENTS;
  const body: DispatchBody = {
    since: 0,
    input: "i".repeat(limits.INLINE_BODY_BYTES_MAX),
    requires: {},
    facts: Object.fromEntries(names.map((name) => [name, "v".repeat(valueLength)])),
    events: Array.from({ length: EVENTS }, (_, i) => ({
      seq: i + 1,
      prev: HASH,
      id: HASH,
      type: "step",
      at: 1_800_000_000_000,
      task: "t".repeat(28),
      step: 1,
      by: NAME,
      text: "e".repeat(textLength),
      facts: {},
    })),
    eventsTotal: EVENTS,
    root: HASH,
    context: new Uint8Array(4_096),
    ensemble: false,
    effects: Array.from({ length: limits.EFFECTS_MAX }, (_, i) => ({
      n: i + 1,
      name: NAME,
      inputDigest: HASH,
      attempt: limits.RETRY_ATTEMPTS_MAX,
      outcome: {
        kind: "returned",
        value: "r".repeat(limits.EFFECTS_BYTES_MAX / limits.EFFECTS_MAX),
      },
    })),
  };
  expect(encodeDispatchBody(body).length).toBeLessThan(limits.DISPATCH_BODY_BYTES_MAX);
});
