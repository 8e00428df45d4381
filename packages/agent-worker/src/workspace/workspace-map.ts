/**
 * The data structure of a workspace: a map from paths to stored files. Pure.
 *
 * - M1: Each entry has the version that set it, and a removed path keeps an entry. So the maps of
 *   steps that ran side by side can be merged: the later change of a path wins.
 * - M2: A user's file is added once for each time that it was sent. An earlier file of the same
 *   name is renamed, and is not lost.
 */
import { posix } from "node:path";
import { type FileView, limits, TriadError } from "@triad/protocol";
import { z } from "zod";
import { HOME } from "./shell.ts";

const PATH_LENGTH_MAX = 512;

/**
 * Prevents path traversal: no segment may be empty, `.` or `..`. Control characters are rejected
 * too.
 */
export const isPath = (path: string): boolean =>
  path.length <= PATH_LENGTH_MAX &&
  path.isWellFormed() &&
  !/\p{Cc}/u.test(path) &&
  path.split("/").every((name) => !/^\.{0,2}$/.test(name));

const count = z.number().int().min(0);
const fileSchema = z.object({
  kind: z.literal("file"),
  /** Empty if the file is, because the store takes no empty files. */
  id: z.string(),
  type: z.string(),
  bytes: count,
  isExecutable: z.exactOptional(z.literal(true)),
  /** The user has sent it, so it does not count for the limit. */
  isUpload: z.exactOptional(z.literal(true)),
});
const contentSchema = z.union([fileSchema, z.object({ kind: z.enum(["folder", "removed"]) })]);
/** `upload` orders the user's files after what they replace, and before any later change. */
const entrySchema = z.object({ content: contentSchema, version: count, upload: count });
const storedSchema = z.object({
  entries: z.array(z.tuple([z.string().refine(isPath), entrySchema])),
  taken: z.array(z.tuple([z.string(), count])),
  missing: z.array(z.string()).default([]),
  bases: z.array(z.string()).default([]),
});

export interface StoredFile {
  readonly kind: "file";
  readonly id: string;
  readonly type: string;
  readonly bytes: number;
  readonly isExecutable?: true;
  readonly isUpload?: true;
}
export type Content = StoredFile | { readonly kind: "folder" | "removed" };

interface Entry {
  readonly content: Content;
  readonly version: number;
  readonly upload: number;
}

export interface WorkspaceMap {
  readonly entries: ReadonlyMap<string, Entry>;
  /** How often each of the user's files has been added. */
  readonly taken: ReadonlyMap<string, number>;
}

export const REMOVED: Content = { kind: "removed" };

export interface StoredMap extends WorkspaceMap {
  /** The ids of earlier maps that the store lacked when this one was written. */
  readonly missing: readonly string[];
  /** The ids of the maps to which it adds its entries, oldest first. */
  readonly bases: readonly string[];
}

export const mapText = (
  { entries, taken }: WorkspaceMap,
  missing: readonly string[] = [],
  bases: readonly string[] = [],
): string =>
  JSON.stringify({
    entries: [...entries],
    taken: [...taken],
    ...(missing.length > 0 && { missing }),
    ...(bases.length > 0 && { bases }),
  });

/**
 * Parses a stored map, or returns undefined. Its paths are untrusted, because any request can set
 * the fact that points to the map.
 */
export function mapOf(json: unknown): StoredMap | undefined {
  const { data } = storedSchema.safeParse(json);
  return data && { ...data, entries: new Map(data.entries), taken: new Map(data.taken) };
}

/** Merges the maps of steps that ran side by side. The later change of a path wins (rule M1). */
export function merged(maps: readonly WorkspaceMap[]): WorkspaceMap {
  const all = maps
    .flatMap(({ entries }) => [...entries])
    .sort(([, a], [, b]) => a.version - b.version || a.upload - b.upload);
  return {
    entries: new Map(all),
    taken: new Map(maps.flatMap(({ taken }) => [...taken]).sort(([, a], [, b]) => a - b)),
  };
}

/** The files and folders that exist, sorted by path. */
export const contentsOf = ({ entries }: WorkspaceMap): ReadonlyMap<string, Content> =>
  new Map(
    [...entries]
      .flatMap(([path, { content }]) =>
        content.kind === "removed" ? [] : [[path, content] as const],
      )
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );

export const foldersOf = (path: string): readonly string[] =>
  [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index));

