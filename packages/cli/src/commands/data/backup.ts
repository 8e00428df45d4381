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
  FileSource,
} from "@triad/coordinator/backup";
import { type ErrorCode, messageOf, plural, TriadError } from "@triad/protocol/words";
import { downloadBackup, filesOfCluster, pauseRetention } from "../../backups/cluster-source.ts";
import { findKey, readKeyFile, writeKeyFile } from "../../backups/context-key-copy.ts";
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
  /** Absent if the files go into the backup. */
  readonly files?: string | false;
  readonly contextKey?: string;
  readonly json?: boolean;
}

export interface CheckedFiles extends CopiedFiles {
  /** Those of the missing files that the source has, but not intact. */
  readonly damagedFiles: number;
  readonly faults: readonly FileFault[];
}

/** A running cluster, or the folder of a stopped one. */
type Origin = { readonly urls: readonly string[] } | { readonly from: string };

export async function runBackup(path: string, flags: BackupFlags): Promise<number> {
  const file = pathOf("FILE", path);
  const folder = typeof flags.files === "string" ? pathOf("--files", flags.files) : undefined;
  const withFiles = flags.files === undefined;
  const keyFile =
    flags.contextKey === undefined ? undefined : pathOf("--context-key", flags.contextKey);
  const origin = await resolveOrigin(flags);
  using _pause =
    folder !== undefined && "urls" in origin ? await pauseRetention(origin.urls) : undefined;
  const contents = await withProgress(`writing ${file}`, (say) =>
    "urls" in origin
      ? backUpRunningCluster(file, origin.urls, withFiles, progressOf(say))
      : backUpStoppedCluster(file, origin.from, withFiles, progressOf(say)),
  );
  const copied =
    folder === undefined
      ? readPackedFiles(contents)
      : await withProgress(`copying files to ${folder}`, () =>
          copyUploadedFiles(file, origin, folder),
        );
  reportBackup(file, contents, copied, flags.json === true);
  const key = keyFile === undefined ? findKey([]) : await keepKey(file, keyFile, flags);

  if (copied !== undefined) checkCopiedFiles(file, origin, copied);
  // A coordinator of the previous release sends no files.
  else if (withFiles)
    await requireNoFiles(
      file,
      "TRIAD_BACKUP_FAILED",
      "the coordinator has not sent; add --files DIR",
    );
  await requireKey(file, key);
  return EXIT.done;
}

/** The files in the backup itself. Undefined if it was made without them. */
export function readPackedFiles({ files }: BackupContents): CheckedFiles | undefined {
  if (files === undefined) return undefined;
  const { count, missing, damaged, faults } = files;
  return { files: count, missingFiles: missing + damaged, damagedFiles: damaged, faults };
}

/** Call this for a backup without its files. */
export async function requireNoFiles(file: string, code: ErrorCode, why: string): Promise<void> {
  const { length } = await (await import("@triad/coordinator/backup")).filesOfBackup(file);
  if (length > 0) throw new TriadError(code, `${file} names ${plural(length, "file")} that ${why}`);
}

function checkCopiedFiles(file: string, origin: Origin, copied: CheckedFiles): void {
  const { files, missingFiles, damagedFiles } = copied;
  if (damagedFiles > 0) {
    throw new TriadError(
      "TRIAD_BACKUP_FAILED",
      `${file} is written, but ${plural(damagedFiles, "file")} could not be copied completely; run the command again, and if that does not help, upload them again`,
    );
  }
  if (missingFiles === 0) return;
  const missing = `${missingFiles} of ${plural(files, "file is", "files are")} missing`;
  // A stopped cluster deletes nothing meanwhile.
  if ("from" in origin)
    throw new TriadError(
      "TRIAD_BACKUP_FAILED",
      `${file} is written, but ${missing}; if the cluster used TRIAD_FILES, set it for this command too`,
    );
  note(`warning: ${missing}: the store has lost them, or somebody deleted them meanwhile`);
}

/**
 * Copies the key for `runtimeContext` into its file, and returns it. No HTTP route reveals the key,
 * so on another machine the file must have it already.
 */
