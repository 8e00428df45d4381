import * as chrono from "chrono-node/en";
import { expect, it, onTestFinished, vi } from "vitest";
import { parseStart, type Start } from "../src/time/start-at.ts";

/** Half past midnight on Wednesday, January 2, in Berlin. In New York, it is still January 1. */
const NOW = Date.parse("2030-01-01T23:30Z");

const parse = (text: string): Start | undefined =>
  parseStart(text, { nowMs: () => NOW, loadChrono: () => chrono });

it.each([
  ["2030-12-24T18:00:00Z", { at: Date.UTC(2030, 11, 24, 18) }],
  ["2030-12-24T18:00+01:00", { at: Date.UTC(2030, 11, 24, 17) }],
  ["2h", { inMs: 7_200_000 }],
  ["3 days", { inMs: 3 * 86_400_000 }],
  ["in 2 hours", { inMs: 7_200_000 }],
  ["two hrs from now", { inMs: 7_200_000 }],
  ["1h30m", { inMs: 5_400_000 }],
  ["1 hour and 30 minutes", { inMs: 5_400_000 }],
  ["In half an hour", { inMs: 1_800_000 }],
  ["P1DT2H", { inMs: 93_600_000 }],
  ["a year", { inMs: 365 * 86_400_000 }],
  ["0s", { inMs: 0 }],
  ["now", { inMs: 0 }],
])("%s is a valid start time, without a clock or the library", (text, start) =>
  expect(parseStart(text, { nowMs: expect.unreachable, loadChrono: expect.unreachable })).toEqual(
    start,
  ),
);

it.each([
  ["tomorrow at 9 in Berlin", "2030-01-03T08:00Z"],
  ["Tomorrow at 9 in New York", "2030-01-02T14:00Z"],
  ["today at 9 pm in Europe/Berlin", "2030-01-02T20:00Z"],
  ["today 12:30 am UTC", "2030-01-01T00:30Z"],
  ["2030-07-01 at 18:30 in Kolkata", "2030-07-01T13:00Z"],
  ["2030-03-30 at 9 in Berlin", "2030-03-30T08:00Z"],
  ["2030-03-31 at 9 in Berlin", "2030-03-31T07:00Z"],
  ["tomorrow 9 Berlin", "2030-01-03T08:00Z"],
  ["Friday at 9 in Berlin", "2030-01-04T08:00Z"],
  ["next Monday at 9 in Berlin", "2030-01-07T08:00Z"],
  ["Tuesday at 9 in New York", "2030-01-08T14:00Z"],
  ["9am tomorrow, Berlin time", "2030-01-03T08:00Z"],
  ["noon (Europe/Berlin)", "2030-01-02T11:00Z"],
  ["tonight at 9 in Berlin", "2030-01-02T20:00Z"],
  ["in 2 days at 9 in Berlin", "2030-01-04T08:00Z"],
  ["December 24 at 6pm in Berlin", "2030-12-24T17:00Z"],
  ["24.12.2030 18:00 Europe/Berlin", "2030-12-24T17:00Z"],
  ["2030-07-01T09:00:00 America/Los_Angeles", "2030-07-01T16:00Z"],
  ["Tue, 24 Dec 2030 18:00:00 +0100", "2030-12-24T17:00Z"],
  ["2030-12-24 18:00 UTC-5", "2030-12-24T23:00Z"],
  // Clocks are set forward from 2:00 to 3:00.
  ["2030-03-31 at 2:30 in Berlin", "2030-03-31T01:00Z"],
  // They show 2:30 twice.
  ["2030-10-27 at 2:30 in Berlin", "2030-10-27T00:30Z"],
])("%s is the time in that place, also when clocks change", (text, at) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const zoneOfMachine of ["UTC", "Pacific/Auckland", "America/Los_Angeles"]) {
    vi.stubEnv("TZ", zoneOfMachine);
    expect(parse(text)).toEqual({ at: Date.parse(at) });
  }
});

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
  "1h30",
  "30m 1h",
  "1y6m",
  "3M",
  "P1M",
  "2 hours ago",
  "in a few days",
  "tomorrow in Berlin",
  "tomorrow morning in Berlin",
  "tomorrow at midnight in Berlin",
  "tonight at 1 in Berlin",
  "next Friday at 9 in Berlin",
  "next week at 9 in Berlin",
  "December at 9 in Berlin",
  "Friday, December 24, 2030 at 9 in Berlin",
  "3/4/2030 at 9 in Berlin",
  "2030-13-01 at 9 in Berlin",
  "every day at 9 in Berlin",
  "tomorrow at 9 or 10 in Berlin",
  "tomorrow at 9:00-10:00",
  "tomorrow at 9 in New London",
  "tomorrow at 9 CST in Berlin",
  "-1h",
  "",
  "100000 days",
])("%j is not a valid start time", (text) => expect(parse(text)).toBeUndefined());
