/**
 * Builds the supervisor's specs for a cluster's processes (nats-server, coordinators, workers),
 * with their flags and environment.
 */
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { DEFAULT_POOL } from "@triad/protocol/words";
import { ENTRY_FILE } from "../compile-cache.ts";
import { type ChildKind, type ChildSpec, STOP_MS } from "../supervisor/child-spec.ts";
import type { ClusterFiles } from "./cluster-files.ts";
import { type Joiner, readJoiners } from "./joiners.ts";
import { codeFile } from "./kept-versions.ts";
import { type ClusterPlan, getPoolSizes, type NextVersion, natsUrlFor } from "./plan.ts";

/**
 * Set in the environment of every process of a cluster, so that `down` finds processes that no file
 * names.
 */
export const CLUSTER_MARK = "TRIAD_DATA_DIR_ID";
export const ROLE_MARK = "TRIAD_ROLE";
/** The data directory. A copy of it has the same cluster, and may run on the same machine. */
export const FOLDER_MARK = "TRIAD_DATA_DIR_PATH";
/** Tells a worker which file holds its team's code. */
export const CODE_FILE = "TRIAD_CODE_FILE";

/**
 * About half a minute of retries: time to put a missing folder back. After that, `triad up` starts
 * the child again.
 */
export const GIVE_UP_AFTER = 10;

/** With this few cores, more nats-server threads would only compete with the coordinators. */
const FEW_CORES = 4;

/** Whether the cluster's supervisor started this process. */
export const isSupervised = (role: ChildKind): boolean => process.env[ROLE_MARK] === role;

export type Role = ChildKind | "supervisor";

/**
 * The caller's environment plus the marks. The token and the NATS address travel here, not in the
 * command line, which other users can list.
 */
export function markedEnvironment(
  cluster: string,
  role: Role,
  extraVariables: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const inherited = Object.fromEntries(
    Object.entries(process.env).filter(
      (entry): entry is [string, string] => entry[1] !== undefined,
    ),
  );
  return { ...inherited, ...extraVariables, [CLUSTER_MARK]: cluster, [ROLE_MARK]: role };
}

/**
 * Limits V8's young generation to three parts of 16 MiB. It only grows so far under load. With 4
 * MiB, steps in flight outlive two collections, which costs a tenth more processor time. More than
 * 16 MiB only takes memory. The operator's own value in NODE_OPTIONS wins.
 */
function heapFlags(): readonly string[] {
  return process.env.NODE_OPTIONS?.includes("--max-semi-space-size")
    ? []
    : ["--max-semi-space-size=16"];
}

function nodeEnvironment(
  plan: ClusterPlan,
  role: "coordinator" | "worker",
): Record<string, string> {
  return markedEnvironment(plan.identity.cluster, role, {
    TRIAD_NATS_URL: natsUrlFor(plan, role),
  });
}

export function natsChild(plan: ClusterPlan, files: ClusterFiles): ChildSpec | undefined {
  const server = plan.natsServer;
  if (server === undefined) return undefined;
  return {
    name: "nats",
    kind: "nats",
    command: server.binary,
    // Always loopback, whatever --host says. NATS stores nothing: durable data is in the
    // coordinators' logs.
    args: () => [
      ...["--addr", "127.0.0.1", "--port", String(server.port)],
      ...(server.passwords === undefined ? [] : ["--config", files.natsConfigFile]),
    ],
    env: markedEnvironment(
      plan.identity.cluster,
      "nats",
      availableParallelism() <= FEW_CORES ? { GOMAXPROCS: "1" } : {},
    ),
    logFile: files.logFile("nats"),
    stopMs: STOP_MS.nats,
    mayFinish: false,
  };
}

export function coordinatorChildren(plan: ClusterPlan, files: ClusterFiles): ChildSpec[] {
  return plan.identity.coordinators.map(({ id }, index) =>
    coordinatorChild(plan, files, { id, port: plan.ports[index] ?? 0 }),
  );
}

