/** Finds exactly the numbers that JSON.parse would change, with their place. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { longNumberIn } from "../src/words.ts";

it.each([
  ['{"id": 1234567890123456781}', ["id"], "1234567890123456781"],
  [
    '{"a":"x:{\\"","facts":{"list":[1,{"order":-9007199254740993}]}}',
    ["facts", "list", 1, "order"],
    "-9007199254740993",
  ],
  ["[1e999]", [0], "1e999"],
  ["12345678901234567.25", [], "12345678901234567.25"],
])("the long number in %s is found", (json, path, text) => {
  expect(longNumberIn(json)).toEqual({ path, text });
});

it.each([
  '"1234567890123456781"',
  "9007199254740992",
  "1152921504606846976",
  "0.30000000000000004",
  "1e21",
  "0.12345678901234567890",
])("no long number is found in %s", (json) => expect(longNumberIn(json)).toBeUndefined());

it("no long number is found in the output of JSON.stringify", () => {
  fc.assert(
    fc.property(fc.jsonValue(), (value) => longNumberIn(JSON.stringify(value)) === undefined),
  );
  fc.assert(
    fc.property(
      fc.double({ noNaN: true, noDefaultInfinity: true }),
      (value) => longNumberIn(JSON.stringify(value)) === undefined,
    ),
  );
});

it.each([
  "70368744177664.01",
  "-4503599627370495.25",
  "9.007199254740995e15",
  "987654321.98765432",
  "1e-400",
])("%s would come back as another number", (text) =>
  expect(longNumberIn(`{"amount":${text}}`)).toEqual({ path: ["amount"], text }),
);

it("an amount with cents is either refused or comes back as it was sent", () => {
  const property = fc.property(
    fc.bigInt(1n, 9n * 10n ** 15n),
    fc.integer({ min: 1, max: 99 }),
    (whole, cents) => {
      const text = `${whole}.${String(cents).padStart(2, "0")}`;
      expect(longNumberIn(text) === undefined).toBe(
        String(Number(text)) === text.replace(/0$/, ""),
      );
    },
  );
  fc.assert(property, { seed: 1 });
});

it("a measurement that another program prints with 17 digits is taken", () => {
  const property = fc.property(fc.double({ min: -9e12, max: 9e12, noNaN: true }), (value) => {
    expect(longNumberIn(value.toPrecision(17))).toBeUndefined();
  });
  fc.assert(property, { seed: 1 });
  expect(longNumberIn("1.0000076293945312")).toBeUndefined();
  expect(longNumberIn("1.0000076293945313")).toBeUndefined();
});
