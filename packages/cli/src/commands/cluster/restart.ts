/**
 * `triad restart`: restarts the cluster's processes one by one and waits for each replacement,
 * while work continues. With `--from-here`, they run this installation afterwards. That is how you
 * upgrade.
 */

import { resolve } from "node:path";
import { isAlive, type ProcessIdentity } from "@triad/coordinator/process-identity";
import { DRAIN_MS, SERVED_LEVEL_MIN, TriadError } from "@triad/protocol";
import { plural } from "@triad/protocol/words";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import { type Draining, drainWorkers, warnOfAbortedSteps } from "../../cluster/drain.ts";
import { type ClusterPlan, readPlan } from "../../cluster/plan.ts";
import { clusterView, coordinatorReady, isSendingSnapshot } from "../../cluster/readiness.ts";
import { replaceSupervisor } from "../../cluster/replace-supervisor.ts";
import { signal } from "../../processes/cluster-processes.ts";
import { apiToken, readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import { extendByLoadTimeout } from "../../settings/load-timeout.ts";
import { dataDir, drain, team } from "../../settings/settings.ts";
import { readLastError } from "../../supervisor/log-file.ts";
import { type ChildState, readState } from "../../supervisor/state-file.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";

/** How long a replacement may take, not counting the drain. A start with a large state is slow. */
const REPLACE_MS_MAX = 120_000;
const POLL_MS = 100;

interface Restarted {
  readonly name: string;
  readonly pid: number;
  /** How many running steps the replaced process had to abort. */
  readonly cut: number;
}

export async function runRestart(
  names: readonly string[],
  flags: {
    readonly dataDir?: string;
    readonly drain?: string;
    readonly json?: boolean;
    readonly fromHere?: boolean;
    readonly team?: string;
  },
): Promise<number> {
  const { json: asJson, fromHere, ...settingFlags } = flags;
  if (flags.team !== undefined && fromHere !== true)
    throw new TriadError("TRIAD_USAGE", "--team requires --from-here");
  const layers = {
    flags: settingFlags,
    env: process.env,
    file: await readConfigFile(process.cwd()),
  };
  const settings = resolveSettings({ dataDir, drain }, layers);
  const files = new ClusterFiles(settings.dataDir);
  const children = listRestartable(files);
  const unknown = names.filter((name) => !children.some((child) => child.name === name));
  if (unknown.length > 0) {
    const known = children.map(({ name }) => name).join(", ");
    throw new TriadError(
      "TRIAD_USAGE",
      `this cluster has no process named ${unknown.join(", ")}; its processes are ${known}`,
    );
  }
  const chosen =
    names.length === 0 ? children : children.filter(({ name }) => names.includes(name));
  const plan = readPlan(files);
  await assertLevelSupported(plan);
  if (fromHere === true)
    await replaceSupervisor(files, resolveSettings({ team }, layers).team ?? resolve("team.ts"));
  const drainMs = settings.drain ?? plan.drainMs ?? DRAIN_MS;
  const restarted = await withProgress(
    `restarting ${plural(chosen.length, "process", "processes")}, one at a time`,
    async (say) => {
      const done: Restarted[] = [];
      for (const child of await sortForRestart(chosen, plan))
        done.push(await replace(child, plan, { files, drainMs, say }));
      return done;
    },
  );
  const cut = restarted.reduce((sum, one) => sum + one.cut, 0);
  warnOfAbortedSteps(cut, drainMs);
  if (asJson === true) json({ restarted: restarted.map(({ name, pid }) => ({ name, pid })), cut });
  else data(`restarted ${restarted.map(({ name, pid }) => `${name} (${pid})`).join(", ")}`);
  return EXIT.done;
}

/**
 * Coordinators and workers only: nats-server has its own version, so an upgrade of Triad does not
 * restart it.
 */
function listRestartable(files: ClusterFiles): readonly ChildState[] {
  const state = readState(files.stateFile);
  if (state === undefined || !isAlive(state.supervisor)) {
    throw new TriadError(
      "TRIAD_CLUSTER_UNREACHABLE",
      `no cluster started by \`triad up\` is running in ${files.dataDir}`,
    );
  }
  return state.children.filter(
    ({ kind, stopping, surplus }) => kind !== "nats" && !stopping && surplus !== true,
  );
}

/**
 * Throws if the cluster's feature level is too old for this version. A restarted process could not
 * work with the others then, so no process is stopped.
 */
async function assertLevelSupported(plan: ClusterPlan): Promise<void> {
  const views = await Promise.all(
    plan.identity.coordinators.map(({ http }) => clusterView(http, apiToken())),
  );
  const levels = views.flatMap((view) =>
    view === undefined || view.leader === null ? [] : [view.level ?? 0],
  );
  const level = Math.max(...levels);
  if (levels.length === 0 || level >= SERVED_LEVEL_MIN) return;
  const message = `the cluster is at feature level ${level}, and this version can join it only from level ${SERVED_LEVEL_MIN} on; nothing was restarted. Stop it once with \`triad down\`, then run \`triad up\`. To upgrade without downtime, go one release at a time`;
  throw new TriadError("TRIAD_LEVEL_TOO_LOW", message, { level, needed: SERVED_LEVEL_MIN });
}

/**
 * Coordinators first, because workers of the previous version can talk to them. The leader last of
 * these, so that leadership moves only once.
 */
async function sortForRestart(
  children: readonly ChildState[],
  plan: ClusterPlan,
): Promise<readonly ChildState[]> {
  let leader: string | null = null;
  for (const { http } of plan.identity.coordinators)
    leader ??= (await clusterView(http, apiToken()))?.leader ?? null;
  const rank = ({ kind, name }: ChildState): number =>
    kind === "worker" ? 2 : name === leader ? 1 : 0;
  return children.toSorted((a, b) => rank(a) - rank(b));
}

async function replace(
  child: ChildState,
  plan: ClusterPlan,
  drainOptions: Draining,
): Promise<Restarted> {
  const { files, say } = drainOptions;
  const before = listRestartable(files);
  const workers = new Set(
    before.flatMap(({ kind, process }) =>
      kind === "worker" && process !== undefined ? [process.pid] : [],
    ),
  );
  say(`stopping ${child.name}`);
  let cut = 0;
  if (child.process !== undefined && child.kind === "worker")
    cut = await drainWorkers([child.process], drainOptions);
  else if (child.process !== undefined) signal(child.process, "SIGTERM");
  const waitMs = extendByLoadTimeout(REPLACE_MS_MAX);
  const until = performance.now() + waitMs;
  for (;;) {
    const successor = findSuccessor(child, listRestartable(files), workers);
    if (successor?.process !== undefined && (await isReady(child, successor.process, plan)))
      return { name: successor.name, pid: successor.process.pid, cut };
    if (child.kind === "worker") assertWorkersCanStart(child, before, listRestartable(files));
    if (performance.now() > until && !isSendingSnapshot(files, plan.identity.coordinators)) {
      const message = `${child.name} was not replaced within ${waitMs / 1_000} s; the remaining processes were not restarted (log: ${child.logFile})`;
      throw new TriadError("TRIAD_UP_FAILED", message);
    }
    say(successor === undefined ? `stopping ${child.name}` : `starting ${successor.name}`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** Waiting does not help a worker that reports its error as final, such as an invalid team. */
function assertWorkersCanStart(
  { group }: ChildState,
  before: readonly ChildState[],
  children: readonly ChildState[],
): void {
  const hasDiedSince = ({ name, deaths }: ChildState): boolean =>
    deaths > (before.find((one) => one.name === name)?.deaths ?? 0);
  const broken = children
    .filter((child) => child.kind === "worker" && child.group === group)
    .find((child) => child.lastDeath === "final" && hasDiedSince(child));
  if (broken === undefined) return;

  const message = `${broken.name} cannot start: ${readLastError(broken.logFile) ?? broken.lastExit}; the remaining processes were not restarted (log: ${broken.logFile})`;
  throw new TriadError("TRIAD_UP_FAILED", message);
}

/**
 * A coordinator comes back under its own name. A drained worker is replaced by one with a new name.
 */
function findSuccessor(
  child: ChildState,
  children: readonly ChildState[],
  workersBefore: ReadonlySet<number>,
): ChildState | undefined {
  if (child.kind === "worker")
    return children.find(
      ({ kind, process }) =>
        kind === "worker" && process !== undefined && !workersBefore.has(process.pid),
    );
  return children.find(
    ({ name, process }) =>
      name === child.name && process !== undefined && process.pid !== child.process?.pid,
  );
}

async function isReady(
  child: ChildState,
  { pid }: ProcessIdentity,
  plan: ClusterPlan,
): Promise<boolean> {
  const token = apiToken();
  const coordinator = plan.identity.coordinators.find(({ id }) => id === child.name);
  if (coordinator !== undefined) return coordinatorReady(coordinator.http, token);
  for (const { http } of plan.identity.coordinators) {
    const view = await clusterView(http, token);
    if (view !== undefined)
      return view.workers.some((worker) => worker.pid === pid && worker.state === "up");
  }
  return false;
}
