/** Tests the time of a leader whose own clock, or whose predecessor's clock, is wrong. */
import { describe, expect, it } from "vitest";
import { ClusterTime } from "../../src/leader/cluster-status/cluster-time.ts";
import { LogClock } from "../../src/leader/commit/log-clock.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { MovedClock } from "../support/moved-clock.ts";
import { TestState } from "../support/single-coordinator.ts";

const DAY_MS = 86_400_000;

function coordinator(members = ["c1", "c2", "c3"]) {
  const clock = new MovedClock();
  const changes: number[] = [];
  const time = new ClusterTime(
    clock,
    () => members.map((id) => ({ id })),
    (offsetMs) => changes.push(offsetMs),
  );
  return { clock, time, changes };
}

describe("the clock", () => {
  it("gives whole milliseconds, which a log entry needs, although the monotonic clock has fractions", () => {
    const { clock, time } = coordinator();
    clock.monotonicMs = () => clock.now + 0.123;
    time.hear("c2", clock.now - DAY_MS);
    clock.monotonicMs = () => clock.now + 0.789;
    time.hear("c3", clock.now - DAY_MS);
    expect(Number.isSafeInteger(time.wallMs())).toBe(true);
  });

  it("of a leader that is days ahead changes nothing, because the others' clocks count", () => {
    const { clock, time, changes } = coordinator();
    time.hear("c2", clock.now - 8 * DAY_MS);
    time.hear("c3", clock.now - 8 * DAY_MS);
    expect(time.wallMs()).toBe(clock.now - 8 * DAY_MS);
    clock.now += 60_000;
    expect(time.wallMs()).toBe(clock.now - 8 * DAY_MS);
    time.hear("c2", clock.now - 8 * DAY_MS);
    time.hear("c2", clock.now);
    time.hear("c3", clock.now);
    expect([time.wallMs(), changes]).toEqual([clock.now, [8 * DAY_MS, 0]]);
  });

  it.each([
    ["another coordinator is days ahead", [0, 8 * DAY_MS]],
    ["another coordinator is days behind", [0, -8 * DAY_MS]],
    ["a status arrives late", [-1_500, -1_500]],
  ])("of a leader counts if %s", (_what, others) => {
    const { clock, time, changes } = coordinator();
    for (const [i, offset] of others.entries()) time.hear(`c${i + 2}`, clock.now + offset);
    expect([time.wallMs(), changes]).toEqual([clock.now, []]);
  });

  it("of a coordinator that stood still is not reported, although it reads old statuses first", () => {
    const { clock, time, changes } = coordinator();
    for (let ageMs = 10_000; ageMs >= 0; ageMs -= 250)
      for (const id of ["c2", "c3"]) time.hear(id, clock.now - ageMs);
    expect([time.wallMs(), changes]).toEqual([clock.now, []]);
  });

  it("is reported when it has differed for a second", () => {
    const { clock, time, changes } = coordinator();
    const reportedAfter = (ms: number): number => {
      clock.now += ms;
      time.hear("c2", clock.now - DAY_MS);
      return changes.length;
    };
    expect([0, 999, 1, 250].map(reportedAfter)).toEqual([0, 0, 1, 1]);
  });

  it("is not reported if it moves on between two readings", () => {
    const { clock, time, changes } = coordinator();
    clock.wallMs = () => ++clock.now;
    for (const end = clock.now + 5_000; clock.now < end; clock.now += 250)
      for (const id of ["c2", "c3"]) time.hear(id, clock.now);
    expect(changes).toEqual([]);
  });

  it("of a leader counts no more from the moment when it is set days ahead", () => {
    const { clock, time } = coordinator();
    for (const id of ["c2", "c3"]) time.hear(id, clock.now);
    clock.wallMs = () => clock.now + 8 * DAY_MS;
    expect(time.wallMs()).toBe(clock.now);
  });

  it("of a coordinator that was removed does not count", () => {
    const members = ["c1", "c2", "c3"];
    const { clock, time } = coordinator(members);
    time.hear("c2", clock.now - DAY_MS);
    time.hear("c3", clock.now - DAY_MS);
    members.splice(1, 2, "c4", "c5");
    time.hear("c4", clock.now);
    expect(time.wallMs()).toBe(clock.now);
  });
});

it("log time goes on at nine tenths of the speed under load after a leader whose clock was ahead", () => {
  const clock = new MovedClock();
  const state = new TestState();
  const ahead = new LogClock(clock, state);
  const meta = state.tx.meta();
  const begin = clock.now + DAY_MS;
  const write = (at: number): void => void state.records.set(keys.meta, { ...meta, at });
  write(begin);
  ahead.wallMs();
  // An entry that was planned a moment ago is applied between any two looks at the clock.
  for (let i = 0; i < 1_000; i++) {
    const planned = ahead.wallMs();
    clock.now += 15;
    write(planned);
  }
  expect(ahead.wallMs() - begin).toBeGreaterThanOrEqual(15_000 * 0.9 - 1);
  expect(ahead.wallMs() - begin).toBeLessThanOrEqual(15_000 * 0.9);
});
