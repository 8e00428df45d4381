/** A value that isJson accepts survives JSON, and has no key that could pollute a prototype. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { isFactName, isJson } from "../src/text/json.ts";
import { json } from "./arbitraries.ts";

describe("isJson", () => {
  it("accepts every JSON value", () => {
    fc.assert(
      fc.property(json, (value) => {
        expect(isJson(value)).toBe(true);
        // JSON keeps every number except −0.
        expect(JSON.parse(JSON.stringify(value))).toEqual(
          JSON.parse(JSON.stringify(value).replaceAll("-0,", "0,")),
        );
      }),
    );
  });

  it.each<[string, unknown]>([
    ["undefined", undefined],
    ["undefined in a list", [undefined]],
    ["undefined in an object", { a: undefined }],
    ["a list with a hole", new Array(1)],
    ["NaN", Number.NaN],
    ["an infinity", [Number.POSITIVE_INFINITY]],
    ["a bigint", 1n],
    ["a function", () => 1],
    ["a symbol", Symbol("s")],
    ["a date", new Date(0)],
    ["a map", new Map()],
    ["bytes", new Uint8Array(2)],
    ["an instance of a class", new (class Own {})()],
    ["the key __proto__", JSON.parse('{"__proto__": 1}')],
    ["the key constructor", { constructor: 1 }],
    ["a nested key prototype", { a: [{ prototype: null }] }],
  ])("refuses %s", (_what, value) => {
    expect(isJson(value)).toBe(false);
  });

  it("refuses values that are circular or nested too deeply", () => {
    const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)]);
    expect(isJson(nested(32))).toBe(true);
    expect(isJson(nested(33))).toBe(false);
    const circle: unknown[] = [];
    circle.push(circle);
    expect(isJson(circle)).toBe(false);
  });

  it("accepts an object without a prototype", () => {
    expect(isJson(Object.assign(Object.create(null), { a: 1 }))).toBe(true);
  });
});

describe("isFactName", () => {
  it("accepts names up to the length limit, except those that touch a prototype", () => {
    expect(isFactName("a")).toBe(true);
    expect(isFactName("restaurant-area")).toBe(true);
    expect(isFactName("x".repeat(128))).toBe(true);
    for (const bad of ["", "x".repeat(129), "__proto__", "constructor", "prototype"])
      expect(isFactName(bad), bad).toBe(false);
  });
});
