/** Whatever a worker sends, the evidence stays finite and inside the unit ball. Valid evidence moves as a convex average. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { CONTEXT_DIM, embedText, quantiseScaled } from "../../src/index.ts";
import { EVIDENCE_SHARE, foldEvidence, PROFILE_SHARE, settledEvidence } from "../../src/negotiation/evidence.ts";
import { squaredNorm } from "./oracle.ts";

const bytes = fc.uint8Array({ minLength: CONTEXT_DIM, maxLength: CONTEXT_DIM });
const scale = fc.oneof(fc.double({ min: 0, max: 1, noNaN: true }), fc.double(), fc.constantFrom(0, 1e308, Number.MAX_VALUE, Number.NaN));

test("evidence stays finite with ‖E‖ ≤ 1, whatever a worker sends, and no input is modified", () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(bytes, scale), { minLength: 1, maxLength: 6 }), (sent) => {
      let evidence: Float32Array | undefined;
      for (const [vector, itsScale] of sent) {
        const [sentBefore, evidenceBefore] = [vector.slice(), evidence?.slice()];
        const next = foldEvidence(evidence, settledEvidence(vector, itsScale));
        expect(vector).toEqual(sentBefore);
        expect(evidence).toEqual(evidenceBefore);
        expect(next.every(Number.isFinite)).toBe(true);
        expect(squaredNorm(next)).toBeLessThanOrEqual(1 + 1e-6);
        evidence = next;
      }
    }),
  );
});

test("the first evidence is that of the step, to the precision of a byte", () => {
  const vector = embedText("a cheap room in the centre for two nights", CONTEXT_DIM);
  const sent = quantiseScaled(vector);
  const folded = foldEvidence(undefined, settledEvidence(sent.vector, sent.scale));
  let dot = 0;
  for (const [k, x] of folded.entries()) dot += x * vector[k]!;
  expect(dot / Math.sqrt(squaredNorm(folded))).toBeGreaterThan(0.999);
});

test("later evidence is averaged: E + η (e − E)", () => {
  const before = new Float32Array(CONTEXT_DIM).fill(0.01);
  const vector = new Uint8Array(CONTEXT_DIM);
  vector[0] = 127;
  vector[1] = 256 - 127;
  const after = foldEvidence(before, settledEvidence(vector, 0.5));
  expect(after[0]).toBeCloseTo(0.01 + EVIDENCE_SHARE * (0.5 - 0.01), 6);
  expect(after[1]).toBeCloseTo(0.01 + EVIDENCE_SHARE * (-0.5 - 0.01), 6);
  expect(after[2]).toBeCloseTo(0.01 * (1 - EVIDENCE_SHARE), 6);
  expect(foldEvidence(before, settledEvidence(vector, 0.5), PROFILE_SHARE)[0]).toBeCloseTo(0.01 + 0.05 * (0.5 - 0.01), 6);
});

test("evidence of the wrong length or with an invalid scale is ignored", () => {
  const before = Float32Array.from({ length: CONTEXT_DIM }, (_, k) => (k === 3 ? 0.5 : 0));
  const full = new Uint8Array(CONTEXT_DIM).fill(100);
  for (const [vector, itsScale] of [
    [full.subarray(1), 0.5],
    [full, Number.NaN],
    [full, -1],
    [full, Number.POSITIVE_INFINITY],
  ] as const) {
    expect(foldEvidence(before, settledEvidence(vector, itsScale))).toEqual(before);
    expect(foldEvidence(undefined, settledEvidence(vector, itsScale))).toEqual(new Float32Array(CONTEXT_DIM));
  }
});
