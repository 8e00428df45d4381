/**
 * Watches the files of a team for `triad dev`.
 *
 * - Code counts if the team has loaded it, in any folder. While the team can't be loaded, all code
 *   in these folders and in new ones below them counts, because a file may be missing.
 * - A team may also read other files when it loads, such as prompts. Nothing tells which, so all
 *   text files count that are beside the team's code or one folder below. Two kinds do not, because
 *   each of their writes would restart the agents: results of `triad run`, and files that are
 *   written all the time, such as logs.
 */
import {
  type Dirent,
  existsSync,
  type FSWatcher,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  watch,
} from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { recordFileOf } from "../run/run-record.ts";

const CODE = /\.[cm]?[jt]sx?$/;
const TEXT = /\.(?:json|jsonl|md|txt)$/;
/** Editors write a file in several steps, so wait this long after the first. */
const DEBOUNCE_MS = 150;
/** A text file that changes more often than this is not saved by a person. */
const CHANGES_MAX = 5;
const CHANGES_MS = 10_000;

export interface SourceWatchOptions {
  readonly team: string;
  /** Absolute paths of further files that count, such as `.env`. They need not exist. */
  readonly files?: readonly string[];
  /** The code that the team has loaded, by its URLs. Empty if it can't be loaded. */
  readonly code: () => ReadonlyMap<string, string>;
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
  private codeFolders: ReadonlySet<string> = new Set();
  /** Folders that are watched only for `files`. */
  private readonly extraFolders = new Set<string>();
  /** Each of `files`, by its own path and by the target of its symbolic link. */
  private readonly extraFiles = new Map<string, string>();
  /** The loaded text, by its path. */
  private code: ReadonlyMap<string, string> = new Map();
  private loadedAtMs = 0;
  private readonly changeTimes = new Map<string, number[]>();
  private readonly pending = new Set<string>();
  private timer: NodeJS.Timeout | undefined;
  private isWatchLimitReached = false;

  constructor(options: SourceWatchOptions) {
    this.options = options;
    this.refresh();
  }

  /** Call this after each attempt to load the team. */
  refresh(): void {
    this.code = new Map([...this.options.code()].map(([url, text]) => [fileURLToPath(url), text]));
    this.loadedAtMs = Date.now();
    this.codeFolders = new Set(
      [this.options.team, ...this.code.keys()].map((file) => dirname(file)),
    );
    const teamFolders = [...this.codeFolders, ...[...this.codeFolders].flatMap(listSubfolders)];
    for (const file of this.options.files ?? []) {
      this.extraFiles.set(file, file);
      if (isFile(file)) this.extraFiles.set(realpathSync(file), file);
    }
    const others = [...this.extraFiles.keys()].map((file) => dirname(file));
    for (const folder of others) this.extraFolders.add(folder);
    for (const folder of teamFolders) this.extraFolders.delete(folder);
    for (const folder of [...teamFolders, ...others])
      if (!this.isWatchLimitReached && !this.folders.has(folder)) this.watch(folder);
  }

  /** Reports the code and the named files that were saved while the team first loaded. */
  catchUp(sinceMs: number): void {
    for (const file of [...this.code.keys(), ...(this.options.files ?? [])]) {
      if (isFile(file) && statSync(file).mtimeMs > sinceMs) this.queueChange(file);
    }
  }

  /**
   * Whether the last load has read the file's latest write. A team that generates one of its imports
   * would otherwise reload for ever. A later save counts, even with the same text.
   */
  isLoaded(file: string): boolean {
    if (!this.code.has(file)) return false;
    try {
      const isEarlier = statSync(file).mtimeMs <= this.loadedAtMs;
      return isEarlier && new TextDecoder().decode(readFileSync(file)) === this.code.get(file);
    } catch {
      return false; // The reload says why the file can't be read.
    }
  }

  private watch(folder: string): void {
    try {
      const watcher = watch(folder, (event, name) => {
        if (name === null) return;
        const mayGetCode =
          this.codeFolders.has(folder) || (this.code.size === 0 && !this.extraFolders.has(folder));
        if (event === "rename" && mayGetCode) this.rewatch(join(folder, name));
        if (event === "rename") this.queueMovedCode(join(folder, name));
        this.queueChange(join(folder, name));
      });
      watcher.on("error", () => this.folders.delete(folder)); // the folder was removed
      this.folders.set(folder, watcher);
    } catch (error) {
      const { code = "" } = error as NodeJS.ErrnoException;
      // The folder is gone, or may not be read, so the team does not read it either.
      if (!["ENOSPC", "EMFILE"].includes(code)) return;
      this.isWatchLimitReached = true;
      this.options.unwatched(folder);
    }
  }

  /**
   * A folder that was removed and made again, as git does when it changes the branch, has lost its
   * watcher.
   */
  private rewatch(path: string): void {
    const isFolder =
      statSync(path, { throwIfNoEntry: false })?.isDirectory() === true &&
      (isWatchable(basename(path)) || this.extraFolders.has(path));
    this.folders.get(path)?.close();
    this.folders.delete(path);
    if (!isFolder || this.isWatchLimitReached) return;
    this.watch(path);
    // Written before the watcher was there.
    for (const { name } of readEntries(path)) this.queueChange(join(path, name));
    if (this.code.size === 0) for (const folder of listSubfolders(path)) this.rewatch(folder);
  }

  /** A folder that is moved has no events for its files. */
  private queueMovedCode(folder: string): void {
    for (const file of this.code.keys()) {
      if (file.startsWith(folder + sep) && !existsSync(file)) this.queueChange(file);
    }
  }

  [Symbol.dispose](): void {
    clearTimeout(this.timer);
    for (const watcher of this.folders.values()) watcher.close();
  }

  private queueChange(file: string): void {
    const triggersReload = TEXT.test(file)
      ? !this.isWrittenByPrograms(file)
      : this.code.has(file) || (this.code.size === 0 && CODE.test(file));
    const isNamed = this.extraFiles.has(file);
    if (!isNamed && (!triggersReload || this.extraFolders.has(dirname(file)))) return;
    this.pending.add(this.extraFiles.get(file) ?? file);
    this.timer ??= setTimeout(() => this.flushChanges(), DEBOUNCE_MS);
  }

  private isWrittenByPrograms(file: string): boolean {
    return (
      (this.changeTimes.get(file)?.length ?? 0) >= CHANGES_MAX || existsSync(recordFileOf(file))
    );
  }

  private flushChanges(): void {
    this.timer = undefined;
    const files = [...this.pending];
    this.pending.clear();
    for (const file of files) if (TEXT.test(file)) this.recordChangeTime(file);
    this.options.changed(files);
  }

  private recordChangeTime(file: string): void {
    const nowMs = performance.now();
    const recent = (this.changeTimes.get(file) ?? []).filter((atMs) => atMs > nowMs - CHANGES_MS);
    this.changeTimes.set(file, [...recent, nowMs]);
    if (recent.length + 1 === CHANGES_MAX) this.options.ignored(file);
  }
}

/** False for a pipe, as of `--env-file <(…)`, and for a link that leads nowhere. */
const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

const isWatchable = (folder: string): boolean =>
  folder !== "node_modules" && !folder.startsWith(".");

/** Without packages and hidden folders, such as Triad's own data. */
const listSubfolders = (folder: string): readonly string[] =>
  readEntries(folder)
    .filter((entry) => entry.isDirectory() && isWatchable(entry.name))
    .map(({ name }) => join(folder, name));

function readEntries(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return []; // the folder is gone, or may not be read
  }
}
