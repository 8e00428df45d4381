/**
 * Starts a cluster and measures the resident memory of all its processes: idle, under load and
 * afterwards. Under load, every active agent has its own conversation at the same time. Also
 * measures the steps per second.
 */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseMetrics } from "@triad/client/metrics";
import type { Requirements } from "@triad/protocol";
import { TestCluster } from "@triad/testkit";
import { Load } from "../../../bench/shared/load.ts";
import { byName, cpuUs, type NamedProcess, rssMib } from "../../../bench/shared/processes.ts";
import type { Measurement } from "../harness/experiment.ts";
import { type MemoryOrder, nameOf } from "./order.ts";
import { stepMsOf } from "./pace.ts";
import { watchProcessors } from "./processors.ts";

export interface CrowdOptions {
  /** The number of active agents. Each has a conversation, all at the same time. */
  readonly agents: number;
  /** The number of agents in the team, including the active ones. Default: only these. */
  readonly registered?: number;
  /** The agents have `instructions` in place of a `step`. All are active, and more than `hops`. */
  readonly isInstructed?: boolean;
  readonly hops: number;
  readonly waitMs: number;
  /** How long to wait before memory is read, so that garbage can be collected. */
  readonly settleMs?: number;
}

const SAMPLE_MS = 500;
const SETTLE_MS = 1_000;
const SUBMITS_AT_ONCE = 64;
const WAITS_AT_ONCE = 16;
const WAIT_TRIES = 5;
const RETRY_PAUSE_MS = 100;
const RETRY_MS_MAX = 120_000;

const total = (byProcess: Readonly<Record<string, number>>): number =>
  Object.values(byProcess).reduce((sum, mib) => sum + mib, 0);
const rounded = (value: number): number => Math.round(value * 100) / 100;
export async function measureCrowd(
  {
    agents,
    registered = agents,
    isInstructed = false,
    hops,
    waitMs,
    settleMs = SETTLE_MS,
  }: CrowdOptions,
  signal: AbortSignal,
): Promise<Measurement> {
  await using cluster = await TestCluster.start({
    team: join(import.meta.dirname, isInstructed ? "team-instructed.ts" : "team.ts"),
    workers: 2,
    threads: 1,
    env: { TRIAD_MEMORY_AGENTS: String(registered), TRIAD_MEMORY_WAIT_MS: String(waitMs) },
  });
  await cluster.steady();
  using load = new Load(cluster.info.http);
  const processes = await processesOf(cluster);
  const read = (): Record<string, number> => byName(processes, rssMib);
  const beforeLoad = watchProcessors(processes);
  await sleep(settleMs);
  const processorsIdle = beforeLoad().idle;
  const idle = read();
  let peak = idle;
  const sampler = setInterval(() => {
    const now = read();
    if (total(now) > total(peak)) peak = now;
  }, SAMPLE_MS);
  try {
    const orders = Array.from(
      { length: agents },
      (_, first): MemoryOrder => ({ first, hops, active: agents }),
    );
    const underLoad = watchProcessors(processes);
    const usedBefore = byName(processes, cpuUs);
    const conversations = await runAll(load, orders, { waitMs, isInstructed }, signal);
    const steps = conversations.reduce((sum, starts) => sum + starts.length, 0);
    const stepMs = stepMsOf(conversations);
    const used = byName(processes, cpuUs);
    const processorsOther = underLoad().other;
    clearInterval(sampler);
    await sleep(settleMs);
    const after = read();
    return {
      clock: "wall",
      model: "simulated",
      where: "live cluster",
      values: {
        agents,
        registered: await registeredIn(cluster),
        hops,
        waitMs,
        idle,
        peak,
        after,
        idleMib: rounded(total(idle)),
        peakMib: rounded(total(peak)),
        afterMib: rounded(total(after)),
        stateBytes: await stateBytes(load, cluster.info.http),
        triples: agents * (isInstructed ? hops + 1 : hops),
        steps,
        processorsIdle: rounded(processorsIdle),
        processorsOther: rounded(processorsOther),
        processorMsPerStep: rounded((total(used) - total(usedBefore)) / 1_000 / steps),

        stepMs: rounded(stepMs),
        stepsPerSecond: rounded((agents * 1_000) / stepMs),
        waitingPerSecond: rounded((agents * 1_000) / waitMs),
      },
    };
  } finally {
    clearInterval(sampler);
  }
}

