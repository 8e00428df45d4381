import { expect, test } from "vitest";
import { watchLoopLag } from "../../src/adapters/loop-lag.ts";

test("a blocked event loop is reported in every scrape of the metrics and in the next heartbeat", () => {
  const lag = watchLoopLag();
  const until = performance.now() + 300;
  while (performance.now() < until) Math.sqrt(until);
  expect([
    lag.recentMs() > 200,
    lag.recentMs() > 200,
    lag.takeMs() > 200,
    lag.recentMs() > 200,
  ]).toEqual([true, true, true, true]);
  lag.stop();
});
