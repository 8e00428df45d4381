/**
 * Runs a part of the grid on a live cluster, many times faster than real time. The agents sleep for
 * as long as the simulated models would take. The result is compared with virtual time, where each
 * hop costs what this cluster took on a lone chain of empty steps after the run.
 */
import { loadavg } from "node:os";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { TestCluster } from "@triad/testkit";
import { median } from "../../../bench/shared/statistics.ts";
import type { Measurement } from "../harness/experiment.ts";
import { learnedPolicy } from "./learned-policy.ts";
import { type LiveOrder, type LiveSetting, LONE, LONE_STEPS } from "./live-world.ts";
import { type HopCosts, METRICS, numbersOf } from "./measure.ts";
import { serviceMsOf } from "./models.ts";
import { simplePolicy } from "./policies.ts";
import { simulate, type TaskOutcome } from "./simulate.ts";
import { type World, worldOf } from "./world.ts";

export type { LiveSetting } from "./live-world.ts";

/** The longest time for one task. */
const TASK_MS_MAX = 240_000;
const LONE_CHAINS = 5;

export async function measureLive(
  setting: LiveSetting,
  costs: HopCosts,
  signal: AbortSignal,
): Promise<Measurement> {
  const { timeScale } = setting;
  const world = worldOf(setting);
  await using cluster = await TestCluster.start({
    team: join(import.meta.dirname, "team.ts"),
    workers: 1,
    threads: 1,
    env: { TRIAD_LATENCY_SETTING: JSON.stringify(setting) },
  });
  await cluster.steady();
  const client = await TriadClient.connect({ urls: cluster.info.http });
  try {
    const measured = await liveOutcomes(client, world, timeScale, signal);
    const outcomes = measured.map(({ outcome }) => outcome);
    const [load = 0] = loadavg();
    const total = (value: (of: LiveOutcome) => number): number =>
      measured.reduce((sum, of) => sum + value(of), 0);
    const loneHopMs = await loneHop(client, signal);
    const hopMs = loneHopMs * timeScale;
    const virtual = (hop: number): readonly number[] =>
      numbersOf(simulate(world, learnedPolicy(world), hop));
    return {
      clock: "wall",
      model: "simulated",
      where: "live cluster",
      values: {
        metrics: METRICS,
        loneHopMs,
        benchHopMs: costs.oursMs + costs.dispatchMs,
        live: numbersOf(outcomes),
        sleptOverAsked: total(({ sleptMs }) => sleptMs) / total(({ askedMs }) => askedMs),
        loadAverage: load,
        virtualAtMeasuredHop: virtual(hopMs),
        virtualAtBenchHop: virtual((costs.oursMs + costs.dispatchMs) * timeScale),
        virtualLeastLoaded: numbersOf(simulate(world, simplePolicy("least loaded", world), hopMs)),
      },
    };
  } finally {
    await client.close();
  }
}

interface LiveOutcome {
  readonly outcome: TaskOutcome;
  /**
   * Wall-clock milliseconds of the committed attempts: how long they slept, and how long they
   * should have slept.
   */
  readonly sleptMs: number;
  readonly askedMs: number;
}

interface Committed {
  readonly n: number;
  readonly agent: string;
  readonly attempt: number;
}

/** Submits each task at its arrival time, without waiting for earlier tasks. */
function liveOutcomes(
  client: TriadClient,
  world: World,
  timeScale: number,
  signal: AbortSignal,
): Promise<readonly LiveOutcome[]> {
  const begunAt = performance.now();
  return Promise.all(
    world.tasks.map(async ({ arrivalMs, steps }, task) => {
      const dueAt = begunAt + arrivalMs / timeScale;
      await new Promise((resolve) => setTimeout(resolve, dueAt - performance.now()));
      const order: LiveOrder = { task };
      const submitted = await client.submit({
        input: JSON.stringify(order),
        requires: { [steps[0]!.skill]: 1 },
      });
      const ended = await submitted.ended({ timeoutMs: TASK_MS_MAX, signal });
      const latencyMs = (performance.now() - dueAt) * timeScale;
      return {
        outcome: outcomeOf(world, task, latencyMs, ended.status === "completed", ended.steps),
        sleptMs: ended.steps.reduce((sum, { output }) => sum + Number(output), 0),
        askedMs:
          ended.steps.reduce((sum, step) => sum + attemptMs(world, task, step, step.attempt), 0) /
          timeScale,
      };
    }),
  );
}

/**
 * Counts the rest of the latency as waiting. The wall clock can't separate waiting, backoff and
 * hops.
 */
function outcomeOf(
  world: World,
  task: number,
  latencyMs: number,
  completed: boolean,
  committed: readonly Committed[],
): TaskOutcome {
  let [serviceMs, attempts] = [0, 0];
  for (const step of committed) {
    attempts += step.attempt;
    for (let number = 1; number <= step.attempt; number++)
      serviceMs += attemptMs(world, task, step, number);
  }
  return {
    latencyMs,
    completed,
    serviceMs,
    attempts,
    waitingMs: latencyMs - serviceMs,
    backoffMs: 0,
    hopMs: 0,
  };
}

function attemptMs(
  { agents, tasks }: World,
  task: number,
  { n, agent }: Committed,
  attempt: number,
): number {
  const step = tasks[task]!.steps[n - 1]!;
  const self = agents.find(({ name }) => name === agent)!;
  return serviceMsOf(
    self.speed,
    step.attempt(attempt).normal,
    step.contextTokens,
    step.answerTokens,
  );
}

/** Wall-clock milliseconds per step, including the submission and the answer. */
async function loneHop(client: TriadClient, signal: AbortSignal): Promise<number> {
  const perStep: number[] = [];
  const order: LiveOrder = { task: LONE };
  for (let chain = 0; chain < LONE_CHAINS; chain++) {
    const begunAt = performance.now();
    const task = await client.submit({
      input: JSON.stringify(order),
      requires: { verify: 1 },
      maxTransitions: LONE_STEPS,
    });
    await task.ended({ timeoutMs: TASK_MS_MAX, signal });
    perStep.push((performance.now() - begunAt) / LONE_STEPS);
  }
  return median(perStep);
}
