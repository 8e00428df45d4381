/**
 * Tests pictures: well-formed for any text, identical each time, and with numbers at the right
 * positions.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { drawPicture } from "../picture/draw-picture.ts";
import type { Panel, Picture } from "../picture/panel.ts";
import { label, scaleOf } from "../picture/scale.ts";

const number = fc.oneof(
  fc.double({ min: -1e6, max: 1e9, noNaN: true }),
  fc.constant(Number.NaN),
  fc.constant(Number.POSITIVE_INFINITY),
);
const words = fc.string({ maxLength: 30, unit: "grapheme" });
const axis = fc.record({ label: words, scale: fc.constantFrom("linear" as const, "log" as const) });
const point = fc.record({ x: number, y: number, low: number, high: number });
const mark = fc.record({
  at: number,
  axis: fc.constantFrom("x" as const, "y" as const),
  text: words,
});
const lines = fc.record({
  kind: fc.constant("lines" as const),
  title: words,
  x: axis,
  y: axis,
  series: fc.array(
    fc.record({
      name: words,
      points: fc.array(point, { maxLength: 8 }),
      as: fc.constantFrom("line" as const, "dashes" as const, "dots" as const),
    }),
    { maxLength: 10 },
  ),
  marks: fc.array(mark, { maxLength: 4 }),
});
const bar = fc.record({ name: words, value: number, low: number, high: number });
const bars = fc.record({
  kind: fc.constant("bars" as const),
  title: words,
  y: axis,
  groups: fc.array(fc.record({ name: words, bars: fc.array(bar, { maxLength: 4 }) }), {
    maxLength: 5,
  }),
});
const picture: fc.Arbitrary<Picture> = fc.record({
  title: words,
  description: words,
  caption: fc.string({ maxLength: 400 }),
  panels: fc.array(fc.oneof(lines, bars) as fc.Arbitrary<Panel>, { maxLength: 5 }),
});

/**
 * Checks that elements are closed in order, attributes are quoted, and all special characters are
 * escaped.
 */
function wellFormed(svg: string): boolean {
  const open: string[] = [];
  const rest = svg.replace(
    /<(\/?)([a-z]+)((?: [a-zA-Z-]+="[^"<]*")*)(\/?)>/g,
    (_, closing: string, name: string, __, empty: string) => {
      if (closing === "/") return open.pop() === name ? "" : "<";
      if (empty === "") open.push(name);
      return "";
    },
  );
  return open.length === 0 && !rest.includes("<") && !/&(?!amp;|lt;|gt;|quot;)/.test(rest);
}

describe("a picture", () => {
  it("is well-formed SVG for any text and numbers, and never shows NaN or Infinity", () => {
    fc.assert(
      fc.property(picture, (any) => {
        const svg = drawPicture(any);
        expect(wellFormed(svg)).toBe(true);
        expect(svg.replace(/>[^<]*</g, "><")).not.toMatch(/NaN|Infinity|undefined/);
        expect(drawPicture(any)).toBe(svg);
      }),
    );
  });

  it("refers to its title and description, and has colours for dark mode", () => {
    const svg = drawPicture({
      title: "A & B",
      description: "Two <curves>",
      caption: "c",
      panels: [],
    });
    expect(svg).toContain('role="img" aria-labelledby="a-b-title a-b-description"');
    expect(svg).toContain('<title id="a-b-title">A &amp; B</title>');
    expect(svg).toContain('<desc id="a-b-description">Two &lt;curves&gt;</desc>');
    expect(svg).toContain("@media(prefers-color-scheme:dark)");
  });
});

describe("a scale", () => {
  it("has round ticks, keeps the order of values and places them between 0 and 1", () => {
    fc.assert(
      fc.property(
        fc.array(fc.double({ min: -1e6, max: 1e6, noNaN: true }), { minLength: 1, maxLength: 9 }),
        (values) => {
          const scale = scaleOf({ label: "" }, values);
          for (const tick of scale.ticks) expect(scale.place(tick)).toBeGreaterThanOrEqual(0);
          const sorted = values.toSorted((a, b) => a - b).map((value) => scale.place(value));
          expect(sorted).toEqual(sorted.toSorted((a, b) => a - b));
          for (const share of sorted) expect(share >= 0 && share <= 1).toBe(true);
        },
      ),
    );
    expect(scaleOf({ label: "" }, [0, 9.3]).ticks).toEqual([0, 2, 4, 6, 8, 10]);
    expect(scaleOf({ label: "", from: 0, to: 4 }, [1]).ticks).toEqual([0, 1, 2, 3, 4]);
  });

  it("of logarithms has powers of ten as ticks, with the geometric mean in the middle", () => {
    const scale = scaleOf({ label: "", scale: "log" }, [20, 3_000]);
    expect([scale.from, scale.to, ...scale.ticks]).toEqual([10, 10_000, 10, 100, 1_000, 10_000]);
    expect(scale.place(Math.sqrt(10 * 10_000))).toBeCloseTo(0.5, 12);
    expect(scale.place(0)).toBe(0);
  });

  it("abbreviates numbers", () => {
    expect([0, 0.05, 1_000, 76_500, 2e6, 1.5e6, 1e-5].map(label)).toEqual([
      "0",
      "0.05",
      "1,000",
      "76,500",
      "2e6",
      "1.5e6",
      "1e-5",
    ]);
  });
});