export function coordinatorChild(
  plan: ClusterPlan,
  files: ClusterFiles,
  { id, port, replaces }: Joiner,
): ChildSpec {
  return {
    name: id,
    kind: "coordinator",
    command: process.execPath,
    args: (lastDeath) => [
      ...heapFlags(),
      ENTRY_FILE,
      "coordinator",
      ...["--id", id],
      ...["--data-dir", files.storeFolder(id)],
      ...["--cluster-file", files.clusterFile],
      ...["--http-host", plan.host],
      ...["--http-port", String(port)],
      ...(isJoining(files, id) ? joinFlags(plan, replaces) : bootstrapFlags(files)),
      // Native code reads the applied state, and a damaged page can crash it. After such a crash,
      // the next start checks the store first.
      ...(lastDeath?.kind === "fault" ? ["--check-store"] : []),
    ],
    giveUpAfter: GIVE_UP_AFTER,
    env: {
      ...nodeEnvironment(plan, "coordinator"),
      ...(plan.retentionMs === undefined ? {} : { TRIAD_RETENTION: `${plan.retentionMs}ms` }),
      ...(plan.keyTtlMs === undefined ? {} : { TRIAD_KEY_TTL: `${plan.keyTtlMs}ms` }),
      ...(plan.holdLevel === undefined ? {} : { TRIAD_HOLD_LEVEL: "1" }),
      ...(plan.queueWaitMs === undefined ? {} : { TRIAD_QUEUE_WAIT: `${plan.queueWaitMs}ms` }),
      ...(plan.eraseIntervalMs === undefined
        ? {}
        : { TRIAD_ERASE_INTERVAL: `${plan.eraseIntervalMs}ms` }),
    },
    logFile: files.logFile(id),
    stopMs: STOP_MS.coordinator,
    mayFinish: false,
  };
}

/**
 * Evaluated at every start: once all coordinators were ready, an empty folder means a lost store,
 * which must not bootstrap again.
 */
const bootstrapFlags = (files: ClusterFiles): readonly string[] =>
  files.bootstrapped ? [] : ["--bootstrap"];

const joinFlags = ({ identity }: ClusterPlan, replaces: string | undefined): readonly string[] => [
  "--join",
  ...["--cluster", identity.cluster],
  ...(replaces === undefined ? [] : ["--replaces", replaces]),
];

/** Also true if the cluster ended while this coordinator was joining. */
const isJoining = (files: ClusterFiles, id: string): boolean =>
  readJoiners(files).some((joiner) => joiner.id === id) ||
  existsSync(join(files.storeFolder(id), "joining.json"));

/** Workers of one pool that run one version of the team. */
export interface WorkersOf {
  readonly team: string;
  readonly version?: string | undefined;
  readonly share?: number;
  readonly skipModelCheck?: boolean;
  readonly pool?: string;
  readonly workers: number;
}

export function workersOf(plan: ClusterPlan): readonly WorkersOf[] {
  const current = { team: plan.team, version: plan.teamVersion };
  const listGroups = (next?: NextVersion): readonly WorkersOf[] =>
    [...getPoolSizes(plan, next)].map(([pool, workers]) => ({
      ...(next ?? current),
      pool,
      workers,
    }));
  return [...listGroups(), ...(plan.next === undefined ? [] : listGroups(plan.next))];
}

export function workerChild(
  plan: ClusterPlan,
  files: ClusterFiles,
  id: string,
  { team, version, share, skipModelCheck, pool = DEFAULT_POOL }: WorkersOf,
): ChildSpec {
  return {
    name: id,
    ...(version === undefined ? {} : { group: version }),
    pool,
    kind: "worker",
    command: process.execPath,
    args: () => [
      ...heapFlags(),
      ENTRY_FILE,
      "worker",
      ...["--id", id],
      ...["--team", team],
      ...(share === undefined ? [] : ["--share", String(share)]),
      ...(skipModelCheck ? ["--skip-model-check"] : []),
      ...["--cluster", plan.identity.cluster],
      ...["--http-port", "0"],
      ...(plan.threads === undefined ? [] : ["--threads", String(plan.threads)]),
    ],
    env: {
      ...nodeEnvironment(plan, "worker"),
      TRIAD_WORKER_POOL: pool,
      ...(version === undefined ? {} : { [CODE_FILE]: codeFile(files, version) }),
      ...(plan.drainMs === undefined ? {} : { TRIAD_DRAIN: `${plan.drainMs}ms` }),
      ...(plan.handOverMs === undefined ? {} : { TRIAD_HAND_OVER: `${plan.handOverMs}ms` }),
    },
    logFile: files.logFile(id),
    stopMs: STOP_MS.worker,
    mayFinish: true,
  };
}

/**
 * The lowest free `w<n>`: a restarted worker gets its old id back, and a worker that still drains
 * keeps its own.
 */
export function freeWorkerId(taken: ReadonlySet<string>): string {
  let n = 1;
  while (taken.has(`w${n}`)) n++;
  return `w${n}`;
}
