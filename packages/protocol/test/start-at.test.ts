import { expect, it } from "vitest";
import { parseStart } from "../src/time/start-at.ts";

/** Half past midnight on January 2 in Berlin. In New York, it is still January 1. */
const NOW = Date.parse("2030-01-01T23:30Z");

it.each([
  ["2030-12-24T18:00:00Z", { at: Date.UTC(2030, 11, 24, 18) }],
  ["2030-12-24T18:00+01:00", { at: Date.UTC(2030, 11, 24, 17) }],
  ["2h", { inMs: 7_200_000 }],
  ["3 days", { inMs: 3 * 86_400_000 }],
])("%s is a valid start time", (text, start) => expect(parseStart(text)).toEqual(start));

it.each([
  ["tomorrow at 9 in Berlin", "2030-01-03T08:00Z"],
  ["Tomorrow at 9 in New York", "2030-01-02T14:00Z"],
  ["today at 9 pm in Europe/Berlin", "2030-01-02T20:00Z"],
  ["today 12:30 am UTC", "2030-01-01T00:30Z"],
  ["2030-07-01 at 18:30 in Kolkata", "2030-07-01T13:00Z"],
  ["2030-03-30 at 9 in Berlin", "2030-03-30T08:00Z"],
  ["2030-03-31 at 9 in Berlin", "2030-03-31T07:00Z"],
  // Clocks are set forward from 2:00 to 3:00.
  ["2030-03-31 at 2:30 in Berlin", "2030-03-31T01:00Z"],
  // They show 2:30 twice.
  ["2030-10-27 at 2:30 in Berlin", "2030-10-27T00:30Z"],
])("%s is the time in that place, also when clocks change", (text, at) =>
  expect(parseStart(text, NOW)).toEqual({ at: Date.parse(at) }),
);

it.each([
  "2030-12-24T18:00:00",
  "2030-12-24",
  "2030-02-30T00:00:00Z",
  "2030-13-01T00:00:00Z",
  "tomorrow",
  "tomorrow at 9",
  "tomorrow at 9 am",
  "tomorrow at 25 in Berlin",
  "tomorrow at 13 pm in Berlin",
  "tomorrow at 9 in Atlantis",
  "tomorrow at 9 CST",
  "2030-02-30 at 9 in Berlin",
  "2",
  "0s",
  "-1h",
  "",
  "100000 days",
])("%j is not a valid start time", (text) => expect(parseStart(text)).toBeUndefined());
