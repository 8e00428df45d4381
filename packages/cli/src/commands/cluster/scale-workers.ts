/**
 * `triad scale workers N`: tells the supervisor, then waits until exactly N workers are up and the
 * removed ones have drained.
 */

import { existsSync } from "node:fs";
import { isAlive } from "@triad/coordinator/process-identity";
import {
  DEFAULT_POOL,
  DRAIN_MS,
  getPool,
  isToken,
  plural,
  TriadError,
} from "@triad/protocol/words";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import { type Draining, drainWorkers, warnOfAbortedSteps } from "../../cluster/drain.ts";
import { type ClusterPlan, getPoolSizes, readPlan, writePlan } from "../../cluster/plan.ts";
import { clusterView } from "../../cluster/readiness.ts";
import { signal } from "../../processes/cluster-processes.ts";
import { apiToken, readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import { readStartLimitMs } from "../../settings/load-timeout.ts";
import { dataDir, drain, WORKERS_MAX } from "../../settings/settings.ts";
import { parseIntegerInRange } from "../../settings/values.ts";
import { type ChildState, readState } from "../../supervisor/state-file.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";

const POLL_MS = 100;

export async function runScaleWorkers(
  countText: string,
  flags: {
    readonly dataDir?: string;
    readonly pool?: string;
    readonly drain?: string;
    readonly json?: boolean;
  },
): Promise<number> {
  const count = parseIntegerInRange(countText, 0, WORKERS_MAX);
  if (!count.ok) throw new TriadError("TRIAD_USAGE", `scale workers: N ${count.problem}`);
  const { json: asJson, pool = DEFAULT_POOL, ...settingFlags } = flags;
  if (!isToken(pool))
    throw new TriadError(
      "TRIAD_USAGE",
      `--pool must be one name of letters, digits, - and _, not "${pool}"`,
    );
  const settings = resolveSettings(
    { dataDir, drain },
    { flags: settingFlags, env: process.env, file: await readConfigFile(process.cwd()) },
  );
  const files = new ClusterFiles(settings.dataDir);
  const state = readState(files.stateFile);
  if (state === undefined || !isAlive(state.supervisor)) {
    throw new TriadError(
      "TRIAD_CLUSTER_UNREACHABLE",
      `no cluster started by \`triad up\` is running in ${files.dataDir}`,
    );
  }
  // Only a supervisor that knows pools names one for each worker.
  if (
    pool !== DEFAULT_POOL &&
    state.children.some((child) => child.kind === "worker" && child.pool === undefined)
  )
    throw new TriadError(
      "TRIAD_NOT_AVAILABLE",
      "an earlier version has started this cluster; run `triad down` and `triad up` once, or use `triad worker --pool`",
    );
  const before = readPlan(files);
  const plan =
    pool === DEFAULT_POOL
      ? { ...before, workers: count.value }
      : { ...before, pools: { ...before.pools, [pool]: count.value } };
  writePlan(files, plan);
  signal(state.supervisor, "SIGHUP");
  const drainMs = settings.drain ?? plan.drainMs ?? DRAIN_MS;
  const { workers, cut } = await withProgress(
    `scaling to ${plural(count.value, "worker")}`,
    (say) => waitForPoolSize(plan, pool, { files, drainMs, say }),
  );
  warnOfAbortedSteps(cut, drainMs);
  if (asJson === true)
    json({ workers: workers.map(({ name, process }) => ({ id: name, pid: process?.pid })), cut });
  else
    data(
      `${workers.length === 1 ? "1 worker is" : `${workers.length} workers are`} up${workers.map(({ name }) => ` ${name}`).join("")}`,
    );
  return EXIT.done;
}

/**
 * Drains the surplus workers while it waits. `cut` counts the steps that a drain's timeout aborted.
 */
async function waitForPoolSize(
  plan: ClusterPlan,
  pool: string,
  drainOptions: Draining,
): Promise<{ readonly workers: readonly ChildState[]; readonly cut: number }> {
  const { files, say } = drainOptions;
  const count = getPoolSizes(plan).get(pool) ?? 0;
  const token = apiToken();
  const waitMs = readStartLimitMs();
  let until = performance.now() + waitMs;
  let cut = 0;
  for (;;) {
    const state = readState(files.stateFile);
    if (state === undefined || !existsSync(files.planFile))
      throw new TriadError(
        "TRIAD_CLUSTER_UNREACHABLE",
        `the cluster in ${files.dataDir} was stopped in the meantime`,
      );
    // Excludes the workers of a canary, and of a version that is being removed.
    const workers = state.children.filter(
      (child) =>
        child.kind === "worker" && child.group === plan.teamVersion && getPool(child) === pool,
    );
    const pids = workers.flatMap(({ process }) => (process === undefined ? [] : [process.pid]));
    const surplus = workers.flatMap((one) =>
      one.surplus === true && one.process !== undefined && isAlive(one.process)
        ? [one.process]
        : [],
    );
    // The supervisor marks surplus workers one after the other, so wait until it has marked all.
    if (surplus.length > 0 && workers.filter((one) => one.surplus !== true).length <= count) {
      cut += await drainWorkers(surplus, drainOptions);
      until = performance.now() + waitMs;
    }
    const up = await fetchLiveWorkerPids(plan, token);
    const draining = workers.filter((one) => one.stopping || one.surplus === true).length;
    if (
      workers.length === count &&
      draining === 0 &&
      pids.length === count &&
      pids.every((pid) => up.has(pid))
    )
      return { workers, cut };
    // The supervisor follows the latest request. If another command has replaced ours, our number
    // will never be reached.
    const wanted = getPoolSizes(readPlan(files)).get(pool) ?? 0;
    if (wanted !== count)
      throw new TriadError(
        "TRIAD_UP_FAILED",
        `another \`triad scale workers\` changed the number to ${wanted} in the meantime`,
      );
    if (performance.now() > until)
      throw new TriadError(
        "TRIAD_UP_FAILED",
        `not all workers had started or stopped after ${waitMs / 1_000} s (log: ${files.logFile("supervisor")})`,
      );
    say(`${pids.filter((pid) => up.has(pid)).length} up, ${draining} draining`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

async function fetchLiveWorkerPids(
  plan: ClusterPlan,
  token: string | undefined,
): Promise<ReadonlySet<number>> {
  for (const { http } of plan.identity.coordinators) {
    const view = await clusterView(http, token);
    if (view !== undefined)
      return new Set(view.workers.filter(({ state }) => state === "up").map(({ pid }) => pid));
  }
  return new Set();
}
