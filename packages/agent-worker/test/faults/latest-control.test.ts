import { expect, test } from "vitest";
import { Probes } from "../../src/models/probes.ts";

test("the failure of another request clears a suspect, until a request is answered", () => {
  const controls = new Probes();
  const ownAtMs = 1;
  controls.note("failed", ownAtMs);
  expect(controls.hasFailed(ownAtMs)).toBe(false);
  controls.note("failed", 2);
  expect(controls.hasFailed(ownAtMs)).toBe(true);
  controls.note("answered", 3);
  expect(controls.hasFailed(ownAtMs)).toBe(false);
});