/** The first free one of `name.1.ext`, `name.2.ext` and so on. */
export function findNumberedPath(path: string, isFree: (path: string) => boolean): string {
  const { dir, name, ext } = posix.parse(path);
  for (let n = 1; ; n++) {
    const numbered = posix.join(dir, `${name}.${n}${ext}`);
    if (isFree(numbered)) return numbered;
  }
}

/**
 * Adds the user's files that the map does not have yet (rule M2).
 * @param uploads all files that the user has sent, oldest first
 */
export function withUploads(map: WorkspaceMap, uploads: readonly FileView[]): WorkspaceMap {
  const [entries, taken, seen] = [
    new Map(map.entries),
    new Map(map.taken),
    new Map<string, number>(),
  ];
  const folders = new Set(
    [...contentsOf(map)].flatMap(([path, { kind }]) => [
      ...foldersOf(path),
      ...(kind === "folder" ? [path] : []),
    ]),
  );
  const put = (path: string, content: Content): void => {
    const { version = 0, upload = 0 } = entries.get(path) ?? {};
    entries.set(path, { content, version, upload: upload + 1 });
  };
  const isFree = (path: string): boolean =>
    !folders.has(path) && (entries.get(path)?.content ?? REMOVED).kind === "removed";
  const putUnderNumberedName = (path: string, content: Content): void =>
    put(findNumberedPath(path, isFree), content);
  for (const { id, name, type, bytes } of uploads) {
    const key = `${id} ${name}`;
    const times = (seen.get(key) ?? 0) + 1;
    seen.set(key, times);
    if (times <= (taken.get(key) ?? 0)) continue;
    taken.set(key, times);
    const path = isPath(name) ? name : "file";
    const before = entries.get(path)?.content;
    if (before?.kind === "file" && before.id !== id) putUnderNumberedName(path, before);
    put(path, { kind: "file", id, type, bytes, isUpload: true });
  }
  // A user, or one of two steps, may have put a file where the other has a folder.
  for (const path of folders) {
    const content = entries.get(path)?.content;
    if (content?.kind !== "file") continue;
    putUnderNumberedName(path, content);
    put(path, { kind: "folder" });
  }
  return { entries, taken };
}

export function withChanges(
  { entries, taken }: WorkspaceMap,
  changes: ReadonlyMap<string, Content>,
  version: number,
): WorkspaceMap {
  const all = new Map([
    ...entries,
    ...[...changes].map(([path, content]) => [path, { content, version, upload: 0 }] as const),
  ]);
  return { entries: all, taken };
}

export const FULL: string = `a workspace may have ${limits.WORKSPACE_BYTES_MAX / 2 ** 20} MiB, and ${limits.WORKSPACE_FILES_MAX} files and folders`;

/**
 * A workspace that is too large after a merge can still shrink.
 * @throws TriadError TRIAD_WORKSPACE_FULL
 */
export function checkSize(before: WorkspaceMap, after: WorkspaceMap): void {
  const measure = (map: WorkspaceMap): readonly [bytes: number, count: number] => {
    const countedEntries = [...contentsOf(map).values()].filter(
      (one) => one.kind !== "file" || one.isUpload !== true,
    );
    return [
      countedEntries.reduce((sum, one) => sum + (one.kind === "file" ? one.bytes : 0), 0),
      countedEntries.length,
    ];
  };
  const [[bytes, files], [bytesBefore, filesBefore]] = [measure(after), measure(before)];
  if (
    bytes > Math.max(bytesBefore, limits.WORKSPACE_BYTES_MAX) ||
    files > Math.max(filesBefore, limits.WORKSPACE_FILES_MAX)
  )
    throw new TriadError("TRIAD_WORKSPACE_FULL", FULL);
}

/** @throws TriadError TRIAD_WORKSPACE_PATH */
export function pathOf(rawPath: string): string {
  const path =
    typeof rawPath === "string" ? posix.relative(HOME, posix.resolve(HOME, rawPath)) : "";
  if (isPath(path)) return path;
  const rule = `a path is relative, stays in the workspace, and has at most ${PATH_LENGTH_MAX} characters`;
  throw new TriadError(
    "TRIAD_WORKSPACE_PATH",
    `${JSON.stringify(String(rawPath).slice(0, 80))} is not possible: ${rule}`,
  );
}