async function keepKey(backup: string, keyFile: string, flags: BackupFlags): Promise<string> {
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
  if (key === undefined && existsSync(keyFile)) return readKeyFile(keyFile);
  if (key === undefined)
    throw new TriadError(
      "TRIAD_CONTEXT_KEY",
      `${backup} is written, but no context.key was found; name the cluster's --data-dir, or set TRIAD_CONTEXT_KEY_FILE`,
    );
  writeKeyFile(keyFile, key);
  note(`${keyFile} has the cluster's context.key; keep it apart from the backup`);
  return key;
}

/** @param key the one that the operator keeps outside the data directory, if any */
async function requireKey(backup: string, key: string | undefined): Promise<void> {
  const { countLockedInBackup } = await import("@triad/coordinator/backup");
  const locked = await countLockedInBackup(backup, key);
  if (locked === 0) return;
  const problem =
    key === undefined
      ? "backups don't include it; say where it is kept, with --context-key FILE or TRIAD_CONTEXT_KEY_FILE"
      : "the given key is a different one";
  throw new TriadError(
    "TRIAD_CONTEXT_KEY",
    `${backup} is written, but ${plural(locked, "open task needs", "open tasks need")} the cluster's context.key for the \`runtimeContext\`, and ${problem}`,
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
  const { backUpFiles, filesOfBackup, folderStore } = await import("@triad/coordinator/backup");
  try {
    const source =
      "urls" in origin ? filesOfCluster(origin.urls) : await filesOfFolder(origin.from);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const referencedFiles = await filesOfBackup(file);
    const faults = await backUpFiles(referencedFiles, source, folderStore(folder));
    return countFaults(referencedFiles.length, faults);
  } catch (cause) {
    const message = `${file} is written, but ${folder} lacks some of its files: ${messageOf(cause)}`;
    throw new TriadError("TRIAD_BACKUP_FAILED", message, { file, folder }, { cause });
  }
}

export const countFaults = (files: number, faults: readonly FileFault[]): CheckedFiles => ({
  files,
  missingFiles: faults.length,
  damagedFiles: faults.filter(({ problem }) => problem !== "missing").length,
  faults,
});

async function filesOfFolder(from: string): Promise<FileSource> {
  const { sourceOf, storeOf } = await import("@triad/coordinator/backup");
  return sourceOf(await storeOf(process.env, locateUploads(from)));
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
  withFiles: boolean,
  progress: BackupProgress,
): Promise<BackupContents> {
  const { writeBackup } = await import("@triad/coordinator/backup");
  return writeBackup(file, () => downloadBackup(urls, withFiles), progress);
}

/**
 * `from` is one coordinator's folder, or a whole cluster's. In that case the coordinator with the
 * latest end of the log is used.
 */
async function backUpStoppedCluster(
  file: string,
  from: string,
  withFiles: boolean,
  progress: BackupProgress,
): Promise<BackupContents> {
  const { backupFolder } = await import("@triad/coordinator/backup");
  const [folder = from, ...others] = existsSync(join(from, "cluster.json"))
    ? await listReadableStores(new ClusterFiles(from))
    : [from];
  const files = withFiles ? await filesOfFolder(from) : undefined;
  return backupFolder({ folder, others, file, files, http: addressesFor(folder), progress });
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

export function reportBackup(
  file: string,
  contents: BackupContents,
  copied: CheckedFiles | undefined,
  asJson: boolean,
): void {
  const { cluster, takenAt, index, state, chunks, missingChunks } = contents;
  const bytes = state.bytes + chunks.bytes + (contents.files?.bytes ?? 0);
  if (missingChunks > 0)
    note(
      `warning: ${plural(missingChunks, "chunk of a large output is", "chunks of large outputs are")} missing; their tasks are in the backup, their full texts are not`,
    );
  for (const { id, object, problem, reason } of copied?.faults ?? []) {
    note(`the file ${id} (stored as ${object}) is ${problem}${reason ? `: ${reason}` : ""}`);
  }
  const files =
    copied === undefined ? "" : `, with ${plural(copied.files - copied.missingFiles, "file")}`;
  if (asJson)
    json({ file, cluster, takenAt, index, bytes, chunks: chunks.count, missingChunks, ...copied });
  else
    data(
      `${file} has the data of cluster ${cluster} up to entry ${index}: ${megabytes(bytes)}${files}`,
    );
}
