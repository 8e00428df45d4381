import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { batchProgress, progressLine, Rate } from "../../src/run/batch-progress.ts";

const counts = {
  total: 1_000,
  before: 0,
  completed: 120,
  failed: 2,
  refused: 1,
  earlier: 0,
  running: 32,
};

describe("the progress line of a batch", () => {
  it("shows progress, speed, remaining time and failures", () => {
    expect(progressLine(counts, 34.5, 100)).toBe(
      "[####··························] 123/1000  12%  35/s  0:26 left  32 running  3 failed",
    );
    expect(
      progressLine({ ...counts, failed: 0, refused: 0, completed: 1_000, running: 0 }, 2, 100),
    ).toMatch(/^\[#{30}\] 1000\/1000 {2}100% {2}2\.0\/s {2}0 running$/);
    expect(progressLine(counts, undefined, 100)).not.toMatch(/left|\/s/);
    expect(progressLine(counts, 0.1, 100)).toContain("2:26:10 left");
  });

  it("leaves tasks that wait for a person out of the remaining time", () => {
    const last = { ...counts, completed: 996, running: 1, waiting: 1 };
    expect(progressLine(last, 34.5, 100)).toMatch(
      /999\/1000 {2}99% {2}35\/s {2}1 waits for a person {2}0 running/,
    );
    expect(progressLine({ ...last, completed: 900, waiting: 2 }, 95, 100)).toContain(
      "2 wait for a person  0:01 left",
    );
  });

  it("is never wider than the terminal", () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 200 }),
        fc.option(fc.double({ min: 0.001, max: 1e4, noNaN: true }), { nil: undefined }),
        (columns, rate) => {
          expect([...progressLine(counts, rate, columns)].length).toBeLessThanOrEqual(columns);
        },
      ),
    );
  });
});

describe("the speed of a batch", () => {
  it("is measured over the last seconds, and undefined while no task ends", () => {
    const rate = new Rate();
    rate.add(0, 500);
    expect(rate.perSecond(1_000)).toBeUndefined();
    for (let second = 1; second <= 60; second++) rate.add(second * 1_000, 500 + second * 10);
    expect(rate.perSecond(60_000)).toBeCloseTo(10, 5);
    for (let second = 61; second <= 100; second++)
      rate.add(second * 1_000, 1_100 + (second - 60) * 50);
    expect(rate.perSecond(100_000)).toBeCloseTo(50, 5);
  });

  it("follows a change while tasks end continuously", () => {
    const rate = new Rate();
    let done = 0;
    for (let at = 0; at < 60_000; at += 10) rate.add(at, done++);
    for (let at = 60_000; at < 90_000; at += 50) rate.add(at, done++);
    expect(rate.perSecond(90_000)).toBeCloseTo(20, 0);
  });

  it("is correct for a thousand tasks that end within 100 ms", () => {
    const rate = new Rate();
    for (let done = 0; done <= 1_000; done++) rate.add(done / 10, done);
    expect(rate.perSecond(1_000)).toBeCloseTo(1_000, 0);
  });
});

describe("a message during the progress line", () => {
  it("is printed on its own line", () => {
    vi.useFakeTimers();
    try {
      const written: string[] = [];
      const progress = batchProgress(
        { isTTY: true, columns: 80, write: (text) => written.push(text) },
        () => 0,
      );
      progress.update(counts);
      vi.advanceTimersByTime(200);
      progress.note("no more is submitted");
      progress.end();
      expect(written.at(-3)).toContain("123/1000");
      expect(written.slice(-2)).toEqual(["\r\u001b[K", "no more is submitted\n"]);
    } finally {
      vi.useRealTimers();
    }
  });
});
