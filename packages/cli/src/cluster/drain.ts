/**
 * Drains the workers of this machine. Every command that stops a worker uses this code. The cluster
 * gives the worker no more steps, and the worker ends when its running steps have ended. A task's
 * next round goes to another worker, so a drain lasts one round and not a whole task. Steps that
 * still run at the timeout are aborted (*cut*), and start again on another worker.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { ClusterView } from "@triad/client";
import { isAlive, type ProcessIdentity } from "@triad/coordinator/process-identity";
import { CUT_SIGNAL, DRAIN_MS } from "@triad/protocol/words";
import { signal } from "../processes/cluster-processes.ts";
import { apiToken } from "../settings/configuration.ts";
import { STOP_MS } from "../supervisor/child-spec.ts";
import { note } from "../terminal/output.ts";
import type { Say } from "../terminal/progress.ts";
import type { ClusterFiles } from "./cluster-files.ts";
import { askToDrain, clusterView } from "./readiness.ts";

const POLL_MS = 25;
/** How often the cluster is asked for the steps that still run. */
const REFRESH_MS = 250;
/** How long a worker may take to end after its steps were cut. */
const END_MS: number = STOP_MS.worker - DRAIN_MS;

export interface Draining {
  readonly files: ClusterFiles;
  readonly drainMs: number;
  readonly say: Say;
}

async function fetchClusterView(
  files: ClusterFiles,
): Promise<{ readonly http: string; readonly view: ClusterView } | undefined> {
  for (const { http } of files.readIdentity()?.coordinators ?? []) {
    const view = await clusterView(http, apiToken());
    if (view !== undefined) return { http, view };
  }
  return undefined;
}

const findWorkerView = (
  view: ClusterView | undefined,
  { pid }: ProcessIdentity,
): ClusterView["workers"][number] | undefined =>
  view?.workers.find((worker) => worker.pid === pid && worker.state !== "down");

/** Resolves with the number of cut steps when all these workers have ended. */
export async function drainWorkers(
  workers: readonly ProcessIdentity[],
  options: Draining,
): Promise<number> {
  const { http = "", view } = (await fetchClusterView(options.files)) ?? {};
  for (const worker of workers) {
    const id = findWorkerView(view, worker)?.id;
    // If the cluster can't be asked, SIGTERM makes the worker drain by itself, with the timeout
    // that it was started with.
    if (id === undefined || !(await askToDrain(http, apiToken(), id))) signal(worker, "SIGTERM");
    // A suspended process could not drain.
    signal(worker, "SIGCONT");
  }
  return awaitDrain(workers, options);
}

/** Like `drainWorkers`, for workers that were already told to drain. */
export async function awaitDrain(
  workers: readonly ProcessIdentity[],
  { files, drainMs, say }: Draining,
): Promise<number> {
  const sinceMs = performance.now();
  let view: ClusterView | undefined;
  let refreshAtMs = sinceMs + REFRESH_MS;
  const listLiveWorkers = (): readonly ClusterView["workers"][number][] =>
    workers.filter(isAlive).flatMap((worker) => findWorkerView(view, worker) ?? []);
  const refreshView = async (): Promise<void> => {
    // No other refresh starts while this one runs.
    refreshAtMs = Number.POSITIVE_INFINITY;
    // Without a view, only the number of cut steps is not known. The drain must go on.
    view = (await fetchClusterView(files).catch(() => undefined))?.view ?? view;
    refreshAtMs = performance.now() + REFRESH_MS;
  };
  while (workers.some(isAlive) && performance.now() - sinceMs < drainMs) {
    if (performance.now() >= refreshAtMs) void refreshView();
    const lines = listLiveWorkers().flatMap(({ id, inFlight }) =>
      inFlight === 0 ? [] : [`${id} finishes ${formatSteps(inFlight)}`],
    );
    if (lines.length > 0) say(lines.join(", "));
    await pause(POLL_MS);
  }
  const abortedSteps = listLiveWorkers().reduce((sum, { inFlight }) => sum + inFlight, 0);
  for (const name of [CUT_SIGNAL, "SIGKILL"] as const) {
    for (const worker of workers) signal(worker, name);
    for (
      const untilMs = performance.now() + END_MS;
      workers.some(isAlive) && performance.now() < untilMs;
    )
      await pause(POLL_MS);
  }
  return abortedSteps;
}

const formatSteps = (count: number): string => (count === 1 ? "1 step" : `${count} steps`);

export function warnOfAbortedSteps(cut: number, drainMs: number): void {
  if (cut === 0) return;
  note(
    `warning: interrupted ${formatSteps(cut)} after ${drainMs / 1_000} s. Their unfinished calls are repeated, and a model's provider may bill both. ` +
      "To wait longer, give --drain, such as --drain 5m",
  );
}
