/**
 * Tests the progress output of a demo in a pipe: one line for each tenth, and more if a tenth takes
 * minutes.
 */
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Progress } from "../progress.ts";

const terminal = process.stderr.isTTY;
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["performance"] });
  process.stderr.isTTY = false;
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  process.stderr.isTTY = terminal;
});

it("a demo whose output is piped prints its progress every 15 seconds", () => {
  const said: string[] = [];
  vi.spyOn(process.stderr, "write").mockImplementation(
    (text) => said.push(String(text).trim()) > 0,
  );
  const progress = new Progress(2, "dialogues");
  for (let second = 0; second <= 60; second++) {
    progress.live(`${second} hops`);
    vi.advanceTimersByTime(1_000);
  }
  progress.step();
  expect(said).toEqual([
    ...[0, 15, 30, 45, 60].map((hops) => `0/2 dialogues  ${hops} hops`),
    "1/2 dialogues  60 hops",
  ]);
});
