/**
 * The format of a backup file. A backup is a tar archive, so that an operator can look into it:
 *
 *     triad-backup.json    the format; first, so that a newer one is refused before anything else is read
 *     records/<n>          format 2: the records of the state at one checkpoint (log/disk/record-copy.ts)
 *     state.mdb            format 1: the same as a file of lmdb
 *     chunks/<sha256>      each chunk of a large output that the state refers to
 *     files/<sha256>       each uploaded or generated file, unless the backup was made without them
 *     contents.json        the origin of the backup, and the SHA-256 and length of each part
 *     contents.sha256      SHA-256 of contents.json
 *
 * The descriptions come last because a backup is written in one pass, while its parts are being
 * read.
 */
import { FEATURE_LEVEL, isToken, TriadError } from "@triad/protocol";

export const PARTS = {
  head: "triad-backup.json",
  state: "state.mdb",
  records: "records/",
  chunks: "chunks/",
  files: "files/",
  contents: "contents.json",
  contentsDigest: "contents.sha256",
} as const;

/** The newest version of the archive's format. */
const BACKUP_FORMAT = 2;
/** A longer description is treated as damaged. */
export const DESCRIPTION_BYTES_MAX: number = 1024 * 1024;

/** Where a backup comes from. */
export interface BackupOrigin {
  readonly cluster: string;
  /** The addresses of the cluster's coordinators, in order. Empty if unknown. */
  readonly http: readonly string[];
  /** The number of voters. */
  readonly coordinators: number;
}

export interface BackupContents extends BackupOrigin {
  /** ISO 8601 */
  readonly takenAt: string;
  /** The last entry applied to the state. */
  readonly index: number;
  readonly term: number;
  readonly state: { readonly bytes: number; readonly sha256: string };
  /** `sha256` is the hash of all chunk names, concatenated. Each chunk's name is its own hash. */
  readonly chunks: { readonly count: number; readonly bytes: number; readonly sha256: string };
  /** Chunks that the state refers to but the source did not have. */
  readonly missingChunks: number;
  /** Absent if the backup was made without its files. */
  readonly files?: PackedFiles;
}

export interface FileProblem {
  readonly problem: "missing" | "cut" | "changed" | "unreadable";
  readonly reason?: string;
}

export interface FileFault extends FileProblem {
  readonly id: string;
  readonly object: string;
  readonly bytes: number;
}

export interface PackedFiles {
  /** The files that the state refers to. */
  readonly count: number;
  /** The size of the parts, and the hash of their names, concatenated. */
  readonly bytes: number;
  readonly sha256: string;
  /** The files that the source did not have, and those that it did not deliver intact. */
  readonly missing: number;
  readonly damaged: number;
  /** The first of those. */
  readonly faults: readonly FileFault[];
}

/** @param level the feature level of the state */
export function headText(format: 1 | 2, level: number): string {
  return `${JSON.stringify({ format, level })}\n`;
}

export function invalidBackup(file: string, why: string, cause?: unknown): TriadError {
  return new TriadError(
    "TRIAD_BACKUP_INVALID",
    `${file} can't be restored: ${why}`,
    { file, why },
    { cause },
  );
}

/** Throws TRIAD_BACKUP_NEWER or TRIAD_BACKUP_INVALID if this version can't read the backup. */
export function checkHead(file: string, text: string): void {
  const { format, level } = parseObject(text);
  if (typeof format !== "number" || typeof level !== "number")
    throw invalidBackup(file, `its ${PARTS.head} is damaged`);
  if (format > BACKUP_FORMAT || level > FEATURE_LEVEL) {
    const details = { format, level };
    throw new TriadError(
      "TRIAD_BACKUP_NEWER",
      `${file} was written by a newer version of Triad; restore it with that version`,
      details,
    );
  }
}

export function parseContents(file: string, text: string): BackupContents {
  const contents = parseObject(text);
  if (isContents(contents)) return contents;
  throw invalidBackup(file, `its ${PARTS.contents} is damaged`);
}

function parseObject(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}

const isCount = (value: unknown): value is number =>
  typeof value === "number" && Number.isSafeInteger(value) && value >= 0;

function isPart(value: unknown): boolean {
  return (
    typeof value === "object" &&
    value !== null &&
    "bytes" in value &&
    isCount(value.bytes) &&
    "sha256" in value
  );
}

function isContents(
  value: Readonly<Record<string, unknown>>,
): value is BackupContents & Readonly<Record<string, unknown>> {
  const { cluster, http, coordinators, takenAt, index, term, state, chunks, missingChunks } = value;
  return (
    typeof cluster === "string" &&
    isToken(cluster) &&
    Array.isArray(http) &&
    http.every((url) => typeof url === "string" && URL.canParse(url)) &&
    isCount(coordinators) &&
    coordinators > 0 &&
    typeof takenAt === "string" &&
    [index, term, missingChunks].every(isCount) &&
    isPart(state) &&
    isPart(chunks) &&
    (value["files"] === undefined || isPart(value["files"]))
  );
}
