import { FEATURE_LEVEL } from "@triad/protocol";
import { expect, test, vi } from "vitest";
import { TeamWait } from "../../src/leader/duties/team-wait.ts";
import type { Clock } from "../../src/ports.ts";
import type { StateReader } from "../../src/rules/state/store/state-reader.ts";

const HOUR_MS = 3_600_000;

test("without a worker, the wait lasts for one hour", () => {
  let nowMs = 0;
  const clock = { monotonicMs: () => nowMs, wallMs: () => nowMs } as Clock;
  const state = {
    level: () => FEATURE_LEVEL,
    meta: () => ({ nextExpiry: 0 }),
    first: () => new Map([["due", { at: 0, id: "user ada" }]]),
  } as unknown as StateReader;
  const send = vi.fn();
  const wait = new TeamWait({ state, clock, send, warn: vi.fn() });
  wait.pass();
  expect(send.mock.calls.flat()).toEqual([{ type: "Tick", awaitsTeamUntil: HOUR_MS }]);
  nowMs = HOUR_MS - 1;
  expect(wait.holdsLogTime()).toBe(true);
  nowMs = HOUR_MS;
  expect(wait.holdsLogTime()).toBe(false);
});
