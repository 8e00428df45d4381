/**
 * Deploys another version of the team to a running cluster, or rolls it back. Workers of both
 * versions run for a while. The old ones drain and end once the new ones have shown that they work.
 *
 * - D1: The working version loses nothing until the next one has started and has either completed a
 *   step or had none to do.
 * - D2: Each stage is written to the plan (plan.ts). If this process dies between two stages,
 *   running the same command again continues the deployment.
 */

import { setTimeout as pause } from "node:timers/promises";
import type { ClusterView, TriadClient, VersionView } from "@triad/client";
import { isAlive } from "@triad/coordinator/process-identity";
import { plural, TriadError } from "@triad/protocol/words";
import { signal } from "../processes/cluster-processes.ts";
import { readStartLimitMs } from "../settings/load-timeout.ts";
import { readLastError } from "../supervisor/log-file.ts";
import { type ChildState, readState, type SupervisorState } from "../supervisor/state-file.ts";
import type { Say } from "../terminal/progress.ts";
import type { ClusterFiles } from "./cluster-files.ts";
import { type ClusterPlan, countWorkers, type NextVersion, readPlan, writePlan } from "./plan.ts";

const POLL_MS = 100;
/** A process that died this often in a row will not recover by waiting. */
const CRASH_LOOP_DEATHS = 3;
/** A new version that gets no step for this long is accepted without proof. */
const IDLE_MS = 2_000;
/** Steps that run longer are not waited for. Later failures show up in the metrics. */
const PROOF_MS_MAX = 30_000;

export interface DeployContext {
  readonly files: ClusterFiles;
  readonly client: TriadClient;
  readonly say: Say;
}

/** The state of the supervisor of this data directory, if one runs. */
export function findSupervisor(files: ClusterFiles): SupervisorState | undefined {
  const state = readState(files.stateFile);
  return state !== undefined && isAlive(state.supervisor) ? state : undefined;
}

/** Like `findSupervisor`, but throws if none runs. */
export function requireRunningSupervisor(files: ClusterFiles): SupervisorState {
  const state = findSupervisor(files);
  if (state !== undefined) return state;
  throw new TriadError(
    "TRIAD_CLUSTER_UNREACHABLE",
    `no cluster started by \`triad up\` is running in ${files.dataDir}`,
  );
}

/** Writes the plan, and makes the supervisor read it. */
function applyPlan(files: ClusterFiles, plan: ClusterPlan): void {
  writePlan(files, plan);
  signal(requireRunningSupervisor(files).supervisor, "SIGHUP");
}

/**
 * Runs `next` as a canary beside the current version, or replaces that version if its share is 1.
 * Returns the version's name in the cluster.
 */
export async function deploy(context: DeployContext, next: NextVersion): Promise<string> {
  const { files, client } = context;
  const previousPlan = readPlan(files);
  if (previousPlan.next !== undefined && previousPlan.next.version !== next.version)
    await removeCanary(context, previousPlan);
  const plan = readPlan(files);
  applyPlan(files, { ...plan, next });
  try {
    const version = await waitForWorkers(context, next);
    await client.shareVersion(version, next.share);
    await waitForFirstStep(context, version);
    if (next.share === 1) await promote(context, next, version);
    return version;
  } catch (error) {
    // The same version may already run with a smaller share: then the plan goes back to that.
    applyPlan(files, previousPlan.next?.version === next.version ? previousPlan : plan);
    if (previousPlan.next?.version !== next.version) await drainVersion(context, next.version);
    throw error;
  }
}

/** Removes the canary (`plan.next`). The version before it gets all tasks again. */
export async function removeCanary(context: DeployContext, plan: ClusterPlan): Promise<void> {
  const { next, ...rest } = plan;
  if (next === undefined) return;
  const { client, files } = context;
  const stableWorkers = requireRunningSupervisor(files).children.filter(
    ({ kind, group }) => kind === "worker" && group === plan.teamVersion,
  );
  const version = findRunningVersion(await client.cluster(), stableWorkers);
  if (version !== undefined) await client.shareVersion(version, 1);
  applyPlan(files, rest);
  await drainVersion(context, next.version);
}

export function findRunningVersion(
  { workers }: ClusterView,
  children: readonly ChildState[],
): string | undefined {
  const pids = new Set(children.map(({ process }) => process?.pid));
  return workers.find(({ pid, state }) => state === "up" && pids.has(pid))?.version;
}

