import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RecentPeak } from "../src/index.ts";

describe("a recent peak", () => {
  it("is the same for every reader, and is forgotten after a minute", () => {
    const peak = new RecentPeak();
    expect(peak.highest(0)).toBe(0);
    peak.note(900, 1_000);
    peak.note(3, 2_000);
    expect([peak.highest(3_000), peak.highest(3_000), peak.highest(61_000)]).toEqual([
      900, 900, 900,
    ]);
    expect([peak.highest(61_001), peak.highest(62_001)]).toEqual([3, 0]);
  });

  it("is the highest value of the last minute", () => {
    const notes = fc.array(fc.tuple(fc.nat(20_000), fc.integer({ min: -5, max: 50 })), {
      maxLength: 40,
    });
    fc.assert(
      fc.property(notes, (steps) => {
        const peak = new RecentPeak();
        const noted: { atMs: number; value: number }[] = [];
        let nowMs = 0;
        for (const [passedMs, value] of steps) {
          nowMs += passedMs;
          peak.note(value, nowMs);
          noted.push({ atMs: nowMs, value });
          const recent = noted.filter(({ atMs }) => atMs >= nowMs - 60_000).map((one) => one.value);
          expect(peak.highest(nowMs)).toBe(Math.max(0, ...recent));
        }
      }),
    );
  });
});
