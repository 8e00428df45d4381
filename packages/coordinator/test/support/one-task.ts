/**
 * Tests idempotent submits with node:assert, so that both vitest and the mutant runner can use it.
 */
import assert from "node:assert/strict";
import { openTask, registerTeam } from "../state/memory-state.ts";
import { SingleCoordinator } from "./single-coordinator.ts";

/**
 * Twelve equal requests with different ids are in flight at the same time. They must create one
 * task, and every reply must name it.
 */
export async function equalRequestsMakeOneTask(): Promise<void> {
  const one = new SingleCoordinator();
  one.lead();
  one.release();
  const registered = one.replica.propose(registerTeam());
  one.release();
  await registered;
  const same = { key: "k", requestDigest: "d" };
  const first = Array.from({ length: 6 }, (_, i) => one.replica.propose(openTask(`t${i}`, same)));
  one.clock.turn();
  // Six are appended but not applied. Six more arrive before the first reply.
  const second = Array.from({ length: 6 }, (_, i) =>
    one.replica.propose(openTask(`t${i + 6}`, same)),
  );
  one.release();
  const results = await Promise.all([...first, ...second]);
  assert.equal(one.state.tx.meta().running, 1);
  assert.deepEqual(new Set(results.map((result) => result.task)), new Set(["t0"]));
  for (const result of results)
    assert.ok(result.outcome === "ok" || result.outcome === "duplicate");
}
