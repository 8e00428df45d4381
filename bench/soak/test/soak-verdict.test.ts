/**
 * Tests how the soak test judges its curves. Growth is found; noise, filling up and falling don't
 * count as growth; and a gap in the data proves nothing.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { judge } from "../verdict.ts";

const SAMPLES = 120;
const seconds = Array.from({ length: SAMPLES }, (_, i) => i * 5);
const curve = (at: (i: number) => number, name = "RSS c1 (MB)") => ({
  name,
  seconds,
  values: seconds.map((_, i) => at(i)),
});
/** Noise that is the same in every run. */
const noise = (i: number): number => ((i * 7_919) % 13) - 6;

describe("a curve that is judged as flat", () => {
  it.each([
    ["is constant", curve(() => 300)],
    ["is constant with noise", curve((i) => 300 + noise(i) * 5)],
    ["grows only in the first half", curve((i) => 100 + 200 * Math.min(1, i / (SAMPLES / 3)))],
    ["falls", curve((i) => 500 - i)],
    ["goes up and down, like a heap between collections", curve((i) => 200 + (i % 10) * 12)],
    ["grows by less than the allowed minimum", curve((i) => 10 + i / 60, "descriptors c1")],
    ["is always 0", curve(() => 0, "tasks waiting")],
  ])("%s", (_what, given) => expect(judge(given).flat).toBe(true));
});

describe("a curve that is judged as growing or incomplete", () => {
  it.each([
    ["grows", curve((i) => 300 + i * 3)],
    ["grows with noise", curve((i) => 300 + i * 3 + noise(i) * 5)],
    [
      "grows only in the second half",
      curve((i) => (i < SAMPLES / 2 ? 300 : 300 + (i - SAMPLES / 2) * 4)),
    ],
    ["grows by one descriptor every two samples", curve((i) => 20 + i / 2, "descriptors w1")],
    ["grows slowly, but is disk use", curve((i) => 5 + i / 5, "disk c1 (MB)")],
    ["has a gap", curve((i) => (i === 100 ? Number.NaN : 300))],
    ["ends in a gap", curve((i) => (i > 110 ? Number.NaN : 300))],
  ])("%s", (_what, given) => expect(judge(given).flat).toBe(false));
});

describe("the verdict on a curve", () => {
  it("contains the growth, the averages that it is based on, and the allowed growth", () => {
    const verdict = judge(curve((i) => 300 + i * 3));
    expect(verdict.growth).toBeCloseTo(3 * (SAMPLES / 2 - 1), 6);
    expect(verdict.firstThird).toBeLessThan(verdict.lastThird);
    expect(verdict.allowed).toBeGreaterThanOrEqual(48);
  });

  it("does not depend on the values before the last half or on the unit of time", () => {
    fc.assert(
      fc.property(
        fc.double({ min: 0, max: 1e4, noNaN: true }),
        fc.double({ min: 0, max: 5, noNaN: true }),
        fc.integer({ min: 1, max: 1_000 }),
        (level, slope, unit) => {
          const given = curve((i) => (i < SAMPLES / 2 ? level : 300 + i * slope));
          const plain = judge(curve((i) => 300 + i * slope));
          expect(judge(given).flat).toBe(plain.flat);
          expect(judge({ ...given, seconds: seconds.map((s) => s * unit) }).growth).toBeCloseTo(
            plain.growth,
            3,
          );
        },
      ),
    );
  });

  it("is flat for a single reading", () => {
    expect(judge({ name: "RSS", seconds: [1], values: [5] })).toMatchObject({
      growth: 0,
      flat: true,
    });
  });
});
