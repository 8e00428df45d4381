/** The histogram's percentiles are at most 5 % above the exact ones. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { LatencyHistogram } from "../../src/api/reads/latency-histogram.ts";

it("percentiles of the latency histogram are never too low, and at most 5 % too high", () => {
  const times = fc.array(fc.double({ min: 0, max: 86_000_000, noNaN: true }), {
    minLength: 1,
    maxLength: 300,
  });
  fc.assert(
    fc.property(times, fc.constantFrom(0.01, 0.5, 0.9, 0.99, 1), (values, share) => {
      const histogram = new LatencyHistogram();
      for (const value of values) histogram.add(value);
      const exact = Math.max(
        1,
        values.toSorted((a, b) => a - b)[Math.ceil(share * values.length) - 1] ?? 0,
      );
      const found = histogram.percentileMs(share) ?? 0;
      expect(found).toBeGreaterThanOrEqual(exact * 0.999);
      expect(found).toBeLessThanOrEqual(exact * 1.051);
      histogram.clear();
      expect(histogram.percentileMs(share)).toBeNull();
    }),
  );
});
