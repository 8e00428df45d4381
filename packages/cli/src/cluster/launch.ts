/**
 * Starts a cluster from a checked plan. It writes the plan, starts a detached supervisor, and waits
 * until every coordinator has a leader and every worker is up. If this throws, the caller stops
 * whatever was started.
 *
 * - L1: A new cluster is up when all of its coordinators are. One that was up before needs only a
 *   majority, so a coordinator that lost its store does not keep the others down.
 * - L2: A new cluster is up only when the supervisor has marked it as bootstrapped. If the mark
 *   were written later, it could recreate a data directory that the user has just deleted.
 * - L3: A start fails only if it makes no progress. It is progress when a coordinator begins to
 *   answer, learns of a leader or becomes ready, and when a worker registers.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync } from "node:fs";
import type { ClusterView, VersionView } from "@triad/client";
import { plural, TriadError } from "@triad/protocol/words";
import { ENTRY_FILE } from "../compile-cache.ts";
import { readStartLimitMs } from "../settings/load-timeout.ts";
import { openLog, readLastError } from "../supervisor/log-file.ts";
import { type ChildState, readState, type SupervisorState } from "../supervisor/state-file.ts";
import type { Say } from "../terminal/progress.ts";
import { FOLDER_MARK, markedEnvironment } from "./cluster-children.ts";
import type { ClusterFiles } from "./cluster-files.ts";
import { DiskWatch } from "./disk-watch.ts";
import { type ClusterPlan, countWorkers, writePlan } from "./plan.ts";
import { ProgressWatch } from "./progress-watch.ts";
import {
  askToRaise,
  type CoordinatorStage,
  clusterView,
  isSendingSnapshot,
  readStage,
  versionViews,
} from "./readiness.ts";

/** Each poll takes CPU time from the processes that are starting. */
const POLL_MS = 200;
/**
 * A process that died this often in a row (about three seconds) will not recover by waiting. A
 * death that the process itself reports as final counts at once.
 */
const CRASH_LOOP_DEATHS = 5;

export interface LaunchOptions {
  readonly token: string | undefined;
  readonly signal: AbortSignal;
  readonly say: Say;
  /** If set, the workers start only after the coordinators, with the plan that this returns. */
  readonly choosePlan?: (versions: readonly VersionView[]) => ClusterPlan;
}

export interface Launched {
  readonly state: SupervisorState;
  /** L1: the coordinators that did not come up, each with the reason. */
  readonly absent: readonly string[];
}

