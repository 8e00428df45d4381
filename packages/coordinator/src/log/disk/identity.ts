/**
 * The identity of this coordinator: its cluster, node and first membership. It is written when the
 * folder is created; only its feature level ever changes. A node id belongs to one data folder
 * forever, so a folder without its identity is no longer that node.
 */
import { TriadError } from "@triad/protocol";
import type { ConfState } from "../../raft/types.ts";
import type { Disk } from "./wal/wal-disk.ts";

const IDENTITY_NAME = "identity.json";
const TEMPORARY_NAME = "identity.tmp";
/**
 * Format of the whole folder. 3: feature level 0, the first release. 4: a higher feature level,
 * which the identity names. The first release refuses such a folder because of this number.
 */
const FORMAT = { level0: 3, levels: 4 } as const;
const IDENTITY_BYTES_MAX: number = 64 * 1024;

export interface Identity {
  readonly cluster: string;
  /** The uuid of this data folder. */
  readonly node: string;
  /** The node's Raft id. */
  readonly raftId: number;
  /** The first membership of the cluster, the same at every coordinator. */
  readonly confState: ConfState;
  /** The highest feature level of anything in the folder. Absent: 0. */
  readonly level?: number;
}

/**
 * Returns the folder's identity, or undefined if it has none. Throws TRIAD_STORE_CORRUPT if it
 * can't be parsed, and TRIAD_DATA_DIR_FOREIGN if it has another format.
 */
export function readIdentity(disk: Disk, folder: string): Identity | undefined {
  if (!disk.list(folder).includes(IDENTITY_NAME)) return undefined;
  const path = `${folder}/${IDENTITY_NAME}`;
  const file = disk.open(path, "read");
  let text: string;
  try {
    text = new TextDecoder().decode(file.read(0, Math.min(file.size(), IDENTITY_BYTES_MAX)));
  } finally {
    file.close();
  }
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    value = undefined;
  }
  const identity = parseIdentity(value);
  if (identity !== undefined) return identity;
  const format = readFormat(value);
  if (format !== undefined && format !== FORMAT.level0 && format !== FORMAT.levels) {
    throw new TriadError(
      "TRIAD_DATA_DIR_FOREIGN",
      `${folder} has format ${format}, but this version of Triad reads formats ${FORMAT.level0} and ${FORMAT.levels}. Use another folder, or the version that wrote it.`,
      { folder, found: { format }, wanted: { format: FORMAT.levels } },
    );
  }
  throw new TriadError(
    "TRIAD_STORE_CORRUPT",
    `${path} is damaged, so this coordinator has no identity. Replace the coordinator; do not write the file by hand.`,
    {
      file: path,
    },
  );
}

/** Writes the identity of a new folder. */
export function writeIdentity(disk: Disk, folder: string, identity: Identity): void {
  if (disk.list(folder).includes(IDENTITY_NAME))
    throw new Error(`${folder} has an identity already`);
  replaceIdentity(disk, folder, identity);
}

/**
 * Writes a temporary file, flushes it, renames it and flushes the folder. After a crash, either the
 * old or the new identity is complete.
 */
export function replaceIdentity(disk: Disk, folder: string, identity: Identity): void {
  const temporary = `${folder}/${TEMPORARY_NAME}`;
  if (disk.list(folder).includes(TEMPORARY_NAME)) disk.remove(temporary);
  const file = disk.open(temporary, "create");
  try {
    const format = (identity.level ?? 0) === 0 ? FORMAT.level0 : FORMAT.levels;
    file.write(
      0,
      new TextEncoder().encode(`${JSON.stringify({ format, ...identity }, undefined, 2)}\n`),
    );
    file.fdatasyncSync();
  } finally {
    file.close();
  }
  disk.rename(temporary, `${folder}/${IDENTITY_NAME}`);
  disk.syncFolder(folder);
}

/** Throws TRIAD_DATA_DIR_FOREIGN if the folder belongs to another cluster or another node. */
export function assertSameIdentity(
  folder: string,
  actual: Identity,
  expected: { readonly cluster: string; readonly node?: string },
): void {
  const actualOwner =
    actual.cluster !== expected.cluster
      ? `cluster ${actual.cluster}`
      : actual.node !== (expected.node ?? actual.node)
        ? `node ${actual.node}`
        : "";
  if (actualOwner === "") return;
  const expectedOwner =
    actual.cluster !== expected.cluster ? `cluster ${expected.cluster}` : `node ${expected.node}`;
  throw new TriadError(
    "TRIAD_DATA_DIR_FOREIGN",
    `${folder} belongs to ${actualOwner}, not to ${expectedOwner}. Use another folder, or start ${actualOwner}.`,
    {
      folder,
      found: { cluster: actual.cluster, node: actual.node },
    },
  );
}

function isIdList(value: unknown): value is number[] {
  return Array.isArray(value) && value.every((id) => Number.isSafeInteger(id) && id > 0);
}

/** Parses a membership from JSON. Returns undefined if it is invalid. */
export function parseConfState(value: unknown): ConfState | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const fields: Record<string, unknown> = { ...value };
  const { voters, learners, votersOutgoing, learnersNext, autoLeave } = fields;
  if (
    !isIdList(voters) ||
    voters.length === 0 ||
    !isIdList(learners) ||
    !isIdList(votersOutgoing) ||
    !isIdList(learnersNext)
  )
    return undefined;
  if (typeof autoLeave !== "boolean") return undefined;
  return { voters, learners, votersOutgoing, learnersNext, autoLeave };
}

/** The format that the file names, even if the rest is invalid. */
function readFormat(value: unknown): number | undefined {
  if (typeof value !== "object" || value === null || !("format" in value)) return undefined;
  return typeof value.format === "number" ? value.format : undefined;
}

function parseIdentity(value: unknown): Identity | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const fields: Record<string, unknown> = { ...value };
  const confState = parseConfState(fields.confState);
  const { format, cluster, node, raftId, level } = fields;
  if (typeof cluster !== "string" || cluster === "" || typeof node !== "string" || node === "")
    return undefined;
  if (
    typeof raftId !== "number" ||
    !Number.isSafeInteger(raftId) ||
    raftId <= 0 ||
    confState === undefined
  )
    return undefined;
  if (format === FORMAT.level0) return { cluster, node, raftId, confState };
  if (
    format !== FORMAT.levels ||
    typeof level !== "number" ||
    !Number.isSafeInteger(level) ||
    level <= 0
  )
    return undefined;
  return { cluster, node, raftId, confState, level };
}
