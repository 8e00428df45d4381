/** The experiments measure what a new team gets, and not a rule that the product has left behind. */

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { defineTeam, manifestOf } from "@triad/agent-worker";
import type { Dispatch } from "@triad/protocol";
import { SeededRandom } from "@triad/testkit";
import { expect, it } from "vitest";
import { mean } from "../../../bench/shared/statistics.ts";
import { MemoryLeader } from "../../../packages/coordinator/src/memory/memory-leader.ts";
import { CapabilityMatrix } from "../../shared/capability-matrix.ts";
import { measurePolicy, OURS } from "../latency/measure.ts";
import { worldOf } from "../latency/world.ts";
import { VIRTUAL_SCENARIOS, VIRTUAL_SEEDS } from "../matrix/virtual.ts";

const FOLDER = join(import.meta.dirname, "..");

function findFilesWith(pattern: RegExp): readonly string[] {
  return globSync("*/*.ts", { cwd: FOLDER })
    .filter(
      (file) => !file.startsWith("test") && pattern.test(readFileSync(join(FOLDER, file), "utf8")),
    )
    .sort();
}

it("defines each team as a new one, except for the baselines of `routing`", () => {
  expect(findFilesWith(/\bdefineTeam\b/)).toEqual(["routing/arms.ts", "routing/routed-team.ts"]);
  expect(findFilesWith(/rules\/(?:released|routing\/(?!statistics))/)).toEqual([]);
});

it("simulates the choices of a new team's leader, through failures, slow steps and ratings", () => {
  const random = new SeededRandom(1);
  const agents = [0, 1, 2].map((i) => ({
    name: `a${i}`,
    instructions: "Answer.",
    capabilities: { job: 0.8 },
  }));
  const team = defineTeam({ name: "team", model: "openai:simulated", agents });
  const matrix = new CapabilityMatrix(
    agents.map(() => CapabilityMatrix.declare(["job"], 0.8)),
    64,
  );
  const dispatches: Dispatch[] = [];
  let explore = 0;
  const worker = {
    wallMs: () => 1 + dispatches.length,
    run: (dispatch: Dispatch) => void dispatches.push(dispatch),
    abort: () => undefined,
  };
  const leader = new MemoryLeader(manifestOf(team), worker, () => explore);
  for (let n = 0; n < 400; n++) {
    explore = random.unit();
    leader.submit(`t${n}`, { conversation: `c${n}`, input: "", requires: { job: 1 } });
    const { task, step, member, fence, agent: name } = dispatches[n]!;
    const agent = matrix.choose("job", [], explore);
    expect(name, `task ${n}`).toBe(`a${agent}`);

    const place = { task, step, member, fence, assign: [] };
    if (agent === 0 && n >= 100 && n < 200) {
      const error = { code: "TRIAD_STEP_FAILED", message: "No." };
      leader.demand({
        type: "StepFailed",
        ...place,
        cause: "threw",
        terminal: true,
        retryAt: 0,
        error,
      });
      matrix.learn(agent, "job", {});
      continue;
    }
    const serviceMs =
      (agent === 1 && n >= 150 ? 900 : 100) * (agent + 1) * random.between(0.5, 1.5);
    const rating = Number(random.unit() < 0.9);
    const usage = { tokensIn: 0, tokensOut: 0, costUsd: 0 };
    leader.demand({
      type: "StepFinished",
      ...place,
      output: "",
      facts: {},
      usage,
      serviceMs,
      quality: rating,
      next: { kind: "finish" },
    });
    matrix.learn(agent, "job", { measure: { serviceMs, costUsd: 0 }, rating });
  }
  expect(new Set(dispatches.map(({ agent }) => agent)).size).toBe(3);
});

it.each(Object.values(VIRTUAL_SCENARIOS))("in virtual time: $what", ({ run, least }) => {
  expect(mean(VIRTUAL_SEEDS.map(run))).toBeGreaterThanOrEqual(least);
});

it.each([
  ["equal", 24.4],
  ["mixed", 31],
] as const)("a chain of agents with %s speeds takes at most %d virtual seconds", (speeds, most) => {
  const seconds = VIRTUAL_SEEDS.map((seed) => {
    const world = worldOf({
      pool: 6,
      chain: 6,
      load: 0.6,
      speeds,
      skills: "mixed",
      seed,
      tasks: 200,
    });
    const [meanMs = Number.NaN] = measurePolicy(OURS, world, { oursMs: 7, dispatchMs: 0.2 });
    return meanMs / 1_000;
  });
  expect(mean(seconds)).toBeLessThanOrEqual(most);
});