/** D1. Resolves when all workers of the version are up. */
async function waitForWorkers(
  { files, client, say }: DeployContext,
  next: NextVersion,
): Promise<string> {
  const waitMs = readStartLimitMs();
  const until = performance.now() + waitMs;
  const workerCount = countWorkers(readPlan(files), next);
  for (;;) {
    const children = requireRunningSupervisor(files).children.filter(
      ({ kind, group }) => kind === "worker" && group === next.version,
    );
    const broken = children.find(
      ({ deaths, lastDeath }) => deaths >= CRASH_LOOP_DEATHS || lastDeath === "final",
    );
    if (broken !== undefined)
      throw createDeployError(
        `${broken.name} can't start (${broken.lastExit ?? "it ended"})`,
        broken.logFile,
      );
    const view = await client.cluster();
    const up = new Set(
      view.workers.flatMap(({ pid, state, version }) =>
        state === "up" && version !== undefined ? [pid] : [],
      ),
    );
    const missing =
      workerCount -
      children.filter(({ process }) => process !== undefined && up.has(process.pid)).length;
    const version = missing > 0 ? undefined : findRunningVersion(view, children);
    if (version !== undefined) return version;
    if (performance.now() > until)
      throw createDeployError(
        `not up within ${waitMs / 1_000} s`,
        children[0]?.logFile ?? files.logFile("supervisor"),
      );
    say(`waiting for ${missing} of ${plural(workerCount, "worker")} to start`);
    await pause(POLL_MS);
  }
}

/**
 * D1. Resolves when the version has completed a step, had none to do for IDLE_MS, or still runs its
 * first steps after PROOF_MS_MAX.
 */
async function waitForFirstStep({ client, say }: DeployContext, version: string): Promise<void> {
  const sinceMs = performance.now();
  let idleSinceMs = sinceMs;
  for (;;) {
    const versions = await client.versions();
    const canary = versions.find((one) => one.version === version);
    if (canary === undefined || canary.takenBack !== undefined)
      throw new TriadError("TRIAD_VERSION_FAILED", describeRollback(version, canary));
    const nowMs = performance.now();
    if (canary.running > 0 || canary.failures > 0) idleSinceMs = nowMs;
    if (canary.unproven !== true || nowMs - idleSinceMs > IDLE_MS || nowMs - sinceMs > PROOF_MS_MAX)
      return;
    say(
      canary.running > 0
        ? "the new version is running its first steps"
        : "waiting for the first step of the new version",
    );
    await pause(POLL_MS);
  }
}

const describeRollback = (version: string, canary: VersionView | undefined): string =>
  `version ${version} was rolled back: ${canary?.takenBack ?? "its workers have ended"}`;

/**
 * Drains the workers of all other versions that this machine's supervisor started. They end when
 * their steps have ended.
 */
async function promote(
  context: DeployContext,
  { team, version: teamVersion }: NextVersion,
  version: string,
): Promise<void> {
  const { files, client } = context;
  const { next: _next, ...plan } = readPlan(files);
  const old = requireRunningSupervisor(files).children.filter(
    ({ kind, group }) => kind === "worker" && group !== teamVersion,
  );
  applyPlan(files, { ...plan, team, teamVersion });
  await drain(client, old, (one) => one !== version);
}

/** Drains the workers of a version that is not wanted any more. */
async function drainVersion({ files, client }: DeployContext, group: string): Promise<void> {
  const children = requireRunningSupervisor(files).children.filter(
    (child) => child.kind === "worker" && child.group === group,
  );
  await drain(client, children, () => true);
}

async function drain(
  client: TriadClient,
  children: readonly ChildState[],
  shouldDrain: (version: string | undefined) => boolean,
): Promise<void> {
  const pids = new Set(children.map(({ process }) => process?.pid));
  const { workers } = await client.cluster();
  for (const { id, pid, state, version } of workers)
    if (state === "up" && pids.has(pid) && shouldDrain(version)) await client.drainWorker(id);
}

function createDeployError(why: string, logFile: string): TriadError {
  const lastError = readLastError(logFile);
  return new TriadError(
    "TRIAD_VERSION_FAILED",
    `${why}${lastError === undefined ? "" : `: ${lastError}`}; the previous version keeps running (log: ${logFile})`,
  );
}
