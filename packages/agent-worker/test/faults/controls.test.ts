/** How many controls are sent, and what serves in their place. */
import { TriadError } from "@triad/protocol";
import { expect, test, vi } from "vitest";
import type { Model } from "../../src/model.ts";
import { ModelClock } from "../../src/models/model-clock.ts";
import type { ModelPorts } from "../../src/models/model-ports.ts";
import { Probes } from "../../src/models/probes.ts";

function createControls() {
  const send = vi.fn(async () => ({ tokensIn: 5, tokensOut: 1 }));
  const nowMs = vi.fn(() => 100);
  const ports: Partial<ModelPorts> = {
    nowMs,
    clock: new ModelClock(nowMs),
    random: () => 0,
    signal: () => new AbortController().signal,
    pause: () => () => undefined,
    turn: vi.fn(async () => () => undefined),
    modelCalled: vi.fn(),
    reportUnrecordedCost: vi.fn(),
  };
  const controls = new Probes();
  const check = (sinceMs: number) =>
    controls.check({ model: { label: "m" } as Model, send }, "m", sinceMs, ports as ModelPorts);
  return { controls, check, send, nowMs, ports };
}

test("failures at the same time share one control, which the leader limits", async () => {
  const { check, send, ports } = createControls();
  expect(await Promise.all([check(0), check(0), check(0)])).toEqual(Array(3).fill("answered"));
  expect(send).toHaveBeenCalledOnce();
  expect(ports.turn).toHaveBeenCalledWith("key controls of m", expect.anything(), {
    limits: { perMinute: 120 },
  });
  expect(ports.reportUnrecordedCost).toHaveBeenCalledExactlyOnceWith(
    "m (control)",
    { tokensIn: 5, tokensOut: 1, costUsd: 0 },
    "control",
  );
});

test("another request serves as the control, unless it is older", async () => {
  const { controls, check } = createControls();
  controls.note("failed", 50);
  expect([await check(40), await check(60)]).toEqual(["failed", "answered"]);
});

test("a failed control is not repeated for a while", async () => {
  const { check, send, nowMs } = createControls();
  send.mockRejectedValueOnce(new TriadError("TRIAD_MODEL_FAILED", "Away.", { status: 500 }));
  expect([await check(0), await check(100)]).toEqual(["failed", "failed"]);
  nowMs.mockReturnValue(60_000);
  expect(await check(100)).toBe("answered");
});

test("controls that keep failing don't count while real requests are answered", async () => {
  const { controls, check, send, nowMs } = createControls();
  send.mockRejectedValue(new TriadError("TRIAD_MODEL_FAILED", "Too short.", { status: 400 }));
  for (const _ of [1, 2, 3]) {
    expect(await check(100)).toBe("failed");
    controls.note("answered", 100);
  }
  expect(await check(100)).toBe("answered");
  nowMs.mockReturnValue(120_000);
  expect(await check(100)).toBe("failed");
});
