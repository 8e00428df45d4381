/** Tests the measurement of an event loop's lag, with a simulated loop. */
import { expect, it } from "vitest";
import { LoopLag } from "../src/runtime/loop-lag.ts";

function simulatedLoop(): {
  readonly lag: LoopLag;
  readonly ticks: number[];
  wait(ms: number): void;
  block(ms: number): void;
} {
  let [nowMs, activeMs] = [0, 0];
  let timer = { dueMs: 0, run: (): void => undefined };
  const ticks: number[] = [];
  const lag = new LoopLag(10, {
    nowMs: () => nowMs,
    activeMs: () => activeMs,
    schedule(delayMs, run) {
      timer = { dueMs: nowMs + delayMs, run };
      return { dueMs: timer.dueMs, cancel: () => undefined };
    },
    onTick: (lagMs) => void ticks.push(lagMs),
  });
  const wait = (ms: number): void => {
    const endMs = nowMs + ms;
    while (timer.dueMs <= endMs) {
      nowMs = Math.max(nowMs, timer.dueMs);
      timer.run();
    }
    nowMs = endMs;
  };
  const block = (ms: number): void => {
    nowMs += ms;
    activeMs += ms;
  };
  return { lag, ticks, wait, block };
}

it("an idle loop is woken 10 times a second, and has no lag", () => {
  const { lag, ticks, wait } = simulatedLoop();
  wait(1_000);
  expect([ticks.length, lag.recentMs()]).toEqual([10, 0]);
});

it("a busy loop is looked at in the short period, so its many short pieces of work are no lag", () => {
  const { lag, wait, block } = simulatedLoop();
  const work = (): void => {
    for (let n = 0; n < 100; n++) {
      block(4);
      wait(1);
    }
  };
  work();
  lag.takeMs();
  work();
  expect(lag.takeMs()).toBeLessThan(5);
});

it.each([30, 300])("a block of %d ms in an idle loop is found, whenever it begins", (blockMs) => {
  for (let offsetMs = 0; offsetMs < 100; offsetMs += 7) {
    const { lag, wait, block } = simulatedLoop();
    wait(500 + offsetMs);
    block(blockMs);
    wait(500);
    const lagMs = lag.takeMs();
    expect(lagMs).toBeGreaterThanOrEqual(blockMs - 10);
    expect(lagMs).toBeLessThanOrEqual(blockMs);
    expect([lag.takeMs(), lag.recentMs()]).toEqual([0, lagMs]);
  }
});
