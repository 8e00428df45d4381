import { expect, it } from "vitest";
import { RefusalWatch } from "../src/nats/refusal-watch.ts";

/** Plays one error in each second. */
function playErrors(name: string, seconds: number) {
  const clock = { nowMs: 0 };
  const watch = new RefusalWatch(() => clock.nowMs);
  const error = Object.assign(new Error(), { name });
  let logged = 0;
  for (; clock.nowMs <= seconds * 1_000; clock.nowMs += 1_000)
    if (watch.note({ type: "error", error })) logged++;
  return { clock, watch, logged };
}

it.each([
  ["AuthorizationError", 19, 1, false],
  ["AuthorizationError", 20, 1, true],
  ["PermissionViolationError", 60, 0, false],
])("%s for %i s is logged %i times; the probe fails: %s", (name, seconds, logged, isLasting) => {
  expect(playErrors(name, seconds)).toMatchObject({ logged, watch: { isLasting } });
});

it("a connection ends the refusal", () => {
  const { watch } = playErrors("AuthorizationError", 30);
  watch.note({ type: "reconnect" });
  expect(watch.isLasting).toBe(false);
});

it("a server that is down refuses nobody", () => {
  const { watch, clock } = playErrors("AuthorizationError", 30);
  clock.nowMs += 10_000;
  expect(watch.isLasting).toBe(false);
});
