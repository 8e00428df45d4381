/** Derives states and rates from two snapshots of the cluster. Pure. */
import type { ClusterView } from "@triad/client";
import { labelValues, type Metrics, quantileBetween, total } from "@triad/client/metrics";
import type { Look, RunningTask } from "./look.ts";

export interface CoordinatorRow {
  readonly id: string;
  readonly role: string;
  readonly term: number;
  readonly applied: number;
  /** Entries behind the highest commit index that any coordinator reports. */
  readonly lag: number;
  readonly commitP50Ms: number | undefined;
  readonly commitP99Ms: number | undefined;
  readonly fsyncP99Ms: number | undefined;
  readonly cpuShare: number | undefined;
  readonly memoryBytes: number | undefined;
  readonly anonymousBytes: number | undefined;
}

export interface WorkerRow {
  readonly id: string;
  readonly state: string;
  readonly threads: number;
  readonly inFlight: number;
  readonly mailbox: number | undefined;
  readonly stepsPerSecond: number | undefined;
  readonly loopLagMs: number | undefined;
}

export interface AgentRow {
  readonly agent: string;
  readonly stepsPerSecond: number | undefined;
  /**
   * Failed attempts since the coordinator started. Attempts lost with their worker don't count,
   * because they start again elsewhere.
   */
  readonly failed: number;
  readonly failedPerSecond: number | undefined;
  readonly committed: number;
  readonly stepP50Ms: number | undefined;
  readonly stepP99Ms: number | undefined;
}

export interface TopModel {
  readonly cluster: string;
  readonly leader: string | null;
  readonly term: number;
  /** Current problems; empty if the cluster is healthy. */
  readonly problems: readonly string[];
  readonly tasks: ClusterView["tasks"];
  readonly tasksPerSecond: number | undefined;
  readonly stepsPerSecond: number | undefined;
  readonly handoffsPerSecond: number | undefined;
  readonly commitP50Ms: number | undefined;
  readonly commitP99Ms: number | undefined;
  readonly coordinators: readonly CoordinatorRow[];
  readonly workers: readonly WorkerRow[];
  readonly agents: readonly AgentRow[];
  readonly running: readonly RunningTask[] | undefined;
}

const MS = 1_000;
/** About one second's entries at full load. A smaller lag is normal. */
const LAG_LARGE = 2_000;

/** `before` is the previous snapshot. The first snapshot has none, and so no rates. */
export function topModel(before: Look | undefined, now: Look): TopModel | undefined {
  const { view } = now;
  if (view === undefined) return undefined;
  const seconds = before === undefined ? 0 : (now.atMs - before.atMs) / MS;
  // Every coordinator counts what it applies, so one is enough. It must be the same one in both
  // snapshots.
  const sourceId = [view.leader ?? "", ...now.coordinators.keys()].find(
    (id) => now.coordinators.has(id) && before?.coordinators.has(id) !== false,
  );
  const [previousMetrics, currentMetrics] =
    sourceId === undefined
      ? [undefined, undefined]
      : [before?.coordinators.get(sourceId), now.coordinators.get(sourceId)];
  const rate = (name: string, labels: Readonly<Record<string, string>> = {}): number | undefined =>
    currentMetrics === undefined
      ? undefined
      : computeRate(previousMetrics, currentMetrics, name, labels, seconds);
  const leader = view.leader === null ? undefined : now.coordinators.get(view.leader);
  const leaderBefore = view.leader === null ? undefined : before?.coordinators.get(view.leader);
  const commit = (share: number): number | undefined =>
    leader && quantileMs(leaderBefore, leader, "triad_commit_seconds", share);
  return {
    cluster: view.cluster,
    leader: view.leader,
    term: view.term,
    problems: listProblems(view, now),
    tasks: view.tasks,
    tasksPerSecond: rate("triad_tasks_total"),
    stepsPerSecond: rate("triad_steps_total", { outcome: "committed" }),
    handoffsPerSecond: rate("triad_handoffs_total"),
    commitP50Ms: commit(0.5),
    commitP99Ms: commit(0.99),
    coordinators: coordinatorRows(view, before, now, seconds),
    workers: workerRows(view, before, now, seconds),
    agents: currentMetrics === undefined ? [] : agentRows(previousMetrics, currentMetrics, seconds),
    running: now.running,
  };
}

