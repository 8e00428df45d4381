/**
 * The evidence of a step stays inside the unit ball, and is the same in every process. An agent's
 * evidence moves as a convex average.
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import { CONTEXT_DIM, embedText, type FactsDelta } from "../../src/index.ts";
import { EVIDENCE_SHARE, evidenceOf, foldEvidence } from "../../src/negotiation/evidence.ts";
import { anyCharacter } from "../any-character.ts";
import { squaredNorm } from "./oracle.ts";

const facts = fc.dictionary(
  fc.stringMatching(/^[a-z]{1,8}$/),
  fc.oneof(fc.string(), fc.integer(), fc.constant(null)),
  { maxKeys: 3 },
);

test("evidence stays finite with ‖E‖ ≤ 1, whatever the steps settle, and no input is modified", () => {
  fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.string({ unit: anyCharacter }), facts), { minLength: 1, maxLength: 6 }),
      (steps) => {
        let evidence: Float32Array = new Float32Array(CONTEXT_DIM);
        for (const [output, set] of steps) {
          const before = evidence.slice();
          const next = foldEvidence(evidence, evidenceOf(output, set));
          expect(evidence).toEqual(before);
          expect(next.every(Number.isFinite)).toBe(true);
          expect(squaredNorm(next)).toBeLessThanOrEqual(1 + 1e-6);
          evidence = next;
        }
      },
    ),
  );
});

test("a step's evidence is its facts in any order, or else the beginning of its output", () => {
  const one: FactsDelta = { room: { nights: 2, area: "centre" }, gone: null, price: "cheap" };
  const other: FactsDelta = { price: "cheap", room: { area: "centre", nights: 2 } };
  expect(evidenceOf("booked", one)).toEqual(evidenceOf("something else", other));
  expect(evidenceOf("booked", { price: "cheap" })).toEqual(embedText("price cheap", CONTEXT_DIM));
  expect(evidenceOf("booked", { gone: null })).toEqual(embedText("booked", CONTEXT_DIM));
  const long = "a cheap room ".repeat(200);
  expect(evidenceOf(`${long} in the centre`, {})).toEqual(
    embedText(long.slice(0, 2048), CONTEXT_DIM),
  );
});

test("later evidence is averaged: E + η (e − E)", () => {
  const settled = new Float32Array(CONTEXT_DIM);
  settled.set([0.5, -0.5]);
  const after = foldEvidence(new Float32Array(CONTEXT_DIM).fill(0.01), settled);
  expect(after[0]).toBeCloseTo(0.01 + EVIDENCE_SHARE * (0.5 - 0.01), 6);
  expect(after[1]).toBeCloseTo(0.01 + EVIDENCE_SHARE * (-0.5 - 0.01), 6);
  expect(after[2]).toBeCloseTo(0.01 * (1 - EVIDENCE_SHARE), 6);
});