export async function launch(
  wantedPlan: ClusterPlan,
  files: ClusterFiles,
  options: LaunchOptions,
): Promise<Launched> {
  let { choosePlan } = options;
  let plan = choosePlan === undefined ? wantedPlan : { ...wantedPlan, workers: 0, pools: {} };
  const absentMax = files.bootstrapped
    ? Math.floor((plan.identity.coordinators.length - 1) / 2)
    : 0; // L1
  files.writeIdentity(plan.identity);
  const { port, passwords } = plan.natsServer ?? {};
  if (port !== undefined && passwords !== undefined)
    files.writeNats(plan.identity.cluster, port, passwords);
  writePlan(files, plan);
  const supervisor = startSupervisor(plan, files);
  let exited: string | undefined;
  supervisor.once("exit", (code, name) => {
    exited = name ?? `exit ${code}`;
  });
  supervisor.once("error", (error) => {
    exited = error.message;
  });
  const waitMs = readStartLimitMs();
  const progress = new ProgressWatch(waitMs);
  const disk = new DiskWatch(files.dataDir);
  for (;;) {
    options.signal.throwIfAborted();
    if (exited !== undefined)
      throw createLaunchError(`the supervisor ended (${exited})`, files.logFile("supervisor"));
    if (disk.isFull())
      throw new TriadError(
        "TRIAD_UP_FAILED",
        `the disk of ${files.dataDir} is full; free some space, then start again`,
      );
    const state = readState(files.stateFile);
    if (state !== undefined && state.supervisor.pid === supervisor.pid) {
      const crashLooping = state.children.filter(
        ({ deaths, lastDeath }) => deaths >= CRASH_LOOP_DEATHS || lastDeath === "final",
      );
      const fatal =
        crashLooping.length > absentMax
          ? crashLooping[0]
          : crashLooping.find(({ kind }) => kind !== "coordinator");
      if (fatal !== undefined) throw new TriadError("TRIAD_UP_FAILED", describeCrashLoop(fatal));
      const absent = new Set(crashLooping.map(({ name }) => name));
      let missing = await listUnmetConditions(plan, files, state, absent, options.token);
      if (missing.length === 0 && choosePlan !== undefined) {
        const { http = "" } = plan.identity.coordinators.find(({ id }) => !absent.has(id)) ?? {};
        const versions = await versionViews(http, options.token);
        if (versions !== undefined) {
          plan = choosePlan(versions);
          choosePlan = undefined;
          writePlan(files, plan);
          supervisor.kill("SIGHUP");
        }
        missing = [{ what: "choosing the team's version", logFile: files.logFile("supervisor") }];
      }
      if (missing.length === 0) return { state, absent: crashLooping.map(describeCrashLoop) };
      options.say(missing.map(({ what }) => what).join(", "));
      const stages = JSON.stringify(missing.map(({ what, stage }) => [what, stage]));
      if (progress.isStuck(stages) && !isSendingSnapshot(files, plan.identity.coordinators))
        throw createLaunchError(
          `no progress for ${waitMs / 1_000} s: ${missing.map(({ what }) => what).join(", ")}`,
          missing[0]?.logFile ?? files.logFile("supervisor"),
        );
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** Detached and without our streams, so that neither Ctrl-C nor closing the terminal ends it. */
export function startSupervisor(
  plan: ClusterPlan,
  files: ClusterFiles,
  flags: readonly string[] = [],
): ChildProcess {
  const log = openLog(files.logFile("supervisor"));
  try {
    const child = spawn(
      process.execPath,
      [ENTRY_FILE, "supervise", "--data-dir", files.dataDir, ...flags],
      {
        detached: true,
        stdio: ["ignore", log, log],
        env: markedEnvironment(plan.identity.cluster, "supervisor", {
          [FOLDER_MARK]: files.dataDir,
        }),
      },
    );
    child.unref();
    return child;
  } finally {
    closeSync(log);
  }
}

interface UnmetCondition {
  readonly what: string;
  /** How far a coordinator has come (L3). */
  readonly stage?: CoordinatorStage;
  readonly logFile: string;
}

async function listUnmetConditions(
  plan: ClusterPlan,
  files: ClusterFiles,
  state: SupervisorState,
  absent: ReadonlySet<string>,
  token: string | undefined,
): Promise<readonly UnmetCondition[]> {
  const coordinators = plan.identity.coordinators.filter(({ id }) => !absent.has(id));
  const stages = await Promise.all(coordinators.map(({ http }) => readStage(http, token)));
  const child = (name: string): SupervisorState["children"][number] | undefined =>
    state.children.find((one) => one.name === name);
  const missing: UnmetCondition[] = [];
  for (const [index, { id }] of coordinators.entries()) {
    const stage = stages[index] ?? "silent";
    if (stage !== "ready")
      missing.push({ what: `${id} is not ready`, stage, logFile: child(id)?.logFile ?? "" });
  }
  if (missing.length > 0 && absent.size > 0 && plan.holdLevel !== true)
    await raiseLevelIfUnsupported(coordinators[0]?.http ?? "", token);
  if (missing.length > 0) return missing;
  // Follows L2.
  if (!files.bootstrapped)
    return [{ what: "the cluster is not bootstrapped yet", logFile: files.logFile("supervisor") }];
  // Compared by pid, because a view may still list workers of an earlier run. All coordinators must
  // see the workers, because a client may ask any of them first.
  const views = await Promise.all(coordinators.map(({ http }) => clusterView(http, token)));
  const up = views.map(
    (view) =>
      new Set(
        (view?.workers ?? []).filter((worker) => worker.state === "up").map(({ pid }) => pid),
      ),
  );
  const workers = state.children.filter(({ kind }) => kind === "worker");
  for (const worker of workers) {
    const { process } = worker;
    if (process === undefined || !up.every((pids) => pids.has(process.pid)))
      missing.push({ what: `${worker.name} is not up`, logFile: worker.logFile });
  }
  if (workers.length < countWorkers(plan))
    missing.push({
      what: `${plural(countWorkers(plan) - workers.length, "worker was", "workers were")} not started yet`,
      logFile: child("nats")?.logFile ?? "",
    });
  if (
    missing.length === 0 &&
    absent.size === 0 &&
    plan.holdLevel !== true &&
    views.some((view) => view !== undefined && willLevelRise(view))
  )
    missing.push({
      what: "the feature level is not raised yet",
      logFile: child(coordinators[0]?.id ?? "")?.logFile ?? "",
    });
  return missing;
}

/**
 * Raises the feature level if it is too old for this release to serve. Otherwise the cluster would
 * wait for every coordinator before it accepts commands, against L1. If the request fails, the next
 * poll repeats it.
 */
async function raiseLevelIfUnsupported(base: string, token: string | undefined): Promise<void> {
  const view = await clusterView(base, token);
  const { SERVED_LEVEL_MIN } = await import("@triad/protocol");
  if (view !== undefined && view.leader !== null && (view.level ?? 0) < SERVED_LEVEL_MIN)
    await askToRaise(base, token);
}

/**
 * Whether the feature level is about to rise. A task accepted before that has only the features of
 * the old level: the effects of a failed step would not be kept, for example.
 */
function willLevelRise({ level = 0, coordinators }: ClusterView): boolean {
  return coordinators.every(({ supportsLevel = 0 }) => supportsLevel > level);
}

/** Adds the log's path and its last line. */
function createLaunchError(why: string, logFile: string): TriadError {
  return new TriadError("TRIAD_UP_FAILED", withLastError(why, logFile));
}

function describeCrashLoop(child: ChildState): string {
  const how =
    child.lastDeath === "final" ? "cannot start" : `died ${child.deaths} times (${child.lastExit})`;
  return withLastError(`${child.name} ${how}`, child.logFile);
}

function withLastError(why: string, logFile: string): string {
  const lastError = logFile === "" ? undefined : readLastError(logFile);
  return `${why}${lastError === undefined ? "" : `: ${lastError}`} (log: ${logFile})`;
}
