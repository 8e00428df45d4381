import { expect, it } from "vitest";
import { hasTenants } from "../../src/api/access/tenants.ts";
import { openTask, ready } from "../state/memory-state.ts";

it("a cluster has tenants from the first task of one", () => {
  const state = ready();
  state.one(openTask("t1"), 2_000);
  expect(hasTenants(state)).toBe(false);
  state.one(openTask("t2@acme", { conversation: "c@acme" }), 2_001);
  expect(hasTenants(state)).toBe(true);
});
