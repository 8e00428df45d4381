/**
 * Finds the Raft identity with which `triad coordinator` starts. A data folder must keep the same
 * identity for ever, so there are three cases:
 *
 * - The coordinator has joined a running cluster earlier. Its own folder then has a cluster.json,
 *   which takes precedence.
 * - It starts with `--join` and a new folder. It then asks the cluster for an identity.
 * - It is one of the cluster's first coordinators, and is listed in the shared cluster file.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { isToken, TriadError } from "@triad/protocol/words";
import { callableHost } from "../settings/settings.ts";
import { parseHttpUrl } from "../settings/values.ts";
import { note } from "../terminal/output.ts";
import type { ClusterIdentity, CoordinatorIdentity } from "./cluster-files.ts";

export interface CoordinatorFolderFlags {
  readonly id: string;
  readonly nats: string;
  readonly bootstrap?: boolean;
  readonly join?: boolean;
  readonly cluster?: string;
  readonly replaces?: string;
  readonly advertise?: string;
}

export interface CoordinatorFolder extends ClusterIdentity {
  readonly self: CoordinatorIdentity;
  /** Whether the coordinator may start with an empty log. */
  readonly bootstrap: boolean;
  readonly firstVoters?: readonly number[];
}

export async function readCoordinatorFolder(
  flags: CoordinatorFolderFlags,
  dataDir: string,
  clusterFileIdentity: ClusterIdentity | undefined,
  listenAddress: { readonly host: string; readonly port: number | undefined },
): Promise<CoordinatorFolder> {
  const { id, join: wantsToJoin = false, bootstrap = false } = flags;
  if (wantsToJoin && bootstrap)
    throw new TriadError(
      "TRIAD_USAGE",
      "--bootstrap starts a new cluster and --join joins a running one; give only one of them",
    );
  for (const [flag, name] of [
    ["--id", id],
    ["--replaces", flags.replaces],
    ["--cluster", flags.cluster],
  ] as const) {
    if (wantsToJoin && name !== undefined && !isToken(name))
      throw new TriadError(
        "TRIAD_USAGE",
        `${flag} must consist of at most 64 letters, digits, - and _, not "${name}"`,
      );
  }
  if (flags.replaces !== undefined && !wantsToJoin)
    throw new TriadError("TRIAD_USAGE", "--replaces requires --join");
  const clusterFileEntry = clusterFileIdentity?.coordinators.find((one) => one.id === id);
  const http = chooseHttpAddress(flags.advertise, clusterFileEntry, listenAddress);
  const joinedFolder = await joinOrReadJoinedFolder(flags, dataDir, http);
  if (joinedFolder !== undefined) return joinedFolder;
  if (clusterFileIdentity === undefined || clusterFileEntry === undefined) {
    const ids =
      clusterFileIdentity?.coordinators.map((one) => one.id).join(", ") ??
      "the coordinators in --cluster-file";
    throw new TriadError("TRIAD_USAGE", `--id must be one of ${ids}, not "${id}"`);
  }
  return {
    ...withAddress(clusterFileIdentity, {
      ...clusterFileEntry,
      http: http ?? clusterFileEntry.http,
    }),
    bootstrap,
  };
}

/** Undefined if neither --advertise, nor the cluster file, nor a port gives an address. */
function chooseHttpAddress(
  advertiseFlag: string | undefined,
  clusterFileEntry: CoordinatorIdentity | undefined,
  { host, port }: { readonly host: string; readonly port: number | undefined },
): string | undefined {
  if (advertiseFlag !== undefined) {
    const parsed = parseHttpUrl(advertiseFlag);
    if (!parsed.ok) throw new TriadError("TRIAD_USAGE", `--advertise ${parsed.problem}`);
    return new URL(parsed.value).origin;
  }
  if (clusterFileEntry !== undefined) return clusterFileEntry.http;
  return port === undefined ? undefined : `http://${callableHost(host)}:${port}`;
}

/**
 * Undefined if the coordinator did not join but belongs to the cluster file, as the cluster's first
 * coordinators do.
 */
async function joinOrReadJoinedFolder(
  flags: CoordinatorFolderFlags,
  dataDir: string,
  http: string | undefined,
): Promise<CoordinatorFolder | undefined> {
  const { id, nats, cluster, replaces } = flags;
  if (flags.join !== true && !existsSync(join(dataDir, "cluster.json"))) return undefined;
  const { joinCluster, mustJoin, readJoined } = await import("@triad/coordinator/main");
  const isNew = flags.join === true && mustJoin(dataDir);
  // The folder already belongs to a coordinator of the cluster file, perhaps from a version without
  // joining. It stays one.
  if (!isNew && !existsSync(join(dataDir, "cluster.json"))) return undefined;
  if (isNew && http === undefined)
    throw new TriadError("TRIAD_USAGE", "--join requires --http-port or --advertise");
  const membership = isNew
    ? await joinCluster({
        id,
        dataDir,
        nats,
        http: http ?? "",
        say: createWaitReporter(),
        ...(cluster === undefined ? {} : { cluster }),
        ...(replaces === undefined ? {} : { replaces }),
      })
    : readJoined(dataDir);
  const self = membership.coordinators.find((one) => one.id === id);
  if (self === undefined)
    throw new TriadError(
      "TRIAD_DATA_DIR_FOREIGN",
      `the coordinator in ${dataDir} did not join as ${id}; give the --id that it joined with, or another --data-dir`,
    );
  return {
    ...withAddress(membership, { ...self, http: http ?? self.http }),
    bootstrap: isNew,
    firstVoters: membership.firstVoters,
  };
}

function withAddress(
  { cluster, coordinators }: ClusterIdentity,
  self: CoordinatorIdentity,
): ClusterIdentity & { self: CoordinatorIdentity } {
  return {
    cluster,
    coordinators: coordinators.map((one) => (one.id === self.id ? self : one)),
    self,
  };
}

/** The wait may be long, so a reason is printed only when it changes. */
function createWaitReporter(): (why: string) => void {
  let last = "";
  return (why) => {
    if (why !== last) note(`waiting to join: ${why}`);
    last = why;
  };
}
