/**
 * Tests chains of `experiment latency` on a live cluster. Sleeping agents use the same random draws
 * as in virtual time; a model is called over HTTP.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ModelServer } from "@triad/testkit";
import { expect, test } from "vitest";
import { readRows } from "../../harness/raw-rows.ts";
import { runExperiment } from "../../harness/run-experiment.ts";
import { experiment } from "../../latency/experiment.ts";
import { measureLive } from "../../latency/live.ts";
import { METRICS } from "../../latency/measure.ts";
import type { RealChain } from "../../latency/real.ts";
import { ARMS } from "../../latency/real-order.ts";

const RUN_MS = 120_000;

test("live tasks all complete, with the service times of the simulation and a higher latency", {
  timeout: RUN_MS,
}, async () => {
  const setting = {
    pool: 3,
    chain: 3,
    load: 0.3,
    speeds: "equal",
    skills: "equal",
    seed: 1,
    tasks: 20,
    timeScale: 50,
  } as const;
  const { values, where, model, clock } = await measureLive(
    setting,
    { oursMs: 0, dispatchMs: 0 },
    AbortSignal.timeout(RUN_MS),
  );
  expect([where, model, clock]).toEqual(["live cluster", "simulated", "wall"]);
  const of = (run: string, metric: (typeof METRICS)[number]): number =>
    (values[run] as readonly number[])[METRICS.indexOf(metric)]!;
  expect(of("live", "completed")).toBe(1);
  // All agents are equal, so the draws are the same whichever was chosen.
  expect(of("live", "serviceMs")).toBeCloseTo(of("virtualAtBenchHop", "serviceMs"), 0);
  expect(of("live", "attempts")).toBe(of("virtualAtBenchHop", "attempts"));
  expect(of("live", "meanMs")).toBeGreaterThan(of("virtualAtBenchHop", "serviceMs"));
  expect(values["sleptOverAsked"]).toBeGreaterThan(0.95);
  expect(values["loneHopMs"]).toBeGreaterThan(0);
});

const MODEL_MS = 60;
/** Token counts in each answer of the model server. */
const [TOKENS_IN, TOKENS_OUT] = [11, 3];

test("a run with --model measures the time outside the model, routed and by name, and reports it", {
  timeout: RUN_MS,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad-latency-"));
  try {
    await using server = await ModelServer.start(["42"], MODEL_MS);
    const outcome = await runExperiment(experiment, {
      profile: "quick",
      seeds: 2,
      folder,
      command: "latency",
      signal: AbortSignal.timeout(RUN_MS),
      flags: { model: `openai-compatible:${server.url}#tiny` },
    });
    if (outcome.kind !== "finished") throw new Error("stopped");
    const { result } = outcome.finished;
    expect(result.summary.checks.filter(({ holds }) => !holds)).toEqual([]);
    expect(result.kinds).toContain("live cluster, wall clock, real model");
    expect(result.configuration).toMatchObject({ model: "tiny", weights: null });
    expect(result.summary.sentence).toContain("With a real model (tiny) behind every step");
    expect(result.summary.tables.at(-1)?.title).toContain("tiny");
    const real = readRows(join(folder, result.raw)).filter(({ model }) => model === "real");
    expect(real.map(({ seed, parameters }) => [seed, parameters["model"]])).toEqual([
      [1, "tiny"],
      [2, "tiny"],
    ]);
    for (const { values } of real) {
      const chains = values["chains"] as unknown as readonly RealChain[];
      expect(chains.map(({ atOnce }) => atOnce)).toEqual([1, 1, 3, 3]);
      for (const of of [chains.slice(0, 2), chains.slice(2)])
        expect(new Set(of.map(({ arm }) => arm))).toEqual(new Set(ARMS));
      for (const chain of chains) {
        expect(chain).toMatchObject({
          steps: 2,
          attempts: 2 * chain.atOnce,
          tokensIn: 2 * TOKENS_IN,
          tokensOut: 2 * TOKENS_OUT,
        });
        expect(chain.modelMs).toBeGreaterThanOrEqual(2 * MODEL_MS * 0.9);
        expect(chain.latencyMs).toBeGreaterThan(chain.modelMs);
        expect(chain.agents).toBeGreaterThan(1);
      }
    }
    // First the warm-up, then the same questions for each arm of each seed. Three chains run in
    // parallel, so the order varies.
    const asked = server.requests.map(({ messages = [] }) =>
      String(messages.at(-1)?.content ?? ""),
    );
    expect(asked).toHaveLength(1 + 2 * 2 * (2 + 6));
    for (const from of [1, 17]) {
      expect(asked.slice(from, from + 2)).toEqual(asked.slice(from + 2, from + 4));
      expect(asked.slice(from + 4, from + 10).toSorted()).toEqual(
        asked.slice(from + 10, from + 16).toSorted(),
      );
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});
