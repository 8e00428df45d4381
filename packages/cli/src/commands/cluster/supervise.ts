/**
 * The supervisor process, which `up` starts in the background. It connects the cluster's processes,
 * the signals and the plan to the generic Supervisor. SIGTERM stops the cluster in order. SIGHUP
 * reads the plan again, starts or drains workers, and restarts children that were given up.
 */

import { existsSync, rmSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { isAlive } from "@triad/coordinator/process-identity";
import { messageOf, TriadError } from "@triad/protocol/words";
import { markWhenReady } from "../../cluster/bootstrap-mark.ts";
import {
  coordinatorChild,
  coordinatorChildren,
  freeWorkerId,
  natsChild,
  workerChild,
  workersOf,
} from "../../cluster/cluster-children.ts";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import { provideContextKey } from "../../cluster/context-key.ts";
import { followMembers } from "../../cluster/follow-members.ts";
import { readJoiners } from "../../cluster/joiners.ts";
import { type ClusterPlan, readPlan } from "../../cluster/plan.ts";
import { coordinatorReady } from "../../cluster/readiness.ts";
import { portServed } from "../../nats/ports.ts";
import { apiToken } from "../../settings/configuration.ts";
import { LOG_LOOK_MS, rotateLog } from "../../supervisor/log-file.ts";
import type { ChildState } from "../../supervisor/state-file.ts";
import { readState } from "../../supervisor/state-file.ts";
import { Supervisor } from "../../supervisor/supervisor.ts";
import { EXIT, errorLine } from "../../terminal/exit-code.ts";
import { data } from "../../terminal/output.ts";
import { ignoreStdoutErrors } from "../../terminal/readers.ts";

const NATS_POLL_MS = 50;
/** How often the processes are brought in line with the cluster's members. */
const FOLLOW_MS = 1_000;
/**
 * Delay before a drained worker is replaced. Without it, a worker that ends right after its start
 * would keep a core busy.
 */
const REPLACE_MS = 1_000;

export async function runSupervise(flags: {
  readonly dataDir: string;
  readonly adopt?: boolean;
}): Promise<number> {
  const files = new ClusterFiles(flags.dataDir);
  const plan = readPlan(files);
  const previousState = readState(files.stateFile);
  if (previousState !== undefined && isAlive(previousState.supervisor))
    throw new TriadError(
      "TRIAD_CLUSTER_RUNNING",
      `process ${previousState.supervisor.pid} already supervises ${files.dataDir}`,
    );
  provideContextKey(files.dataDir);
  ignoreStdoutErrors(); // stdout is a file: a full disk must not end the supervisor
  const log = (line: string): void => data(`${new Date().toISOString()} ${line}`);
  // The handlers must be set before the state file names this process, because its readers may
  // signal at once.
  const stopping = Promise.withResolvers<void>();
  for (const name of ["SIGTERM", "SIGINT"] as const) process.on(name, () => stopping.resolve());
  let reload = (): void => undefined;
  process.on("SIGHUP", () => reload());
  /**
   * Ids of drained workers. They are never reused, or work would return to a worker that was
   * drained on purpose.
   */
  const retired = new Set<string>();
  const supervisor = new Supervisor({
    stateFile: files.stateFile,
    log,
    finished: ({ name }, wasSurplus) => {
      if (wasSurplus) return;
      log(`${name} was drained; another worker replaces it if needed`);
      retired.add(name);
      setTimeout(() => reload(), REPLACE_MS);
    },
  });
  reload = () => {
    supervisor.revive();
    reloadPlan(supervisor, files, log, retired);
  };
  const maintenanceTimer = setInterval(() => {
    if (ownsDataDir(files, plan)) return rotateLogs(supervisor, files, log);
    // The data directory is gone or belongs to another cluster. There is nothing to save, and no
    // file there may be touched.
    supervisor.kill();
    process.exit(EXIT.failed);
  }, LOG_LOOK_MS);

  const membersTimer = repeatWithoutOverlap(
    FOLLOW_MS,
    () => followMembers({ supervisor, files, token: apiToken(), log }),
    log,
  );
  const shutdown = new AbortController();
  const adopted = flags.adopt === true ? previousState?.children : undefined;
  if (adopted !== undefined) adoptAll(supervisor, plan, files, adopted);
  const starting =
    adopted === undefined ? startAll(supervisor, plan, files, log, shutdown.signal) : undefined;
  const running = starting?.catch((error: unknown) => log(errorLine(error)));
  await stopping.promise;
  log("stopping");
  shutdown.abort();
  await supervisor.stop();
  await running;
  clearInterval(maintenanceTimer);
  clearInterval(membersTimer);
  log("stopped");
  // Nothing runs any more, so the plan and the state must go.
  rmSync(files.planFile, { force: true });
  rmSync(files.stateFile, { force: true });
  return EXIT.done;
}

/**
 * Whether the data directory still exists and belongs to this cluster. Without it, the coordinators
 * would keep accepting work into deleted files, and `down` could not find them.
 */
function ownsDataDir(files: ClusterFiles, { identity }: ClusterPlan): boolean {
  try {
    return files.readIdentity()?.cluster === identity.cluster;
  } catch {
    return existsSync(files.clusterFile); // an unreadable file still counts as there
  }
}

/** A full disk, or a log that someone else removed, must not end the supervisor. */
function rotateLogs(
  supervisor: Supervisor,
  files: ClusterFiles,
  log: (line: string) => void,
): void {
  try {
    supervisor.rotateLogs();
    rotateLog(files.logFile("supervisor"));
  } catch (error) {
    log(`a log could not be rotated: ${messageOf(error)}`);
  }
}

/**
 * Starts nats-server first, so that the first connections succeed. The others then start together,
 * and their order does not matter.
 */
async function startAll(
  supervisor: Supervisor,
  plan: ClusterPlan,
  files: ClusterFiles,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const nats = natsChild(plan, files);
  if (nats !== undefined && plan.natsServer !== undefined) {
    supervisor.add(nats);
    while (!signal.aborted && !(await portServed("127.0.0.1", plan.natsServer.port, NATS_POLL_MS)))
      await pause(NATS_POLL_MS);
  }
  if (signal.aborted) return;
  for (const coordinator of coordinatorChildren(plan, files)) supervisor.add(coordinator);
  setWorkers(supervisor, plan, files, log, new Set());
  const token = apiToken();
  const ready = async (): Promise<boolean> => {
    for (const { http } of plan.identity.coordinators)
      if (!(await coordinatorReady(http, token))) return false;
    return true;
  };
  await markWhenReady(files, { ready, log, signal });
}

/** Takes over the processes of an earlier supervisor. Their next starts run this installation. */
function adoptAll(
  supervisor: Supervisor,
  plan: ClusterPlan,
  files: ClusterFiles,
  children: readonly ChildState[],
): void {
  const others = [natsChild(plan, files), ...coordinatorChildren(plan, files)];
  const team = { team: plan.team, version: plan.teamVersion, workers: 1 };
  for (const { name, kind, pool, process: running } of children) {
    const spec =
      kind === "worker"
        ? workerChild(plan, files, name, { ...team, ...(pool && { pool }) })
        : others.find((one) => one?.name === name);
    if (spec !== undefined) supervisor.add(spec, running);
  }
}

function reloadPlan(
  supervisor: Supervisor,
  files: ClusterFiles,
  log: (line: string) => void,
  retired: ReadonlySet<string>,
): void {
  if (supervisor.state.stopping) return;
  try {
    const plan = readPlan(files);
    for (const joiner of readJoiners(files))
      if (!supervisor.names.has(joiner.id)) supervisor.add(coordinatorChild(plan, files, joiner));
    setWorkers(supervisor, plan, files, log, retired);
  } catch (error) {
    log(errorLine(error)); // the running processes stay as they are
  }
}

/**
 * Starts workers or marks them as surplus, until each version has as many in each pool as the plan
 * says. New workers get free ids, and the newest workers become surplus first. Workers of versions
 * that the plan does not name are surplus too. The command that has changed the plan drains the
 * surplus workers.
 */
function setWorkers(
  supervisor: Supervisor,
  plan: ClusterPlan,
  files: ClusterFiles,
  log: (line: string) => void,
  retired: ReadonlySet<string>,
): void {
  const all = supervisor.active("worker");
  const workerGroups = workersOf(plan);
  for (const target of workerGroups) {
    const active = all.filter(
      ({ group, pool }) => group === target.version && pool === target.pool,
    );
    for (let n = active.length; n < target.workers; n++)
      supervisor.add(
        workerChild(plan, files, freeWorkerId(new Set([...supervisor.names, ...retired])), target),
      );
    for (const worker of active.slice(target.workers)) {
      log(`${worker.name} is no longer needed; it stops when it is drained`);
      supervisor.letGo(worker.name, true);
    }
  }
  for (const { name, group } of all) {
    if (workerGroups.some(({ version }) => version === group)) continue;
    log(
      `${name} runs a version of the team that is no longer deployed; it stops when its steps have ended`,
    );
    supervisor.letGo(name);
  }
}

/** Runs `action` periodically, unless its previous run has not ended. */
function repeatWithoutOverlap(
  ms: number,
  action: () => Promise<void>,
  log: (line: string) => void,
): NodeJS.Timeout {
  let busy = false;
  let problem = "";
  return setInterval(() => {
    if (busy) return;
    busy = true;
    action()
      .catch((error: unknown) => {
        if (messageOf(error) !== problem)
          log(`the member list can't be read now: ${messageOf(error)}`);
        problem = messageOf(error);
      })
      .finally(() => {
        busy = false;
      });
  }, ms);
}
