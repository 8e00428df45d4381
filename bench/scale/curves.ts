/** Measures the answers a second by the number of throttled workers. */
import { progressLine } from "../shared/progress-line.ts";
import { ChatCluster, runUsers } from "./chat-cluster.ts";
import { type LoadResult, listPids, listShares, measureLoad, REACHED } from "./load.ts";
import type { ScaleOptions } from "./options.ts";
import { throttle } from "./throttle.ts";

const USERS_OF_A_WORKER = 8;
/** The users run for this part of a measurement before it begins. */
const LEAD_IN = 0.2;

export const CURVES = ["workers", "workers and coordinators"] as const;

export interface CurvePoint extends LoadResult {
  readonly throttled: (typeof CURVES)[number];
  readonly workers: number;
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
  const processes = await cluster.listProcesses();
  const workers = listPids(processes, "worker");
  const coordinators = throttled === "workers" ? [] : ["leader", "follower"];
  using _workers = throttle(workers, share);
  using _coordinators = throttle(listPids(processes, ...coordinators), coordinatorShare);

  const result = await measureLoad({
    processes,
    leadInSeconds: LEAD_IN * seconds,
    seconds,
    runUsers: (goesOn) => runUsers(cluster, workers.length * USERS_OF_A_WORKER, goesOn),
  });
  await cluster.listProcesses();

  let limit: CurvePoint["limit"] = "none";
  if (listShares(result, ...coordinators).some((used) => used >= REACHED * coordinatorShare)) {
    limit = "coordinator";
  } else if (listShares(result, "worker").some((used) => used >= REACHED * share)) {
    limit = "workers";
  }
  return { throttled, workers: workers.length, ...result, limit };
}
