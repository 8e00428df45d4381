import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { withUniqueKeys } from "../src/index.ts";

describe("a log line", () => {
  it("has each key once, with its last value", () => {
    const line =
      '{"level":30,"id":"c1","pid":4800,"id":"c1","at":{"id":[1,{"id":2}]},"id":12345678901234567890}\n';
    expect(withUniqueKeys(line)).toBe(
      '{"level":30,"id":12345678901234567890,"pid":4800,"at":{"id":[1,{"id":2}]}}\n',
    );
  });

  it("is parsed as the same JSON after repeated keys are removed", () => {
    const name = fc.oneof(fc.constantFrom("id", "task", 'a"b', "a\\", "{", ","), fc.string());
    fc.assert(
      fc.property(
        fc.array(fc.tuple(name, fc.jsonValue()), { minLength: 1, maxLength: 8 }),
        (members) => {
          const line = `{${members.map(([key, value]) => `${JSON.stringify(key)}:${JSON.stringify(value)}`).join(",")}}\n`;
          const unique = withUniqueKeys(line);
          expect(JSON.parse(unique)).toEqual(JSON.parse(line));
          const names = new Set(members.map(([key]) => key));
          if (names.size === members.length) expect(unique).toBe(line);
          else expect(unique.length).toBeLessThan(line.length);
        },
      ),
    );
  });

  it("is unchanged if it is not an object", () => {
    for (const line of ["", "\n", "plain text, with a comma", '{"open":"'])
      expect(withUniqueKeys(line)).toBe(line);
  });
});
