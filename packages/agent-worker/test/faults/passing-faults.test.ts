/**
 * A passing fault costs only time. `mutants.test.ts` shows that this fails without each rule.
 * `RUNS=500 SEED=7` tries more cases.
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import { virtualTime } from "../support/virtual-time.ts";
import { anyFault } from "./any-fault.ts";
import {
  type Disturbance,
  playConversation,
  type Schedule,
  type Script,
  SETUPS,
  WISHES,
} from "./hotel.ts";

/** Longer than any step waits with its worker. */
const OUTAGE_REQUESTS_MAX = 25;

const disturbance = (
  faults: fc.Arbitrary<Disturbance["fault"]>,
  countMax: number,
  fromMax: number,
): fc.Arbitrary<Disturbance> =>
  fc.record({
    fault: faults,
    from: fc.nat(fromMax),
    count: fc.integer({ min: 1, max: countMax }),
  });

const modelFaults = fc.tuple(
  disturbance(anyFault, 3, 20),
  disturbance(fc.constantFrom("silent", "stalls", "breaks", "crash"), 2, 20),
  disturbance(anyFault, OUTAGE_REQUESTS_MAX, 20),
);

const schedules: fc.Arbitrary<Schedule> = fc.record({
  first: modelFaults,
  spare: modelFaults,
  flaky: fc.option(fc.record({ fault: anyFault, seed: fc.nat() }), { nil: undefined, freq: 2 }),
  mcp: fc.tuple(
    disturbance(fc.constantFrom("no list"), 3, 10),
    disturbance(
      fc.constantFrom<Disturbance["fault"]>(424, 429, 500, 502, 503, "unreachable"),
      OUTAGE_REQUESTS_MAX,
      10,
    ),
  ),
  files: fc.tuple(disturbance(fc.constantFrom("unreachable"), OUTAGE_REQUESTS_MAX, 2)),
});

const EVERYTHING = [...WISHES, "story", "story"] as const;
const scripts: fc.Arbitrary<Script> = fc.record({
  setup: fc.constantFrom(...SETUPS),
  wishes: fc.shuffledSubarray([...EVERYTHING], { minLength: 6 }),
});

const RARE_CASES: [Script, Schedule][] = [
  [{ setup: "picky spare", wishes: ["hold"] }, { first: [{ fault: 502, from: 0, count: 9 }] }],
  [{ setup: "small", wishes: ["story", "story", "story"] }, {}],
];

test("passing faults change no answer, no payment and no request", async () => {
  // This also loads all modules, which virtual time can't wait for.
  const sample = await playConversation({ setup: "alone", wishes: EVERYTHING }, {});

  using _time = virtualTime();
  const isUnchanged = fc.asyncProperty(scripts, schedules, async (script, schedule) => {
    const undisturbed = await playConversation(script, {});
    expect(undisturbed.replies.filter(({ status }) => status !== "completed")).toEqual([]);
    expect(undisturbed.deeds).not.toContain("needless control");
    expect(await playConversation(script, schedule)).toEqual(undisturbed);
  });
  const numRuns = Number(process.env["RUNS"] ?? 22);
  await fc.assert(isUnchanged, {
    numRuns,
    examples: RARE_CASES,
    unbiased: true,
    endOnFailure: true,
  });
  // In this case, a summary ends at an answer of the other model.
  await fc.assert(isUnchanged, {
    seed: 7,
    path: "2",
    numRuns: 1,
    unbiased: true,
    endOnFailure: true,
  });
  expect(sample.deeds).toEqual(["hold", "note", "hold", "pay"]);
  expect(JSON.stringify(sample.lastRequest)).toContain("Summary");
});
