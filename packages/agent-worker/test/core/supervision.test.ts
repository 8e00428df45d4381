/**
 * Which step loses an attempt when a thread dies, when a thread counts as blocked, and how fast the
 * next one starts.
 */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { isBlocked, judgeDeath, restartBackoff } from "../../src/core/index.ts";

const begun = (fence: number) => ({ fence, begun: true });
const waiting = (fence: number) => ({ fence, begun: false });

describe("judgeDeath", () => {
  test("blames a step that ran alone in its thread", () => {
    expect(judgeDeath([begun(1), waiting(2)], false)).toEqual([
      { fence: 1, outcome: "killed" },
      { fence: 2, outcome: "again" },
    ]);
  });

  test("blames no step if several ran, and each starts again", () => {
    expect(
      judgeDeath([begun(1), begun(2), waiting(3)], false).map(({ outcome }) => outcome),
    ).toEqual(["lost", "lost", "again"]);
  });

  test("blames the step on the extra thread", () => {
    expect(judgeDeath([begun(1)], true)).toEqual([{ fence: 1, outcome: "killed" }]);
  });

  test("judges every step once and blames at most one", () => {
    const held = fc.uniqueArray(fc.record({ fence: fc.nat(), begun: fc.boolean() }), {
      selector: (step) => step.fence,
    });
    fc.assert(
      fc.property(held, (steps) => {
        const verdicts = judgeDeath(steps, false);
        expect(verdicts.map(({ fence }) => fence)).toEqual(steps.map(({ fence }) => fence));
        expect(verdicts.filter(({ outcome }) => outcome === "killed").length).toBeLessThanOrEqual(
          1,
        );
        expect(verdicts.every(({ outcome }, i) => (outcome === "again") === !steps[i]?.begun)).toBe(
          true,
        );
      }),
    );
  });
});

describe("isBlocked", () => {
  const sight = (unansweredSinceMs: number | undefined, ...overdueAtMs: number[]) => ({
    unansweredSinceMs,
    overdueAtMs,
  });

  test("is false for a thread that answers, however late its steps are", () => {
    expect(isBlocked(sight(undefined, 0), 1e9, 500, 1_000)).toBe(false);
  });

  test("is false for a silent thread without an overdue step", () => {
    expect(isBlocked(sight(0), 1e9, 500, 1_000)).toBe(false);
    expect(isBlocked(sight(0, 5_000), 5_999, 500, 1_000)).toBe(false);
  });

  test("is true if a thread is silent and a step is overdue, both for longer than their grace periods", () => {
    expect(isBlocked(sight(0, 5_000), 6_000, 500, 1_000)).toBe(true);
    expect(isBlocked(sight(5_600, 5_000), 6_000, 500, 1_000)).toBe(false);
  });
});

describe("restartBackoff", () => {
  test("is 0 for the first two deaths, then doubles up to a limit, and is reset by a thread that lived long", () => {
    let deaths = 0;
    const waits: number[] = [];
    for (let i = 0; i < 10; i++) {
      const { waitMs, deathsInRow } = restartBackoff(deaths, 0);
      waits.push(waitMs);
      deaths = deathsInRow;
    }
    expect(waits).toEqual([0, 0, 100, 200, 400, 800, 1_600, 3_200, 5_000, 5_000]);
    expect(restartBackoff(deaths, 10_000)).toEqual({ waitMs: 0, deathsInRow: 1 });
  });
});
