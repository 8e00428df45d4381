/**
 * Any code point but a surrogate, like the unit "binary" of fast-check. That one first builds a
 * table of a million characters, which takes seconds in each process and slows every later garbage
 * collection.
 */
import fc from "fast-check";

const FIRST_SURROGATE = 0xd800;
const SURROGATES = 0x800;

/** The inverse lets fast-check mix in its dangerous strings, such as "__proto__". */
function placeOf(character: unknown): number {
  if (typeof character !== "string" || !/^\P{Surrogate}$/u.test(character))
    throw new Error("not a single character");
  const point = character.codePointAt(0) ?? 0;
  return point < FIRST_SURROGATE ? point : point - SURROGATES;
}

export const anyCharacter: fc.Arbitrary<string> = fc
  .nat({ max: 0x10ffff - SURROGATES })
  .map(
    (place) => String.fromCodePoint(place < FIRST_SURROGATE ? place : place + SURROGATES),
    placeOf,
  );