function listProblems(view: ClusterView, now: Look): string[] {
  const joinIds = (list: readonly { readonly id: string }[]): string =>
    list.map(({ id }) => id).join(", ");
  const down = view.coordinators.filter(({ role }) => role === "down");
  const unreachable = view.coordinators.filter(
    ({ id, role }) => role !== "down" && !now.coordinators.has(id),
  );
  const behind = view.coordinators.filter(
    ({ role, appliedIndex }) => role !== "down" && highestCommit(view) - appliedIndex > LAG_LARGE,
  );
  const up = view.workers.filter(({ state }) => state === "up");
  return [
    ...(view.leader === null ? ["no leader"] : []),
    ...(down.length > 0 ? [`down: ${joinIds(down)}`] : []),
    ...(unreachable.length > 0 ? [`can't be reached from here: ${joinIds(unreachable)}`] : []),
    ...(behind.length > 0 ? [`lags: ${joinIds(behind)}`] : []),
    ...(up.length === 0 ? [view.loadError ? "the team does not load" : "no worker is up"] : []),
  ];
}

const highestCommit = (view: ClusterView): number =>
  Math.max(0, ...view.coordinators.map(({ commitIndex }) => commitIndex));

function coordinatorRows(
  view: ClusterView,
  before: Look | undefined,
  now: Look,
  seconds: number,
): CoordinatorRow[] {
  const commitIndex = highestCommit(view);
  return view.coordinators.map(({ id, role, term, appliedIndex, learner }) => {
    const [then, metrics] = [before?.coordinators.get(id), now.coordinators.get(id)];
    const quantile = (name: string, share: number): number | undefined =>
      metrics && quantileMs(then, metrics, name, share);
    return {
      id,
      role: learner === true && role !== "down" ? "learner" : role,
      term,
      applied: appliedIndex,
      lag: Math.max(0, commitIndex - appliedIndex),
      commitP50Ms: quantile("triad_commit_seconds", 0.5),
      commitP99Ms: quantile("triad_commit_seconds", 0.99),
      fsyncP99Ms: quantile("triad_fsync_seconds", 0.99),
      ...processFigures(then, metrics, seconds),
    };
  });
}

function workerRows(
  view: ClusterView,
  before: Look | undefined,
  now: Look,
  seconds: number,
): WorkerRow[] {
  return view.workers.map(({ id, state, threads, inFlight }) => {
    const [then, metrics] = [before?.workers.get(id), now.workers.get(id)];
    const lag = metrics && total(metrics, "triad_event_loop_lag_seconds");
    return {
      id,
      state,
      threads,
      inFlight,
      mailbox: metrics && total(metrics, "triad_mailbox_depth"),
      stepsPerSecond: metrics && computeRate(then, metrics, "triad_steps_total", {}, seconds),
      loopLagMs: lag === undefined ? undefined : lag * MS,
    };
  });
}

function processFigures(
  then: Metrics | undefined,
  metrics: Metrics | undefined,
  seconds: number,
): Pick<CoordinatorRow, "cpuShare" | "memoryBytes" | "anonymousBytes"> {
  return {
    cpuShare: metrics && computeRate(then, metrics, "process_cpu_seconds_total", {}, seconds),
    memoryBytes: metrics && total(metrics, "process_resident_memory_bytes"),
    anonymousBytes: metrics && total(metrics, "triad_anonymous_memory_bytes"),
  };
}

function agentRows(before: Metrics | undefined, now: Metrics, seconds: number): AgentRow[] {
  return labelValues(now, "triad_steps_total", "agent").map((agent) => {
    const count = (outcome: string): number =>
      total(now, "triad_steps_total", { agent, outcome }) ?? 0;
    const rate = (outcome: string): number | undefined =>
      computeRate(before, now, "triad_steps_total", { agent, outcome }, seconds);
    return {
      agent,
      committed: count("committed"),
      failed: count("failed"),
      stepsPerSecond: rate("committed"),
      failedPerSecond: rate("failed"),
      stepP50Ms: quantileMs(before, now, "triad_step_seconds", 0.5, { agent }),
      stepP99Ms: quantileMs(before, now, "triad_step_seconds", 0.99, { agent }),
    };
  });
}

/** A counter that went down belongs to a restarted process and started from 0. */
function computeRate(
  before: Metrics | undefined,
  now: Metrics,
  name: string,
  labels: Readonly<Record<string, string>>,
  seconds: number,
): number | undefined {
  if (before === undefined || seconds <= 0) return undefined;
  const [then, value] = [total(before, name, labels) ?? 0, total(now, name, labels)];
  if (value === undefined) return now.has(name) || before.has(name) ? 0 : undefined;
  return (value < then ? value : value - then) / seconds;
}

function quantileMs(
  before: Metrics | undefined,
  now: Metrics,
  name: string,
  share: number,
  labels: Readonly<Record<string, string>> = {},
): number | undefined {
  // Without a previous snapshot, the quantile would cover the process's whole life.
  const seconds =
    before === undefined ? undefined : quantileBetween(before, now, name, share, labels);
  return seconds === undefined ? undefined : seconds * MS;
}
