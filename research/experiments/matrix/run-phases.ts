/** Plays all phases on a new cluster, once with each policy. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import type { TaskView } from "@triad/protocol";
import { SeededRandom, TestCluster } from "@triad/testkit";
import type { Measurement, RunContext } from "../harness/experiment.ts";
import {
  type AgentName,
  MODELS,
  PHASE_TASKS,
  PHASES,
  type Phase,
  POLICIES,
  ROUTER,
  type TaskResult,
} from "./scenario.ts";

const CLIENTS = 8;
/** The other policies learn nothing, so fewer tasks give their means. */
const FIXED_POLICY_TASKS = 24;
const QUICK_TASKS = 3;
const ANSWER = JSON.stringify({
  choices: [{ message: { role: "assistant", content: "Guten Tag" }, finish_reason: "stop" }],
  usage: { prompt_tokens: 900, completion_tokens: 100 },
});

export async function runPhases(
  seed: number,
  { profile, signal, say }: RunContext,
): Promise<readonly Measurement[]> {
  const random = new SeededRandom(seed);
  let phase = PHASES[0]!;
  await using models = createServer((request, response) => {
    answer(request, response, phase, 0.5 + random.unit()).catch((error) => response.destroy(error));
  });
  await once(models.listen(0, "127.0.0.1"), "listening");
  await using cluster = await TestCluster.start({
    team: join(import.meta.dirname, "team.ts"),
    env: { MODEL_URL: `http://127.0.0.1:${(models.address() as AddressInfo).port}/v1` },
    ...(profile === "quick" && { coordinators: 1, workers: 1 }),
  });

  const measurements: Measurement[] = [];
  // The router comes first, so that it learns nothing from the others' tasks.
  for (const [policy, choose] of Object.entries(POLICIES)) {
    const count = policy === ROUTER ? PHASE_TASKS : FIXED_POLICY_TASKS;
    for (phase of PHASES) {
      say(`${policy}: ${phase.name}`);
      const tasks = new Array<TaskResult>(profile === "quick" ? QUICK_TASKS : count);
      const numbers = tasks.keys();
      const runClient = async (): Promise<void> => {
        for (const n of numbers) {
          signal.throwIfAborted();
          tasks[n] = await runTask(cluster, choose(n, phase));
        }
      };
      await Promise.all(Array.from({ length: CLIENTS }, runClient));
      const values = { policy, phase: phase.name, tasks };
      measurements.push({ clock: "wall", model: "simulated", where: "live cluster", values });
    }
  }
  return measurements;
}

/** @param jitter a factor for the model's time */
async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  phase: Phase,
  jitter: number,
): Promise<void> {
  const { model } = (await json(request)) as { model: AgentName };
  const behaviour = model === "quick" ? phase.quick : MODELS[model];
  response.setHeader("content-type", "application/json");
  if (behaviour === "fails") {
    response.writeHead(404).end('{"error":{"message":"The model was retired."}}');
    return;
  }
  await pause(behaviour.ms * jitter);
  response.end(ANSWER);
}

async function runTask(cluster: TestCluster, to: AgentName | undefined): Promise<TaskResult> {
  const startMs = performance.now();
  const { task } = await cluster.submit({ input: "Please translate: good day.", to });
  const { status, steps, usage } = (await cluster.outcome(task)) as TaskView;
  return {
    agent: steps[0]?.agent ?? "",
    hasFailed: status !== "completed",
    ms: Math.round(performance.now() - startMs),
    costUsd: usage?.costUsd ?? 0,
  };
}
