/**
 * Prototypes: affinities compared with the protocol's plain cosine, and integer learning compared
 * with a second computation.
 */
import { cosineInt8, embedText, limits, quantiseRouting, ROUTING_DIM } from "@triad/protocol";
import fc from "fast-check";
import { expect, test } from "vitest";
import { bestAffinity, lastTurnAffinity } from "../letters/prototypes.ts";

const embed = (text: string): Uint8Array => quantiseRouting(embedText(text, ROUTING_DIM));
const vector = fc
  .uint8Array({ minLength: 24, maxLength: 24 })
  .map((bytes) => bytes.map((byte) => (byte === 128 ? 129 : byte)));
const HOTEL = [
  "a cheap room in the centre",
  "book a guesthouse with free parking",
  "a hotel in the north for two nights",
];
const TRAIN = [
  "a train to ely on friday",
  "when does the train from cambridge leave",
  "two tickets to london",
];

test("the affinity is the mean cosine with the nearest quarter of the prototypes", () => {
  fc.assert(
    fc.property(
      vector,
      fc.array(vector, { minLength: 1, maxLength: limits.PROTOTYPES_MAX }),
      (text, prototypes) => {
        const cosines = prototypes
          .map((prototype) => cosineInt8(text, prototype))
          .sort((a, b) => b - a);
        const quarter = cosines.slice(0, Math.ceil(prototypes.length / 4));
        expect(bestAffinity(text, prototypes)).toBeCloseTo(
          quarter.reduce((a, b) => a + b) / quarter.length,
          12,
        );
      },
    ),
  );
});

test("the affinity is 0 without prototypes, features or a previous turn", () => {
  const text = embed("a room");
  expect(bestAffinity(text, [])).toBe(0);
  expect(bestAffinity(new Uint8Array(ROUTING_DIM), [text])).toBe(0);
  expect(bestAffinity(text, [new Uint8Array(ROUTING_DIM)])).toBe(0);
  expect(lastTurnAffinity(undefined, [text])).toBe(0);
  expect(lastTurnAffinity(text, [text])).toBeCloseTo(1, 12);
});

test("a text has a higher affinity to the agent that gets similar texts", () => {
  const [hotel, train] = [HOTEL.map(embed), TRAIN.map(embed)];
  for (const [text, near, far] of [
    ["i need a room for two nights in the centre", hotel, train],
    ["is there a train on friday", train, hotel],
  ] as const) {
    expect(bestAffinity(embed(text), near)).toBeGreaterThan(bestAffinity(embed(text), far));
  }
});
