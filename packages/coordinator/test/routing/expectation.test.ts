/**
 * The expected time and cost of a step with few measurements, estimated from the agent's other
 * skills and from other agents.
 */
import type { SkillStatistics } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { RoutingCandidate } from "../../src/rules/routing/candidate.ts";
import { computePoolMean, estimateStep } from "../../src/rules/routing/expectation.ts";
import { ROUTER_DEFAULTS } from "../../src/rules/routing/router.ts";
import { createStatistics } from "../../src/rules/routing/statistics.ts";

const { poolWeight } = ROUTER_DEFAULTS;
const row = (samples: number, latencyMs: number): SkillStatistics => ({
  ...createStatistics(0.9),
  samples,
  latencyMs,
});
const agent = (name: string, skills: RoutingCandidate["skills"]): RoutingCandidate => ({
  agent: name,
  skills,
  inFlight: 0,
  capacity: 4,
  affinity: 0,
  lastTurnAffinity: 0,
  hasExamples: false,
});
const timeOf = (
  candidate: RoutingCandidate,
  all: readonly RoutingCandidate[],
  skill = "write",
): number =>
  estimateStep(candidate, [{ skill, share: 1 }], computePoolMean(all, poolWeight)!, poolWeight)
    .serviceMs;

describe("the expected time of a step", () => {
  test("lies between the shortest and the longest measured time", () => {
    const rows = fc.record({
      write: fc.tuple(fc.nat(300), fc.integer({ min: 10, max: 9_000 })),
      check: fc.tuple(fc.nat(300), fc.integer({ min: 10, max: 9_000 })),
    });
    fc.assert(
      fc.property(fc.array(rows, { minLength: 1, maxLength: 6 }), (agents) => {
        const all = agents.map(({ write, check }, i) =>
          agent(`a${i}`, { write: row(...write), check: row(...check) }),
        );
        const measured = agents
          .flatMap(({ write, check }) => [write, check])
          .flatMap(([steps, ms]) => (steps > 0 ? [ms] : []));
        fc.pre(measured.length > 0);
        for (const one of all) {
          expect(timeOf(one, all)).toBeGreaterThanOrEqual(Math.min(...measured) - 1e-6);
          expect(timeOf(one, all)).toBeLessThanOrEqual(Math.max(...measured) + 1e-6);
        }
      }),
    );
  });

  test("is based on the agent's other skills if it never used this one", () => {
    const slow = agent("slow", { write: row(0, 0), check: row(200, 4_000) });
    const quick = agent("quick", { write: row(0, 0), check: row(200, 500) });
    expect(timeOf(slow, [slow, quick])).toBeGreaterThan(3_000);
    expect(timeOf(quick, [slow, quick])).toBeLessThan(1_000);
  });

  test("is the mean over agents, not over steps, if the agent is new", () => {
    const all = [
      agent("quick", { write: row(200, 500) }),
      agent("slow", { write: row(20, 4_000) }),
      agent("new", { write: row(0, 0) }),
    ];
    // Weighted by steps, it would be 818 ms.
    expect(timeOf(all[2]!, all)).toBeGreaterThan(1_500);
  });
});
