/**
 * Stops every process of a data directory, whatever state it is in. A healthy cluster is stopped
 * through its supervisor; processes that a crash left behind are ended directly. They are found by
 * the state file and by their environment. Before each signal, the process is checked to still be
 * the same one.
 *
 * - D1: The supervisor ends first, so that it can't restart what is killed.
 * - D2: Workers drain while the coordinators and NATS still run.
 */
import { existsSync, realpathSync } from "node:fs";
import { isAlive, type ProcessIdentity } from "@triad/coordinator/process-identity";
import { DRAIN_MS, TriadError } from "@triad/protocol/words";
import { findByEnvironment, signal, variableOf } from "../processes/cluster-processes.ts";
import { type ChildKind, STOP_MS, STOP_ORDER } from "../supervisor/child-spec.ts";
import { readState } from "../supervisor/state-file.ts";
import { CLUSTER_MARK, FOLDER_MARK, ROLE_MARK, type Role } from "./cluster-children.ts";
import type { ClusterFiles } from "./cluster-files.ts";
import { awaitDrain } from "./drain.ts";

/** The sum of the supervisor's own limits for each kind of process, plus time to see it end. */
const SUPERVISOR_MS: number = STOP_ORDER.reduce((sum, kind) => sum + STOP_MS[kind], 0) + 3_000;
const POLL_MS = 25;
/** Each sweep looks for processes that appeared meanwhile and ends them. */
const SWEEPS_MAX = 20;

export interface RunningProcess extends ProcessIdentity {
  readonly role: Role | "";
}

/** Every live process of the data directory's cluster. */
export function runningProcesses(files: ClusterFiles): RunningProcess[] {
  const byPid = new Map<number, RunningProcess>();
  const state = readState(files.stateFile);
  if (state !== undefined) {
    if (isAlive(state.supervisor))
      byPid.set(state.supervisor.pid, { ...state.supervisor, role: "supervisor" });
    for (const { process, kind } of state.children)
      if (process !== undefined && isAlive(process))
        byPid.set(process.pid, { ...process, role: kind });
  }
  const cluster = readClusterId(files);
  if (cluster !== undefined) {
    for (const one of findByEnvironment(CLUSTER_MARK, cluster, ROLE_MARK)) {
      if (!byPid.has(one.pid))
        byPid.set(one.pid, {
          pid: one.pid,
          start: one.start,
          role: isRole(one.role) ? one.role : "",
        });
    }
  }
  return [...byPid.values()].filter(({ pid }) => !belongsToOtherFolder(pid, files.dataDir));
}

/** Whether the process belongs to another folder. If that folder is gone, it was moved here. */
function belongsToOtherFolder(pid: number, dataDir: string): boolean {
  const folder = variableOf(pid, FOLDER_MARK);
  if (folder === undefined || folder === dataDir || !existsSync(folder) || !existsSync(dataDir))
    return false;
  return realpathSync(folder) !== realpathSync(dataDir);
}

/**
 * An unreadable cluster file identifies no processes. Those that the state file names are still
 * ended.
 */
function readClusterId(files: ClusterFiles): string | undefined {
  try {
    return files.readIdentity()?.cluster;
  } catch (error) {
    if (error instanceof TriadError) return undefined;
    throw error;
  }
}

function isRole(text: string): text is Role {
  return text === "supervisor" || STOP_ORDER.some((kind) => kind === text);
}

/**
 * Returns how many processes were ended. `say` gets progress messages, and `onCut` the number of
 * steps that were aborted because the drain timed out.
 */
export async function stopCluster(
  files: ClusterFiles,
  say: (line: string) => void,
  onCut?: (steps: number) => void,
): Promise<number> {
  const endedPids = new Set<number>();
  const remember = (processes: readonly RunningProcess[]): void => {
    for (const { pid } of processes) endedPids.add(pid);
  };
  const running = runningProcesses(files);
  remember(running);
  const isSupervised = running.some(({ role }) => role === "supervisor");
  const workers = running.filter(({ role }) => role === "worker" && isSupervised);
  // The supervisor tells the workers to drain. Their own time for that may be longer.
  let [abortedSteps] = await Promise.all([
    awaitDrain(workers, { files, drainMs: DRAIN_MS, say }),
    stopSupervisor(running, say),
  ]);
  for (let sweep = 0; sweep < SWEEPS_MAX; sweep++) {
    const orphans = runningProcesses(files);
    if (orphans.length === 0) break;
    remember(orphans);
    abortedSteps += await stopOrphans(files, orphans, say);
  }
  const survivors = runningProcesses(files);
  if (survivors.length > 0)
    throw new Error(
      `processes ${survivors.map(({ pid }) => pid).join(", ")} of the cluster did not exit`,
    );
  files.removeRunFiles();
  onCut?.(abortedSteps);
  return endedPids.size;
}

/** Ends the supervisor before any other process (D1). */
async function stopSupervisor(
  running: readonly RunningProcess[],
  say: (line: string) => void,
): Promise<void> {
  const supervisors = running.filter(({ role }) => role === "supervisor");
  if (supervisors.length === 0) return;
  say("draining workers, then stopping coordinators and nats-server");
  for (const one of running) signal(one, "SIGCONT"); // a suspended process can't end by itself
  await terminate(supervisors, SUPERVISOR_MS);
}

/** D2. Processes without a role (started by an agent, for example) end last. */
async function stopOrphans(
  files: ClusterFiles,
  orphans: readonly RunningProcess[],
  say: (line: string) => void,
): Promise<number> {
  let abortedSteps = 0;
  await terminate(
    orphans.filter(({ role }) => role === "supervisor"),
    0,
  );
  for (const kind of [...STOP_ORDER, ""] as const) {
    const group = orphans.filter(({ role }) => role === kind);
    if (group.length === 0) continue;
    say(
      `stopping ${group.length} ${kind === "" ? "other" : kind} process${group.length === 1 ? "" : "es"} without a supervisor`,
    );
    for (const one of group) signal(one, "SIGCONT");
    const draining = kind === "worker" ? awaitDrain(group, { files, drainMs: DRAIN_MS, say }) : 0;
    await terminate(group, getStopTimeoutMs(kind));
    abortedSteps += await draining;
  }
  return abortedSteps;
}

function getStopTimeoutMs(kind: ChildKind | ""): number {
  return kind === "" ? 1_000 : STOP_MS[kind];
}

/** Sends SIGTERM, then SIGKILL to those still running after `ms`. With 0 it kills at once. */
async function terminate(processes: readonly ProcessIdentity[], ms: number): Promise<void> {
  if (ms > 0) {
    for (const one of processes) signal(one, "SIGTERM");
    if (await waitForExit(processes, ms)) return;
  }
  for (const one of processes) signal(one, "SIGKILL");
  await waitForExit(processes, 2_000);
}

async function waitForExit(processes: readonly ProcessIdentity[], ms: number): Promise<boolean> {
  const until = performance.now() + ms;
  while (processes.some(isAlive)) {
    if (performance.now() > until) return false;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  return true;
}
