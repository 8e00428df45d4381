/**
 * Canonical bytes. Golden files fix the format: if one changed, the hashes of all existing states
 * and transcripts would change. A second, simple encoder must agree on random values. Hostile bytes
 * must throw CanonicalError.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { utf8Length } from "../src/text/utf8.ts";
import {
  type Canonical,
  CanonicalError,
  canonicalLength,
  encodeCanonical,
  encodeCanonicalPairs,
} from "../src/wire/canonical.ts";
import { decodeCanonical } from "../src/wire/canonical-reader.ts";
import { json } from "./arbitraries.ts";
import golden from "./golden/canonical.json" with { type: "json" };
import { referenceCanonical } from "./reference-canonical.ts";

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

/** JSON with bytes in it, and numbers at the limits. */
const edges = fc.constantFrom(
  0,
  -0,
  1,
  -1,
  63,
  64,
  -64,
  -65,
  2 ** 31,
  2 ** 52,
  -(2 ** 52),
  2 ** 53 - 1,
  -(2 ** 53 - 1),
  2 ** 53,
  0.1,
  5e-324,
  Number.MAX_VALUE,
);
const value: fc.Arbitrary<Canonical> = fc.oneof(
  json as fc.Arbitrary<Canonical>,
  edges,
  fc.uint8Array({ maxLength: 20 }),
  fc.array(fc.oneof(json as fc.Arbitrary<Canonical>, fc.uint8Array({ maxLength: 5 }), edges), {
    maxLength: 4,
  }),
);

/** The same value, with the fields of each object in another order. */
function reordered(of: Canonical): Canonical {
  if (of === null || typeof of !== "object" || of instanceof Uint8Array) return of;
  if (Array.isArray(of)) return of.map(reordered);
  return Object.fromEntries(
    Object.entries(of)
      .reverse()
      .map(([name, field]) => [name, field === undefined ? undefined : reordered(field)]),
  );
}

/** −0 is encoded as 0 and comes back as 0. */
function withoutNegativeZero(of: Canonical): Canonical {
  if (typeof of === "number") return of === 0 ? 0 : of;
  if (of === null || typeof of !== "object" || of instanceof Uint8Array) return of;
  if (Array.isArray(of)) return of.map(withoutNegativeZero);
  return Object.fromEntries(
    Object.entries(of).map(([name, field]) => [name, withoutNegativeZero(field as Canonical)]),
  );
}

describe("records of many forms", () => {
  const names = fc.uniqueArray(
    fc.oneof(
      fc.string({ maxLength: 6 }),
      fc.string({ unit: "grapheme", minLength: 100, maxLength: 200 }),
    ),
    {
      maxLength: 90,
    },
  );

  it("have the same bytes as with a simple encoder, in any order", () => {
    fc.assert(
      fc.property(fc.array(names, { maxLength: 30 }), (all) => {
        for (const some of [...all, ...all.map((each) => each.toReversed())]) {
          const record = Object.fromEntries(
            some.map((name, i) => [name, i % 7 === 3 ? undefined : i]),
          );
          expect(hex(encodeCanonical(record))).toBe(
            hex(Uint8Array.from(referenceCanonical(record))),
          );
        }
      }),
    );
  });

  it("have the same bytes one after the other if they are encoded as pairs", () => {
    const pairs = fc.array(fc.tuple(fc.string(), fc.option(value, { nil: undefined })));
    fc.assert(
      fc.property(fc.array(value), pairs, (head, all) => {
        const map = new Map(all);
        const { bytes, ends } = encodeCanonicalPairs(head, map);
        const before = Buffer.concat(head.map((each) => encodeCanonical(each)));
        expect(canonicalLength(head)).toBe(encodeCanonical(head).length);
        const expected = [...map].flatMap(([key, each]) => [
          encodeCanonical(key),
          encodeCanonical(each ?? null),
        ]);
        expect(hex(bytes)).toBe(hex(Buffer.concat([before, ...expected])));
        let end = before.length;
        expect(ends).toEqual(expected.map((part) => (end += part.length)));
      }),
    );
  });
});

describe("golden bytes", () => {
  it.each(golden)("of $what", ({ value: json, hex: expected }) => {
    expect(hex(encodeCanonical(json as Canonical))).toBe(expected);
    expect(decodeCanonical(Buffer.from(expected, "hex"))).toEqual(json);
  });

  it("of bytes, of −0 and of absent fields, which JSON cannot hold", () => {
    expect(hex(encodeCanonical(Uint8Array.of(1, 2, 255)))).toBe("06030102ff");
    expect(hex(encodeCanonical(-0))).toBe("0300");
    expect(hex(encodeCanonical([-0, 0]))).toBe("070203000300");
    expect(hex(encodeCanonical({ a: undefined, b: 1 }))).toBe(hex(encodeCanonical({ b: 1 })));
  });
});

