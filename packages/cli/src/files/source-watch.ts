/**
 * Watches the files of a team for `triad dev`.
 *
 * - Code counts if the team has loaded it, in any folder. While the team can't be loaded, all code
 *   in these folders counts, because a file may be missing.
 * - A team may also read other files when it loads, such as prompts. Nothing tells which, so all
 *   text files count that are beside the team's code or one folder below. Two kinds do not, because
 *   each of their writes would restart the agents: results of `triad run`, and files that are
 *   written all the time, such as logs.
 */
import { type Dirent, existsSync, type FSWatcher, readdirSync, statSync, watch } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { recordFileOf } from "../run/run-record.ts";

const CODE = /\.[cm]?[jt]sx?$/;
const TEXT = /\.(?:json|jsonl|md|txt)$/;
/** Editors write a file in several steps, so wait this long after the first. */
const SETTLE_MS = 150;
/** A text file that changes more often than this is not saved by a person. */
const CHANGES_MAX = 5;
const CHANGES_MS = 10_000;

export interface SourceWatchOptions {
  readonly team: string;
  /** Absolute paths of further files that count, such as `.env`. They need not exist. */
  readonly files?: readonly string[];
  /** URLs of the code that the team has loaded. Empty if it can't be loaded. */
  readonly code: () => readonly string[];
  readonly changed: (files: readonly string[]) => void;
  /** The file changes too often, and does not count any more. */
  readonly ignored: (file: string) => void;
  /**
   * Changes in this folder and further ones can't be noticed, because the system's limit of watched
   * folders is reached.
   */
  readonly unwatched: (folder: string) => void;
}

export class SourceWatch implements Disposable {
  private readonly options: SourceWatchOptions;
  private readonly folders = new Map<string, FSWatcher>();
  /** Folders of the team's code. Folders directly below them are watched too. */
  private beside: ReadonlySet<string> = new Set();
  /** Folders that are watched only for `files`. */
  private readonly outside = new Set<string>();
  private code: ReadonlySet<string> = new Set();
  private readonly changes = new Map<string, number[]>();
  private readonly pending = new Set<string>();
  private timer: NodeJS.Timeout | undefined;
  private isFull = false;

  constructor(options: SourceWatchOptions) {
    this.options = options;
    this.refresh();
  }

  /** Call this after each attempt to load the team. */
  refresh(): void {
    this.code = new Set(this.options.code().map((url) => fileURLToPath(url)));
    this.beside = new Set([this.options.team, ...this.code].map((file) => dirname(file)));
    const own = [...this.beside, ...[...this.beside].flatMap(foldersIn)];
    const others = (this.options.files ?? []).map((file) => dirname(file));
    for (const folder of others) this.outside.add(folder);
    for (const folder of own) this.outside.delete(folder);
    for (const folder of [...own, ...others])
      if (!this.isFull && !this.folders.has(folder)) this.watch(folder);
  }

  /** Reports the code and the named files that were saved while the team first loaded. */
  catchUp(sinceMs: number): void {
    for (const file of [...this.code, ...(this.options.files ?? [])]) {
      const savedMs = statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
      if (savedMs > sinceMs) this.note(file);
    }
  }

  private watch(folder: string): void {
    try {
      const watcher = watch(folder, (event, name) => {
        if (name === null) return;
        if (event === "rename" && this.beside.has(folder)) this.renew(join(folder, name));
        this.note(join(folder, name));
      });
      watcher.on("error", () => this.folders.delete(folder)); // the folder was removed
      this.folders.set(folder, watcher);
    } catch (error) {
      const { code = "" } = error as NodeJS.ErrnoException;
      // The folder is gone, or may not be read, so the team does not read it either.
      if (!["ENOSPC", "EMFILE"].includes(code)) return;
      this.isFull = true;
      this.options.unwatched(folder);
    }
  }

  /**
   * A folder that was removed and made again, as git does when it changes the branch, has lost its
   * watcher.
   */
  private renew(path: string): void {
    const isFolder =
      statSync(path, { throwIfNoEntry: false })?.isDirectory() === true &&
      isWatchable(basename(path));
    this.folders.get(path)?.close();
    this.folders.delete(path);
    if (!isFolder || this.isFull) return;
    this.watch(path);
    // Written before the watcher was there.
    for (const { name } of entriesOf(path)) this.note(join(path, name));
  }

  [Symbol.dispose](): void {
    clearTimeout(this.timer);
    for (const watcher of this.folders.values()) watcher.close();
  }

  private note(file: string): void {
    const counts = TEXT.test(file)
      ? !this.isWrittenByPrograms(file)
      : this.code.has(file) || (this.code.size === 0 && CODE.test(file));
    const isNamed = this.options.files?.includes(file) === true;
    if (!isNamed && (!counts || this.outside.has(dirname(file)))) return;
    this.pending.add(file);
    this.timer ??= setTimeout(() => this.settle(), SETTLE_MS);
  }

  private isWrittenByPrograms(file: string): boolean {
    return (this.changes.get(file)?.length ?? 0) >= CHANGES_MAX || existsSync(recordFileOf(file));
  }

  private settle(): void {
    this.timer = undefined;
    const files = [...this.pending];
    this.pending.clear();
    for (const file of files) if (TEXT.test(file)) this.count(file);
    this.options.changed(files);
  }

  private count(file: string): void {
    const nowMs = performance.now();
    const recent = (this.changes.get(file) ?? []).filter((atMs) => atMs > nowMs - CHANGES_MS);
    this.changes.set(file, [...recent, nowMs]);
    if (recent.length + 1 === CHANGES_MAX) this.options.ignored(file);
  }
}

const isWatchable = (folder: string): boolean =>
  folder !== "node_modules" && !folder.startsWith(".");

/** Without packages and hidden folders, such as Triad's own data. */
const foldersIn = (folder: string): readonly string[] =>
  entriesOf(folder)
    .filter((entry) => entry.isDirectory() && isWatchable(entry.name))
    .map(({ name }) => join(folder, name));

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return []; // the folder is gone, or may not be read
  }
}
