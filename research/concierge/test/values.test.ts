/**
 * Tests the normalised form of values, with examples, and that normalising again changes nothing.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { anyCharacter } from "../../../packages/protocol/test/any-character.ts";
import { nearlyEqual, normaliseText } from "../team/nlu/text.ts";
import { findTimes } from "../team/nlu/times.ts";
import { dayOf, normaliseValue } from "../team/nlu/values.ts";
import { ontology, tables } from "./tables.ts";

/** What people and labels write, with its normalised form. */
const VALUES = [
  ["hotel.area", "the center", "centre"],
  ["hotel.type", "Guest House", "guesthouse"],
  ["hotel.type", "b&b", "guesthouse"],
  ["hotel.pricerange", "moderately priced", "moderate"],
  ["restaurant.pricerange", "upscale", "expensive"],
  ["restaurant.food", "portugese", "portuguese"],
  ["restaurant.time", "5:30 pm", "17:30"],
  ["train.leaveAt", "9:05", "09:05"],
  ["train.people", "three", "3"],
  ["hotel.internet", "free", "yes"],
  ["hotel.parking", "none", "no"],
  ["train.day", "teusday", "tuesday"],
  ["hotel.area", "do n't care", "dontcare"],
  ["hotel.name", "Anchor Hotel", "the anchor hotel"],
  ["taxi.destination", "The Blue Lantern", "blue lantern"],
  ["attraction.type", "swimmingpool", "swimming pool"],
  ["attraction.type", "museums", "museum"],
  ["hotel.type", "&s", "and s"],
] as const;

describe("normaliseValue", () => {
  it.each(VALUES)("for %s changes %s to %s", (slot, value, expected) => {
    expect(normaliseValue(ontology, slot, value)).toBe(expected);
  });

  it("does not change a value that is already normalised", () => {
    for (const [slot, , written] of VALUES)
      expect(normaliseValue(ontology, slot, written)).toBe(written);
  });

  it("keeps the names of all places distinct", () => {
    const venues = [...tables.hotel, ...tables.restaurant, ...tables.attraction];
    for (const { name, domain } of venues)
      expect(normaliseValue(ontology, `${domain}.name`, name)).toBe(name);
  });
});

describe("the functions for texts", () => {
  it("normalise different spellings to one", () => {
    expect(
      normaliseText("I do n't want a Guest-House in the city CENTER, but wi-fi & a B&B ."),
    ).toBe("i don't want a guesthouse in the city centre, but wifi and a bnb .");
  });

  it("don't throw for any text, and limit the length of the result", () => {
    fc.assert(
      fc.property(fc.string({ unit: anyCharacter }), (text) => {
        expect(normaliseText(text).length).toBeLessThanOrEqual(text.length * 10 + 10);
      }),
    );
  });

  it("find times, and don't take other numbers for times", () => {
    expect(findTimes("between 9:15 and 17.45 or 6 pm").map(({ value }) => value)).toEqual([
      "09:15",
      "17:45",
      "18:00",
    ]);
    expect(findTimes("for 4 people and 3 nights")).toEqual([]);
    expect(findTimes("at 25:00")).toEqual([]);
  });

  it("find weekdays with a typing error, and don't take other words for days", () => {
    expect(dayOf("on wendesday please")).toBe("wednesday");
    expect(dayOf("thurday")).toBe("thursday");
    expect(dayOf("today or someday in the holiday")).toBeUndefined();
  });

  it("compare words symmetrically, and allow one typing error only in long words", () => {
    fc.assert(
      fc.property(fc.string(), fc.string(), (a, b) => {
        expect(nearlyEqual(a, b)).toBe(nearlyEqual(b, a));
      }),
    );
    expect(nearlyEqual("restuarant", "restaurant")).toBe(true);
    expect(nearlyEqual("four", "five")).toBe(false);
  });
});
