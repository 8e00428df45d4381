/** `triad backup FILE`: writes everything that a cluster has accepted to one file. The source is the running cluster, or the folders of a stopped one. */
import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { BackupContents, BackupProgress } from "@triad/coordinator/backup";
import { errorFromBody, messageOf, TriadError } from "@triad/protocol/words";
import { ClusterFiles } from "../cluster/cluster-files.ts";
import { refuseRunning } from "../cluster/preflight.ts";
import { apiToken } from "../configuration.ts";
import { clusterUrls } from "../connect.ts";
import { EXIT } from "../exit-code.ts";
import { data, json, note } from "../output.ts";
import { withProgress } from "../progress.ts";
import { parsePath } from "../values.ts";

export interface BackupFlags {
  readonly url?: string;
  readonly dataDir?: string;
  readonly from?: string;
  readonly json?: boolean;
}

export async function runBackup(word: string, flags: BackupFlags): Promise<number> {
  const file = pathOf("FILE", word);
  const write = await writerOf(file, flags);
  const contents = await withProgress(`writing ${file}`, (say) => write(progressOf(say)));
  report(file, contents, flags.json === true);
  return EXIT.done;
}

/** Checks the flags and returns the function that writes the backup. */
async function writerOf(file: string, flags: BackupFlags): Promise<(progress: BackupProgress) => Promise<BackupContents>> {
  if (flags.from === undefined) {
    const urls = await clusterUrls(flags);
    return (progress) => fromCluster(file, urls, progress);
  }
  if (flags.url !== undefined || flags.dataDir !== undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      "--from reads the folder of a stopped cluster; it can't be combined with --url or --data-dir, which name a running one",
    );
  const from = pathOf("--from", flags.from);
  return (progress) => fromFolder(file, from, progress);
}

function pathOf(name: string, word: string): string {
  const parsed = parsePath(word);
  if (!parsed.ok) throw new TriadError("TRIAD_USAGE", `${name} ${parsed.problem}`);
  return resolve(parsed.value);
}

/** Progress is shown on a terminal only. In a pipe, each update would be a line. */
export function progressOf(say: (line: string) => void): Required<BackupProgress> {
  const shown = process.stderr.isTTY ? say : () => undefined;
  return {
    written: (bytes) => shown(`${megabytes(bytes)} written`),
    checked: (bytes, size) => shown(`${megabytes(bytes)} of ${megabytes(size)} checked`),
  };
}

export function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

async function fromCluster(file: string, urls: readonly string[], progress: BackupProgress): Promise<BackupContents> {
  const { writeBackup } = await import("@triad/coordinator/backup");
  return writeBackup(file, () => ask(urls), progress);
}

/** Returns the backup from the first coordinator that delivers one. If none does, throws the last refusal. */
async function ask(urls: readonly string[]): Promise<AsyncIterable<Uint8Array>> {
  const token = apiToken();
  const headers: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };
  let refusal = new TriadError(
    "TRIAD_CLUSTER_UNREACHABLE",
    `no coordinator answers at ${urls.join(", ")}; to back up a stopped cluster, use --from DIR`,
  );
  for (const url of urls) {
    const response = await fetch(new URL("/v1/backup", url), { headers }).catch(() => undefined);
    if (response === undefined) continue;
    if (response.ok && response.body !== null) return response.body;
    refusal = await refusalOf(response);
    if (!refusal.retryable) break;
  }
  throw refusal;
}

async function refusalOf(response: Response): Promise<TriadError> {
  const body: unknown = await response.json().catch(() => undefined);
  const error = typeof body === "object" && body !== null && "error" in body ? body.error : undefined;
  if (typeof error === "object" && error !== null && "code" in error && "message" in error)
    return errorFromBody({ code: String(error.code), message: String(error.message) });
  return new TriadError("TRIAD_BACKUP_FAILED", `${response.url} answered with status ${response.status}`);
}

/** `from` is one coordinator's folder, or a whole cluster's. In that case the coordinator with the latest end of the log is used. */
async function fromFolder(file: string, from: string, progress: BackupProgress): Promise<BackupContents> {
  const { backupFolder } = await import("@triad/coordinator/backup");
  const [folder = from, ...others] = existsSync(join(from, "cluster.json")) ? await foldersIn(new ClusterFiles(from)) : [from];
  return backupFolder({ folder, others, file, http: addressesFor(folder), progress });
}

/** The readable folders, the one with the latest end of the log first. */
async function foldersIn(files: ClusterFiles): Promise<readonly string[]> {
  const { logEnd } = await import("@triad/coordinator/backup");
  refuseRunning(files);
  const coordinators = files.readIdentity()?.coordinators ?? [];
  const found: { readonly folder: string; readonly term: number; readonly index: number }[] = [];
  for (const { id } of coordinators) {
    const folder = files.storeFolder(id);
    try {
      if (existsSync(join(folder, "identity.json"))) found.push({ folder, ...logEnd(folder) });
      else note(`warning: ${id} is skipped: ${folder} holds no data`);
    } catch (error) {
      note(`warning: ${id} is skipped: ${messageOf(error)}`);
    }
  }
  if (found.length === 0) throw new TriadError("TRIAD_STORE_EMPTY", `no coordinator's folder in ${files.dataDir} can be read`);
  if (found.length * 2 <= coordinators.length)
    note("warning: less than a majority of the coordinators can be read; the backup may lack the latest changes");
  return found.sort((a, b) => b.term - a.term || b.index - a.index).map(({ folder }) => folder);
}

/** The addresses from the cluster.json beside the folder, if there is one. */
function addressesFor(folder: string): readonly string[] {
  const beside = new ClusterFiles(dirname(folder));
  if (!existsSync(beside.clusterFile)) return [];
  return beside.readIdentity()?.coordinators.map(({ http }) => http) ?? [];
}

const WITHOUT_FILES =
  "a backup has no uploaded files; if tasks have any, copy the folder `files` of the data directory, or the bucket, now";

function report(file: string, contents: BackupContents, asJson: boolean): void {
  const { cluster, takenAt, index, state, chunks, missingChunks } = contents;
  if (missingChunks > 0)
    note(`warning: ${missingChunks} chunks of large outputs are missing; their tasks are in the backup, their full texts are not`);
  if (!asJson) note(WITHOUT_FILES);
  if (asJson) json({ file, cluster, takenAt, index, bytes: state.bytes + chunks.bytes, chunks: chunks.count, missingChunks });
  else data(`${file} has the data of cluster ${cluster} up to entry ${index}: ${megabytes(state.bytes + chunks.bytes)}`);
}
