/**
 * A cluster marked as an experiment: what its log must contain, and what steps without a bound do
 * in apply.
 */
import { describe, expect, it } from "vitest";
import {
  onlyAnExperimentIsUnsafe,
  playTogether,
  TOP,
  unsafeGrowsAsTheorySays,
} from "./experiment-history.ts";

describe("stepPolicy unsafe", () => {
  it("is accepted only if the cluster was marked as an experiment before its first team", () => {
    onlyAnExperimentIsUnsafe();
  });

  it("lets contexts grow by exactly |1 − α λ_max| per step, and refuses them when they are infinite", () => {
    unsafeGrowsAsTheorySays();
  });

  it("converges if α is below 2 / L, and not above", () => {
    const settled = (alphaL: number): number =>
      Math.abs(playTogether(alphaL / TOP, 400).contexts.at(-1)! - (0.2 / TOP) * 0.5);
    expect(settled(0.51)).toBeLessThan(1e-6);
    expect(settled(1.9)).toBeLessThan(1e-6);
    expect(settled(2.02)).toBeGreaterThan(10);
  });
});
