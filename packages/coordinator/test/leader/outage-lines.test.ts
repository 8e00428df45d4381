/** How fast waiting tasks try a service. The test controls the time. */
import { expect, test } from "vitest";
import { OutageLines } from "../../src/leader/live/outage-lines.ts";

const PASS_MS = 50;

/** Returns the starts in each second. 500 tasks wait, and an answer takes five seconds. */
function countStarts(backAtMs: number, seconds: number): readonly number[] {
  const lines = new OutageLines();
  const due = Array.from({ length: 500 }, (_, n) => `task-${n}`);
  for (const task of due)
    lines.set(task, { kind: "model", services: ["m"], reason: "", since: 0, until: 1e9, tries: 1 });
  const running = new Map<string, number>();
  const starts = new Array<number>(seconds).fill(0);
  for (let at = 0; at < seconds * 1_000; at += PASS_MS) {
    for (const [task, endsAt] of running) {
      if (endsAt !== at) continue;
      lines.set(task, undefined);
      lines.noteAnswer("m");
    }
    lines.noteAnswer("another model");
    while (due[0] !== undefined && lines.holdBack(due[0], at) === undefined) {
      const task = due.shift() as string;
      const second = Math.floor(at / 1_000);
      lines.noteStart(task);
      starts[second] = (starts[second] ?? 0) + 1;
      if (at < backAtMs) due.push(task);
      else running.set(task, at + 5_000);
    }
  }
  return starts;
}

test("one task a second tries a service that is away, and all return gradually", () => {
  const starts = countStarts(60_000, 100);
  expect(Math.max(...starts.slice(0, 60))).toBe(1);
  expect(Math.max(...starts)).toBeLessThanOrEqual(50);
  expect(starts.slice(60).reduce((sum, count) => sum + count)).toBe(500);
});
