import { expect, it } from "vitest";
import { ProgressWatch } from "../../src/cluster/progress-watch.ts";

it("waits as long as new states appear, and then for the whole waiting time", () => {
  const watch = new ProgressWatch(90);
  expect(watch.isStuck("no answer", 1_000)).toBe(false);
  expect(watch.isStuck("no answer", 1_090)).toBe(false);
  expect(watch.isStuck("no leader", 1_100)).toBe(false);
  expect(watch.isStuck("no worker", 1_180)).toBe(false);
  expect(watch.isStuck("no worker", 1_270)).toBe(false);
  expect(watch.isStuck("no worker", 1_271)).toBe(true);
});

it("gives up on a cluster that goes back and forth", () => {
  const watch = new ProgressWatch(90);
  const states = ["no leader", "no worker", "no leader", "no worker"];
  expect(states.map((state, n) => watch.isStuck(state, n * 50))).toEqual([
    false,
    false,
    false,
    true,
  ]);
});
