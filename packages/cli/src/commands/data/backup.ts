/**
 * `triad backup FILE`: writes everything that a cluster has accepted to one file. The source is the
 * running cluster, or the folders of a stopped one.
 */
import { existsSync, mkdirSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type {
  BackupContents,
  BackupProgress,
  CopiedFiles,
  FileFault,
} from "@triad/coordinator/backup";
import { messageOf, plural, TriadError } from "@triad/protocol/words";
import { downloadBackup, filesOfCluster, pauseRetention } from "../../backups/cluster-source.ts";
import { findKey, writeKeyFile } from "../../backups/context-key-copy.ts";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import { refuseRunning } from "../../cluster/preflight.ts";
import { clusterUrls } from "../../connection/connect.ts";
import { readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import { dataDir } from "../../settings/settings.ts";
import { parsePath } from "../../settings/values.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, note } from "../../terminal/output.ts";
import { throttleProgress, withProgress } from "../../terminal/progress.ts";

export interface BackupFlags {
  readonly url?: string;
  readonly dataDir?: string;
  readonly from?: string;
  readonly files?: string;
  readonly contextKey?: string;
  readonly json?: boolean;
}

interface CheckedFiles extends CopiedFiles {
  readonly faults: readonly FileFault[];
}

/** A running cluster, or the folder of a stopped one. */
type Origin = { readonly urls: readonly string[] } | { readonly from: string };

export async function runBackup(path: string, flags: BackupFlags): Promise<number> {
  const file = pathOf("FILE", path);
  const folder = flags.files === undefined ? undefined : pathOf("--files", flags.files);
  const keyFile =
    flags.contextKey === undefined ? undefined : pathOf("--context-key", flags.contextKey);
  const origin = await resolveOrigin(flags);
  using _pause =
    folder !== undefined && "urls" in origin ? await pauseRetention(origin.urls) : undefined;
  const contents = await withProgress(`writing ${file}`, (say) =>
    "urls" in origin
      ? backUpRunningCluster(file, origin.urls, progressOf(say))
      : backUpStoppedCluster(file, origin.from, progressOf(say)),
  );
  const copied =
    folder === undefined
      ? undefined
      : await withProgress(`copying files to ${folder}`, () =>
          copyUploadedFiles(file, origin, folder),
        );
  if (keyFile !== undefined) await copyKey(file, keyFile, flags);
  else if (flags.json !== true) note(WITHOUT_KEY);
  if (copied === undefined && flags.json !== true) note(WITHOUT_FILES);
  reportBackup(file, contents, copied, flags.json === true);

  const { faults = [], files = 0 } = copied ?? {};
  const missingCount = faults.filter(({ problem }) => problem === "missing").length;
  if (missingCount > 0) {
    note(
      `warning: ${missingCount} of ${plural(files, "file is", "files are")} missing: the store has lost them, or somebody deleted them meanwhile`,
    );
  }
  if (faults.length > missingCount) {
    throw new TriadError(
      "TRIAD_BACKUP_FAILED",
      `${file} is written, but ${plural(faults.length - missingCount, "file")} could not be copied completely; run the command again, and if that does not help, upload them again`,
    );
  }
  return EXIT.done;
}

const WITHOUT_KEY =
  "backups don't include context.key; if open tasks have a `runtimeContext`, keep that key too, or add --context-key FILE";

/** Copies the key for `runtimeContext`. No HTTP route reveals it, so it must be on this machine. */
async function copyKey(backup: string, keyFile: string, flags: BackupFlags): Promise<void> {
  const { countLockedInBackup } = await import("@triad/coordinator/backup");
  const layers = {
    flags: { dataDir: flags.dataDir },
    env: process.env,
    file: await readConfigFile(process.cwd()),
  };
  const key = findKey(
    flags.from === undefined
      ? [resolveSettings({ dataDir }, layers).dataDir]
      : [flags.from, dirname(resolve(flags.from))],
  );
  if (key === undefined)
    throw new TriadError(
      "TRIAD_CONTEXT_KEY",
      `${backup} is written, but no context.key was found; name the cluster's --data-dir, or set TRIAD_CONTEXT_KEY_FILE`,
    );
  writeKeyFile(keyFile, key);
  const locked = await countLockedInBackup(backup, key);
  note(
    locked === 0
      ? `${keyFile} has the cluster's context.key; keep it apart from the backup`
      : `warning: the key in ${keyFile} does not open the \`runtimeContext\` of all open tasks (${locked} stay locked); is it this cluster's context.key?`,
  );
}

async function resolveOrigin(flags: BackupFlags): Promise<Origin> {
  if (flags.from === undefined) return { urls: await clusterUrls(flags) };
  if (flags.url !== undefined || flags.dataDir !== undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      "--from reads the folder of a stopped cluster; it can't be combined with --url or --data-dir, which name a running one",
    );
  return { from: pathOf("--from", flags.from) };
}

async function copyUploadedFiles(
  file: string,
  origin: Origin,
  folder: string,
): Promise<CheckedFiles> {
  const { backUpFiles, filesOfBackup, folderStore, sourceOf, storeOf } = await import(
    "@triad/coordinator/backup"
  );
  try {
    const source =
      "urls" in origin
        ? filesOfCluster(origin.urls)
        : sourceOf(await storeOf(process.env, locateUploads(origin.from)));
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const referencedFiles = await filesOfBackup(file);
    const faults = await backUpFiles(referencedFiles, source, folderStore(folder));
    return { files: referencedFiles.length, missingFiles: faults.length, faults };
  } catch (cause) {
    const message = `${file} is written, but ${folder} lacks some of its files: ${messageOf(cause)}`;
    throw new TriadError("TRIAD_BACKUP_FAILED", message, { file, folder }, { cause });
  }
}

/** @param from a data directory, or the folder of a coordinator in one */
function locateUploads(from: string): string {
  const nestedFolder = new ClusterFiles(from).filesFolder;
  return existsSync(nestedFolder) || existsSync(join(from, "cluster.json"))
    ? nestedFolder
    : new ClusterFiles(dirname(from)).filesFolder;
}

/** The folder of an existing backup's files. */
export function findFilesFolder(path: string | undefined): string | undefined {
  const folder = path === undefined ? undefined : pathOf("--files", path);
  if (folder !== undefined && statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw new TriadError("TRIAD_BACKUP_NOT_FOUND", `--files ${folder} is not a folder`, {
      file: folder,
    });
  }
  return folder;
}

export function pathOf(name: string, path: string): string {
  const parsed = parsePath(path);
  if (!parsed.ok) throw new TriadError("TRIAD_USAGE", `${name} ${parsed.problem}`);
  return resolve(parsed.value);
}

/** Reports the progress. In a pipe, each update is a new line, so updates are throttled. */
export function progressOf(say: (line: string) => void): Required<BackupProgress> {
  const report = process.stderr.isTTY ? say : throttleProgress(say);
  return {
    written: (bytes) => report(`${megabytes(bytes)} written`),
    checked: (bytes, size) => report(`${megabytes(bytes)} of ${megabytes(size)} checked`),
  };
}

export function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

async function backUpRunningCluster(
  file: string,
  urls: readonly string[],
  progress: BackupProgress,
): Promise<BackupContents> {
  const { writeBackup } = await import("@triad/coordinator/backup");
  return writeBackup(file, () => downloadBackup(urls), progress);
}

/**
 * `from` is one coordinator's folder, or a whole cluster's. In that case the coordinator with the
 * latest end of the log is used.
 */
async function backUpStoppedCluster(
  file: string,
  from: string,
  progress: BackupProgress,
): Promise<BackupContents> {
  const { backupFolder } = await import("@triad/coordinator/backup");
  const [folder = from, ...others] = existsSync(join(from, "cluster.json"))
    ? await listReadableStores(new ClusterFiles(from))
    : [from];
  return backupFolder({ folder, others, file, http: addressesFor(folder), progress });
}

/** The readable folders, the one with the latest end of the log first. */
async function listReadableStores(files: ClusterFiles): Promise<readonly string[]> {
  const { logEnd } = await import("@triad/coordinator/backup");
  refuseRunning(files);
  const coordinators = files.readIdentity()?.coordinators ?? [];
  // With nothing to compare, the backup itself reads the log, and may get past damage in it.
  if (coordinators.length === 1) return coordinators.map(({ id }) => files.storeFolder(id));
  const stores: { readonly folder: string; readonly term: number; readonly index: number }[] = [];
  for (const { id } of coordinators) {
    const folder = files.storeFolder(id);
    try {
      if (existsSync(join(folder, "identity.json"))) stores.push({ folder, ...logEnd(folder) });
      else note(`warning: ${id} is skipped: ${folder} holds no data`);
    } catch (error) {
      note(`warning: ${id} is skipped: ${messageOf(error)}`);
    }
  }
  if (stores.length === 0)
    throw new TriadError(
      "TRIAD_STORE_EMPTY",
      `no coordinator's folder in ${files.dataDir} can be read`,
    );
  if (stores.length * 2 <= coordinators.length)
    note(
      "warning: less than a majority of the coordinators can be read; the backup may lack the latest changes",
    );
  return stores.sort((a, b) => b.term - a.term || b.index - a.index).map(({ folder }) => folder);
}

/** The addresses from the cluster.json beside the folder, if there is one. */
function addressesFor(folder: string): readonly string[] {
  const parentFiles = new ClusterFiles(dirname(folder));
  if (!existsSync(parentFiles.clusterFile)) return [];
  return parentFiles.readIdentity()?.coordinators.map(({ http }) => http) ?? [];
}

const WITHOUT_FILES = "backups don't include uploaded files; if tasks have any, add --files DIR";

export function reportBackup(
  file: string,
  contents: BackupContents,
  copied: CheckedFiles | undefined,
  asJson: boolean,
): void {
  const { cluster, takenAt, index, state, chunks, missingChunks } = contents;
  const bytes = state.bytes + chunks.bytes;
  if (missingChunks > 0)
    note(
      `warning: ${plural(missingChunks, "chunk of a large output is", "chunks of large outputs are")} missing; their tasks are in the backup, their full texts are not`,
    );
  for (const { id, object, problem, reason } of copied?.faults ?? []) {
    note(`the file ${id} (stored as ${object}) is ${problem}${reason ? `: ${reason}` : ""}`);
  }
  const files =
    copied === undefined ? "" : `, and ${plural(copied.files - copied.missingFiles, "file")}`;
  if (asJson)
    json({ file, cluster, takenAt, index, bytes, chunks: chunks.count, missingChunks, ...copied });
  else
    data(
      `${file} has the data of cluster ${cluster} up to entry ${index}: ${megabytes(bytes)}${files}`,
    );
}
