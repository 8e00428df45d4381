import { expect, test } from "vitest";
import { Controls } from "../../src/models/controls.ts";

test("the failure of another request clears a suspect, until a request is answered", () => {
  const controls = new Controls();
  const ownAtMs = 1;
  controls.note("failed", ownAtMs);
  expect(controls.hasFailed(ownAtMs)).toBe(false);
  controls.note("failed", 2);
  expect(controls.hasFailed(ownAtMs)).toBe(true);
  controls.note("answered", 3);
  expect(controls.hasFailed(ownAtMs)).toBe(false);
});
