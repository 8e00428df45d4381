/** Checks for a cluster that must recover without a restart of its processes. */
import { type ClusterView, eventually, Hopeless, type TestCluster } from "@triad/testkit";
import { expect } from "vitest";
import type { Ledger } from "./ledger.ts";

export const pidsOf = ({ coordinators, workers }: ClusterView): readonly number[] =>
  [...coordinators, ...workers].map(({ pid }) => pid);

/**
 * Waits until all coordinators have applied the same entries, and checks that their states are
 * equal.
 */
export function agreement(cluster: TestCluster): Promise<true> {
  return eventually("all coordinators hold the same state", async () => {
    const { coordinators } = await cluster.steady();
    if (new Set(coordinators.map(({ appliedIndex }) => appliedIndex)).size > 1) return false;
    const hashes = coordinators.map(({ stateHash }) => stateHash);
    if (new Set(hashes).size > 1)
      throw new Hopeless(`different states at one index: ${hashes.join(" ")}`);
    return true;
  });
}

/** Checks that every step of these tasks was started once and none was aborted. */
export function expectRunOnce(ledger: Ledger, starts: number): void {
  expect([ledger.count("start"), ledger.count("aborted")]).toEqual([starts, 0]);
  expect(new Set(ledger.lines.map(({ key }) => key)).size).toBe(starts);
}
