/** When an unreferenced chunk is old enough to be removed. */
import { describe, expect, it } from "vitest";
import { Unreferred } from "../../src/log/large-outputs/unreferred.ts";

const GRACE_MS = 1_000;

describe("an unreferenced chunk", () => {
  it("is due for removal one grace period after it was last stored, even if it is found again", () => {
    const chunks = new Unreferred(GRACE_MS);
    chunks.stored("a", 0);
    chunks.found("a", 900);
    expect([chunks.isDue("a", 999), chunks.isDue("a", 1_000)]).toEqual([false, true]);
    chunks.stored("a", 1_000);
    expect([chunks.isDue("a", 1_999), chunks.isDue("a", 2_000)]).toEqual([false, true]);
  });

  it("is not due if it was never found, or was forgotten", () => {
    const chunks = new Unreferred(GRACE_MS);
    expect(chunks.isDue("a", 1e9)).toBe(false);
    chunks.found("a", 0);
    chunks.forget("a");
    expect([chunks.isDue("a", 1e9), chunks.size]).toEqual([false, 0]);
  });

  it("U1: gets a new grace period after an election or a reconnect", () => {
    const chunks = new Unreferred(GRACE_MS);
    chunks.stored("a", 0);
    chunks.startOver(900);
    expect([chunks.isDue("a", 1_899), chunks.isDue("a", 1_900)]).toEqual([false, true]);
  });

  it("U1: becomes due although the leader changes more often than once per grace period", () => {
    const chunks = new Unreferred(720_000);
    chunks.stored("a", 0);
    for (let nowMs = 0; nowMs <= 720_000; nowMs += 100_000) chunks.startOver(nowMs);
    expect([
      chunks.isDue("a", 719_999),
      chunks.isDue("a", 759_999),
      chunks.isDue("a", 760_000),
    ]).toEqual([false, false, true]);
  });
});