describe("canonical bytes", () => {
  it("equal those of a simple second encoder", () => {
    fc.assert(
      fc.property(value, (of) => {
        expect(hex(encodeCanonical(of))).toBe(hex(Uint8Array.from(referenceCanonical(of))));
      }),
      { numRuns: 1_000 },
    );
  });

  it("are decoded to the same value, which has the same bytes again", () => {
    fc.assert(
      fc.property(value, (of) => {
        const bytes = encodeCanonical(of);
        const back = decodeCanonical(bytes);
        expect(back).toEqual(withoutNegativeZero(of));
        expect(hex(encodeCanonical(back))).toBe(hex(bytes));
      }),
      { numRuns: 1_000 },
    );
  });

  it("share no memory with the value that is decoded from them", () => {
    const lent = Buffer.from(encodeCanonical([Uint8Array.of(1, 2, 3)]));
    const back = decodeCanonical(lent);
    lent.fill(0);
    expect(back).toEqual([Uint8Array.of(1, 2, 3)]);
  });

  it("of a long text are decoded without wasting memory", () => {
    const bytes = encodeCanonical("of many letters ".repeat(8_192));
    const before = process.memoryUsage().heapUsed;
    const kept = Array.from({ length: 200 }, () => decodeCanonical(bytes));
    expect((process.memoryUsage().heapUsed - before) / (kept.length * bytes.length)).toBeLessThan(
      4,
    );
  });

  it("do not depend on the order of fields", () => {
    fc.assert(
      fc.property(value, (of) => {
        expect(hex(encodeCanonical(reordered(of)))).toBe(hex(encodeCanonical(of)));
      }),
    );
  });

  it("are different for different values", () => {
    fc.assert(
      fc.property(value, value, (a, b) => {
        const same = hex(encodeCanonical(a)) === hex(encodeCanonical(b));
        expect(same).toBe(
          hex(Uint8Array.from(referenceCanonical(a))) ===
            hex(Uint8Array.from(referenceCanonical(b))),
        );
        if (same) expect(withoutNegativeZero(a)).toEqual(withoutNegativeZero(b));
      }),
    );
    const confusable: readonly Canonical[] = [
      null,
      false,
      0,
      0.5,
      "",
      "0",
      new Uint8Array(0),
      [],
      {},
      [[]],
      [null],
      { "": null },
      "null",
      [0, 0],
      [[0], 0],
    ];
    expect(new Set(confusable.map((of) => hex(encodeCanonical(of)))).size).toBe(confusable.length);
  });

  it.each(["x", "é", "€", "😀", "\ud800"])(
    "are right for texts of any length that repeat %j",
    (unit) => {
      for (const length of [
        1, 2, 32, 42, 43, 63, 64, 127, 128, 129, 4_096, 5_461, 5_462, 8_191, 8_192, 16_383, 16_384,
        100_000,
      ]) {
        const of = [unit.repeat(length), "behind it"];
        expect(
          Buffer.compare(encodeCanonical(of), Uint8Array.from(referenceCanonical(of))),
          `${length}`,
        ).toBe(0);
      }
    },
  );

  it("have a lone surrogate encoded as by TextEncoder", () => {
    fc.assert(
      fc.property(
        fc.string({
          unit: fc.integer({ min: 0, max: 0xffff }).map((unit) => String.fromCharCode(unit)),
        }),
        (text) => {
          expect(utf8Length(text)).toBe(new TextEncoder().encode(text).length);
          expect(decodeCanonical(encodeCanonical(text))).toBe(text.toWellFormed());
        },
      ),
      { numRuns: 1_000 },
    );
  });

  it.each<[string, unknown]>([
    ["NaN", Number.NaN],
    ["an infinity", Number.NEGATIVE_INFINITY],
    ["undefined", undefined],
    ["undefined in a list", [1, undefined]],
    ["a bigint", 1n],
    ["a function", { a: () => 1 }],
    ["a symbol", Symbol("s")],
  ])("can't be made of %s", (_what, of) => {
    expect(() => encodeCanonical(of as Canonical)).toThrow(CanonicalError);
  });

  it("are refused for circular values, and for values that are nested too deeply", () => {
    const circle: Canonical[] = [];
    circle.push(circle);
    expect(() => encodeCanonical(circle)).toThrow(CanonicalError);
    expect(() =>
      decodeCanonical(Uint8Array.from({ length: 200 }, (_, i) => (i % 2 === 0 ? 7 : 1))),
    ).toThrow(CanonicalError);
  });

  it("can't change a prototype", () => {
    const hostile = JSON.parse(
      '{"__proto__": {"polluted": true}, "constructor": {"prototype": {"polluted": true}}}',
    ) as Canonical;
    const back = decodeCanonical(encodeCanonical(hostile)) as Record<string, unknown>;
    expect(Object.getPrototypeOf(back)).toBe(Object.prototype);
    expect(Object.keys(back).sort()).toEqual(["__proto__", "constructor"]);
    expect((Object.prototype as Record<string, unknown>)["polluted"]).toBeUndefined();
  });

  it("that are random or damaged are decoded to a value or cause a CanonicalError", () => {
    const mutated = fc.tuple(value, fc.nat(), fc.nat(255)).map(([of, at, byte]) => {
      const bytes = encodeCanonical(of).slice();
      bytes[at % bytes.length] = byte;
      return bytes;
    });
    fc.assert(
      fc.property(fc.oneof(mutated, fc.uint8Array({ maxLength: 60 })), (bytes) => {
        try {
          // Whatever is decoded can be encoded again, so no other type came out.
          encodeCanonical(decodeCanonical(bytes));
        } catch (error) {
          expect(error).toBeInstanceOf(CanonicalError);
        }
      }),
      { numRuns: 8_000 },
    );
    // A list that claims 2^32 elements in six bytes.
    expect(() => decodeCanonical(Uint8Array.of(7, 255, 255, 255, 255, 15))).toThrow(CanonicalError);
  });
});
