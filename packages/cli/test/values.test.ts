import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { keyTtl, retention } from "../src/settings/settings.ts";
import {
  parseAgeMs,
  parseDurationMs,
  parseHttpUrl,
  parseIntegerInRange,
  parseNatsUrl,
  parseRequirement,
} from "../src/settings/values.ts";

const readOf = <T>(parsed: { ok: true; value: T } | { ok: false; problem: string }): T | string =>
  parsed.ok ? parsed.value : parsed.problem;

describe("a duration", () => {
  it.each([
    ["1ms", 1],
    ["500ms", 500],
    ["30s", 30_000],
    ["1.5m", 90_000],
    ["2h", 7_200_000],
    ["1h30m", 5_400_000],
    ["1 day", 86_400_000],
  ])("can be written as %s", (word, ms) =>
    expect(parseDurationMs(word)).toEqual({ ok: true, value: ms }),
  );

  it.each([
    "",
    "30",
    "s",
    "-1s",
    "+1s",
    "1e3s",
    "0s",
    "0.4ms",
    "31d",
    "Infinitys",
    "0x10s",
    "9999999h",
    "30s30s",
  ])("can't be written as %j", (word) => expect(parseDurationMs(word).ok).toBe(false));

  it("is parsed correctly in every unit", () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 700 }),
        fc.constantFrom(["ms", 1], ["s", 1_000], ["m", 60_000], ["h", 3_600_000] as const),
        (n, [unit, ms]) => {
          expect(parseDurationMs(`${n}${unit}`)).toEqual({ ok: true, value: n * Number(ms) });
        },
      ),
    );
  });
});

describe("an age", () => {
  it.each([
    ["30s", 30_000],
    ["10m", 600_000],
    ["24h", 86_400_000],
    ["7d", 604_800_000],
    ["0.5d", 43_200_000],
    ["1500ms", 1_500],
    ["1w", 604_800_000],
  ])("can be written as %s", (word, ms) =>
    expect(parseAgeMs(word)).toEqual({ ok: true, value: ms }),
  );

  it.each(["", "7", "d", "999ms", "0s", "-1d", "4000d", "1e3s"])("can't be written as %j", (word) =>
    expect(parseAgeMs(word).ok).toBe(false),
  );
});

it.each([retention, keyTtl])(
  "$flag tells minutes from months, and refuses a bare m",
  ({ parse }) => {
    expect(["6min", "6mo", "6ms", "6000ms", "6m"].map(parse)).toEqual([
      { ok: true, value: 360_000 },
      { ok: true, value: 182.5 * 86_400_000 },
      { ok: false, problem: expect.stringContaining("from 1s") },
      { ok: true, value: 6_000 },
      { ok: false, problem: 'must be "6min" for minutes or "6mo" for months, not "6m"' },
    ]);
  },
);

describe("a requirement", () => {
  it.each([
    ["trains=1", ["trains", 1]],
    ["skill-relay-a=0.25", ["skill-relay-a", 0.25]],
    ["trains", ["trains", 1]],
    ["trains=0", ["trains", 0]],
  ])("can be written as %s", (word, value) =>
    expect(parseRequirement(word)).toEqual({ ok: true, value }),
  );

  it.each([
    "",
    "=1",
    "trains=",
    "trains=much",
    "trains=-1",
    "trains=1e9",
    "trains=NaN",
    "a b=1",
    "a=1=2",
    "trains=.5",
  ])("can't be written as %j", (word) => expect(parseRequirement(word).ok).toBe(false));
});

describe("a number or an address", () => {
  it("is refused if it is not a whole number in its range", () => {
    expect(parseIntegerInRange("7", 1, 9)).toEqual({ ok: true, value: 7 });
    for (const word of ["", "three", "0", "10", "-1", "1.0", "0x1", "1e0", " 1", "١"])
      expect(parseIntegerInRange(word, 1, 9).ok, word).toBe(false);
  });

  it("is refused if it is no valid address, without repeating a password", () => {
    expect(readOf(parseNatsUrl("nats://user:hunter2@"))).not.toContain("hunter2");
    expect(parseNatsUrl("tls://anna:pass@b").ok).toBe(true);
    expect(parseNatsUrl("nats://a:4222,nats://b:4222").ok).toBe(true);
    for (const word of ["", "http://a", "a:4222", "nats://a:4222,http://b:4222"])
      expect(parseNatsUrl(word).ok, word).toBe(false);
    expect(parseHttpUrl("http://127.0.0.1:7070").ok).toBe(true);
    for (const word of ["", "127.0.0.1:7070", "nats://a", "file:///etc"])
      expect(parseHttpUrl(word).ok, word).toBe(false);
  });
});
