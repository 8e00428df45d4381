/**
 * Creates a new cluster from a backup in an empty data directory. Everything is written to
 * `restoring/` and then moved into place. `cluster.json` is written last.
 *
 * - R1: Without `cluster.json`, the directory belongs to no cluster. So whatever lies beside
 *   `restoring/` comes from an interrupted restore, and the next restore removes it.
 * - R2: A directory that holds anything else is not touched.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { BackupContents, RestoredFile } from "@triad/coordinator/backup";
import { TriadError } from "@triad/protocol/words";
import { syncFolder } from "../files/durable-file.ts";
import { makeFolder } from "../files/make-folder.ts";
import { type ClusterFiles, type ClusterIdentity, mintIdentity } from "./cluster-files.ts";
import { acquireDataDirLock } from "./up-lock.ts";

const RESTORING = "restoring";
const HTTP_DEFAULT = "http://127.0.0.1:7070";

export interface RestoreRequest {
  readonly file: string;
  readonly contents: BackupContents;
  /** Absent: as many as the backed-up cluster had. */
  readonly coordinators: number | undefined;
  readonly progress: (read: number, size: number) => void;
}

export async function restoreCluster(
  files: ClusterFiles,
  request: RestoreRequest,
): Promise<{ readonly identity: ClusterIdentity; readonly uploads: readonly RestoredFile[] }> {
  const { failedRestore, restoreMembers } = await import("@triad/coordinator/backup");
  assertEmpty(files);
  const isNew = !existsSync(files.dataDir);
  const stagingFolder = join(files.dataDir, RESTORING);
  // Until this is set, the directory's files may belong to another process, so nothing is removed.
  let ownsDirectory = false;
  try {
    makeFolder(files.dataDir);
    using _lock = acquireDataDirLock(files.lockFile);
    assertEmpty(files);
    ownsDirectory = true;
    removeRemains(files);
    mkdirSync(stagingFolder, { mode: 0o700 });
    const identity = mintIdentity(chooseAddresses(request));
    const { cluster, coordinators } = identity;
    const members = coordinators.map(({ id, node, raftId }) => ({
      folder: join(stagingFolder, id),
      node,
      raftId,
    }));
    const uploads = await restoreMembers({
      file: request.file,
      cluster,
      members,
      progress: request.progress,
    });
    for (const { id } of coordinators) renameSync(join(stagingFolder, id), files.storeFolder(id));
    syncFolder(files.dataDir);
    files.writeIdentity(identity); // R1
    files.markBootstrapped();
    rmSync(stagingFolder, { recursive: true, force: true });
    return { identity, uploads };
  } catch (error) {
    if (ownsDirectory && !existsSync(files.clusterFile)) removeRemains(files);
    throw failedRestore(files.dataDir, error);
  } finally {
    if (ownsDirectory) files.removeRunFiles();
    if (isNew && existsSync(files.dataDir) && readdirSync(files.dataDir).length === 0)
      rmdirSync(files.dataDir);
  }
}

/** R2. @throws TriadError TRIAD_DATA_DIR_NOT_EMPTY */
export function assertEmpty(files: ClusterFiles): void {
  const names = listNames(files.dataDir);
  const allowedNames = new Set(["run", "lost+found", ...findRemains(names)]);
  const foreign = names.filter((name) => !allowedNames.has(name));
  if (foreign.length === 0) return;
  const examples = `${foreign.slice(0, 5).join(", ")}${foreign.length > 5 ? ", …" : ""}`;
  throw new TriadError(
    "TRIAD_DATA_DIR_NOT_EMPTY",
    `${files.dataDir} is not empty: it contains ${examples}; move it away, or choose another --data-dir`,
  );
}

function listNames(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return [];
    throw new TriadError(
      "TRIAD_USAGE",
      `--data-dir ${folder} can't be used: ${String(error)}`,
      undefined,
      { cause: error },
    );
  }
}

/** Returns the names that an interrupted restore has left behind (R1). */
function findRemains(names: readonly string[]): readonly string[] {
  if (!names.includes(RESTORING) || names.includes("cluster.json")) return [];
  return names.filter((name) => name === RESTORING || /^c[0-9]+$/.test(name));
}

function removeRemains({ dataDir }: ClusterFiles): void {
  // `restoring/` goes last: without it, the remains would look like someone else's files.
  const remains = findRemains(listNames(dataDir)).toSorted(
    (a, b) => Number(a === RESTORING) - Number(b === RESTORING),
  );
  for (const name of remains) rmSync(join(dataDir, name), { recursive: true, force: true });
}

/**
 * The old cluster's addresses, and the ports after the first one for further coordinators.
 * `up --http` can change them.
 */
function chooseAddresses({ contents, coordinators }: RestoreRequest): readonly string[] {
  const { http } = contents;
  const first = new URL(http[0] ?? HTTP_DEFAULT);
  return Array.from({ length: coordinators ?? contents.coordinators }, (_, index) => {
    return http[index] ?? `${first.protocol}//${first.hostname}:${Number(first.port) + index}`;
  });
}
