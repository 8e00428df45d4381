/** Measures the answers a second by the number of throttled workers. */
import { setTimeout as pause } from "node:timers/promises";
import { cpuUs } from "../shared/processes.ts";
import { progressLine } from "../shared/progress-line.ts";
import { ChatCluster, runUsers } from "./chat-cluster.ts";
import type { ScaleOptions } from "./options.ts";
import { throttle } from "./throttle.ts";

const USERS_OF_A_WORKER = 8;
/** A process has reached its share if it has used this much of it. */
const REACHED = 0.9;
/** The users run for this part of a measurement before it begins. */
const LEAD_IN = 0.2;

export const CURVES = ["workers", "workers and coordinators"] as const;

export interface CurvePoint {
  readonly throttled: (typeof CURVES)[number];
  readonly workers: number;
  readonly answersPerSecond: number;
  /** What each process has used of a core. */
  readonly shares: readonly { readonly name: string; readonly share: number }[];
  readonly limit: "workers" | "coordinator" | "none";
}

export async function measureCurves(
  options: ScaleOptions,
  modelUrl: string,
): Promise<readonly CurvePoint[]> {
  const most = Math.max(...options.workers);
  progressLine(`starting and warming ${most} workers`);
  await using cluster = await ChatCluster.start(modelUrl, most, options.package[0]);
  await runUsers(cluster, most * USERS_OF_A_WORKER, (answers) => answers < most * options.warm);

  // Downwards, because a new worker would be cold.
  const points: CurvePoint[] = [];
  for (const workers of options.workers.toSorted((a, b) => b - a)) {
    await cluster.scale(workers);
    for (const throttled of CURVES) {
      progressLine(`${workers} workers, with throttled ${throttled}`);
      points.unshift(await measurePoint(cluster, throttled, options));
    }
  }
  return points;
}

async function measurePoint(
  cluster: ChatCluster,
  throttled: CurvePoint["throttled"],
  { share, "coordinator-share": coordinatorShare, seconds }: ScaleOptions,
): Promise<CurvePoint> {
  const processes = [
    ...(await cluster.listProcesses()),
    { name: "users and model", pid: process.pid },
  ];
  const listPids = (...names: readonly string[]): readonly number[] =>
    processes.flatMap(({ name, pid }) => (names.includes(name) ? pid : []));
  const workers = listPids("worker");
  const coordinators = throttled === "workers" ? [] : listPids("leader", "follower");
  using _workers = throttle(workers, share);
  using _coordinators = throttle(coordinators, coordinatorShare);

  const read = () => ({
    atMs: performance.now(),
    usedUs: new Map(processes.map(({ pid }) => [pid, cpuUs(pid)])),
  });
  const runMs = (1 + LEAD_IN) * seconds * 1_000;
  const endMs = performance.now() + runMs;
  const [spans, before, after] = await Promise.all([
    runUsers(cluster, workers.length * USERS_OF_A_WORKER, () => performance.now() < endMs),
    pause(LEAD_IN * seconds * 1_000).then(read),
    pause(runMs).then(read),
  ]);
  await cluster.listProcesses();

  // Answers end in batches. So each counts with the part of its time that was measured.
  let answers = 0;
  for (const [fromMs, toMs] of spans) {
    const withinMs = Math.min(toMs, after.atMs) - Math.max(fromMs, before.atMs);
    answers += Math.max(0, withinMs) / (toMs - fromMs);
  }
  const passedMs = after.atMs - before.atMs;
  const getShare = (pid: number): number =>
    (Number(after.usedUs.get(pid)) - Number(before.usedUs.get(pid))) / 1_000 / passedMs;

  let limit: CurvePoint["limit"] = "none";
  if (coordinators.some((pid) => getShare(pid) >= REACHED * coordinatorShare)) {
    limit = "coordinator";
  } else if (workers.some((pid) => getShare(pid) >= REACHED * share)) {
    limit = "workers";
  }
  return {
    throttled,
    workers: workers.length,
    answersPerSecond: (1_000 * answers) / passedMs,
    shares: processes.map(({ name, pid }) => ({ name, share: getShare(pid) })),
    limit,
  };
}
