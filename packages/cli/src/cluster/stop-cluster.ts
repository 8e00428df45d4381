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
import { DRAIN_MS, TriadError } from "@triad/protocol/words";
import {
  findByEnvironment,
  isAlive,
  type ProcessIdentity,
  signal,
  variableOf,
} from "../processes/process-identity.ts";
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
  const found = new Map<number, RunningProcess>();
  const state = readState(files.stateFile);
  if (state !== undefined) {
    if (isAlive(state.supervisor))
      found.set(state.supervisor.pid, { ...state.supervisor, role: "supervisor" });
    for (const { process, kind } of state.children)
      if (process !== undefined && isAlive(process))
        found.set(process.pid, { ...process, role: kind });
  }
  const cluster = clusterOf(files);
  if (cluster !== undefined) {
    for (const one of findByEnvironment(CLUSTER_MARK, cluster, ROLE_MARK)) {
      if (!found.has(one.pid))
        found.set(one.pid, {
          pid: one.pid,
          start: one.start,
          role: isRole(one.role) ? one.role : "",
        });
    }
  }
  return [...found.values()].filter(({ pid }) => !belongsToOtherFolder(pid, files.dataDir));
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
function clusterOf(files: ClusterFiles): string | undefined {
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
 * Returns how many processes were ended. `say` is told what is being waited for, and `onCut` how
 * many steps were cut.
 */
export async function stopCluster(
  files: ClusterFiles,
  say: (line: string) => void,
  onCut?: (steps: number) => void,
): Promise<number> {
  const ended = new Set<number>();
  const remember = (processes: readonly RunningProcess[]): void => {
    for (const { pid } of processes) ended.add(pid);
  };
  const running = runningProcesses(files);
  remember(running);
  const isSupervised = running.some(({ role }) => role === "supervisor");
  const workers = running.filter(({ role }) => role === "worker" && isSupervised);
  // The supervisor tells the workers to drain. Their own time for that may be longer.
  let [cut] = await Promise.all([
    awaitDrain(workers, { files, drainMs: DRAIN_MS, say }),
    stopSupervisor(running, say),
  ]);
  for (let sweep = 0; sweep < SWEEPS_MAX; sweep++) {
    const left = runningProcesses(files);
    if (left.length === 0) break;
    remember(left);
    cut += await stopOrphans(files, left, say);
  }
  const left = runningProcesses(files);
  if (left.length > 0)
    throw new Error(`processes ${left.map(({ pid }) => pid).join(", ")} of the cluster do not end`);
  files.removeRunFiles();
  onCut?.(cut);
  return ended.size;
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
  await end(supervisors, SUPERVISOR_MS);
}

/** D2. Processes without a role (started by an agent, for example) end last. */
async function stopOrphans(
  files: ClusterFiles,
  left: readonly RunningProcess[],
  say: (line: string) => void,
): Promise<number> {
  let cut = 0;
  await end(
    left.filter(({ role }) => role === "supervisor"),
    0,
  );
  for (const kind of [...STOP_ORDER, ""] as const) {
    const some = left.filter(({ role }) => role === kind);
    if (some.length === 0) continue;
    say(
      `stopping ${some.length} ${kind === "" ? "other" : kind} process${some.length === 1 ? "" : "es"} without a supervisor`,
    );
    for (const one of some) signal(one, "SIGCONT");
    const draining = kind === "worker" ? awaitDrain(some, { files, drainMs: DRAIN_MS, say }) : 0;
    await end(some, orphanMs(kind));
    cut += await draining;
  }
  return cut;
}

function orphanMs(kind: ChildKind | ""): number {
  return kind === "" ? 1_000 : STOP_MS[kind];
}

/** Sends SIGTERM, then SIGKILL to those still running after `ms`. With 0 it kills at once. */
async function end(processes: readonly ProcessIdentity[], ms: number): Promise<void> {
  if (ms > 0) {
    for (const one of processes) signal(one, "SIGTERM");
    if (await ended(processes, ms)) return;
  }
  for (const one of processes) signal(one, "SIGKILL");
  await ended(processes, 2_000);
}

async function ended(processes: readonly ProcessIdentity[], ms: number): Promise<boolean> {
  const until = performance.now() + ms;
  while (processes.some(isAlive)) {
    if (performance.now() > until) return false;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  return true;
}