/** The number of agents in the team, as the cluster reports it. */
async function registeredIn(cluster: TestCluster): Promise<number> {
  const { workers } = await cluster.view();
  return Math.min(...workers.map(({ agents }) => agents));
}

async function processesOf(cluster: TestCluster): Promise<readonly NamedProcess[]> {
  const { coordinators, workers, leader } = await cluster.view();
  const { supervisor, nats } = cluster.info.pids;
  return [
    ...[
      { name: "supervisor", pid: supervisor },
      { name: "nats-server", pid: nats },
    ],
    ...coordinators.map(({ id, pid }) => ({
      name: id === leader ? "leader" : `follower ${id}`,
      pid,
    })),
    ...workers.map(({ id, pid }) => ({ name: `worker ${id}`, pid })),
  ];
}

/**
 * Returns when each step of each conversation began, in nanoseconds. The conversations start evenly
 * over the time of one step, because independent agents do not run in lockstep. All run at the same
 * time, but only a few requests wait for their ends, to keep the extra load low.
 */
async function runAll(
  load: Load,
  orders: readonly MemoryOrder[],
  { waitMs, isInstructed }: Pick<CrowdOptions, "waitMs" | "isInstructed">,
  signal: AbortSignal,
): Promise<readonly (readonly bigint[])[]> {
  const tasks: string[] = [];
  const fromMs = performance.now();
  await inLanes(SUBMITS_AT_ONCE, orders, async (order) => {
    await sleep(Math.max(0, fromMs + (order.first * waitMs) / orders.length - performance.now()));
    const target = isInstructed ? { to: nameOf(order.first) } : { requires: { work: 1 } };
    tasks.push((await accepted(load, order, target, signal)).task);
  });
  const conversations: (readonly bigint[])[] = [];
  await inLanes(WAITS_AT_ONCE, tasks, async (task) => {
    conversations.push(await startsOf(load, task, signal));
  });
  return conversations;
}

async function inLanes<Item>(
  lanes: number,
  items: readonly Item[],
  run: (item: Item) => Promise<void>,
): Promise<void> {
  let next = 0;
  const lane = async (): Promise<void> => {
    for (let item = items[next++]; item !== undefined; item = items[next++]) await run(item);
  };
  await Promise.all(Array.from({ length: lanes }, lane));
}

/** On a busy machine, a long request may get no answer, so this retries a few times. */
async function startsOf(load: Load, task: string, signal: AbortSignal): Promise<readonly bigint[]> {
  for (let left = WAIT_TRIES; ; left--) {
    try {
      return await load.starts(task, { signal });
    } catch (error) {
      const isUnanswered = error instanceof Error && error.message.includes("no answer in");
      if (!isUnanswered || left === 1 || signal.aborted) throw error;
    }
  }
}

async function accepted(
  load: Load,
  order: MemoryOrder,
  target: { readonly to: string } | { readonly requires: Requirements },
  signal: AbortSignal,
): Promise<{ readonly task: string }> {
  const body = {
    input: JSON.stringify(order),
    ...target,
    maxTransitions: order.hops + 1,
    idempotencyKey: randomUUID(),
  };
  const fromMs = performance.now();
  for (;;) {
    const answer = await load.ask("POST", `${load.nextUrl()}/v1/tasks`, { body, signal });
    if (answer.status === 202 || answer.status === 200)
      return JSON.parse(answer.text) as { readonly task: string };
    const again = answer.status === 503 || answer.status === 429;
    if (!again || performance.now() - fromMs > RETRY_MS_MAX)
      throw new Error(`submit: ${answer.status} ${answer.text.slice(0, 300)}`);
    await sleep(RETRY_PAUSE_MS);
  }
}

/**
 * The size of the agents' triples as the coordinators report it. One number, because all
 * coordinators have the same state.
 */
async function stateBytes(load: Load, urls: readonly string[]): Promise<number> {
  const scrapes = await Promise.all(urls.map((url) => load.ask("GET", `${url}/metrics`)));
  return Math.max(
    ...scrapes.map(
      ({ text }) => parseMetrics(text).get("triad_agent_state_bytes")?.[0]?.value ?? Number.NaN,
    ),
  );
}
