/**
 * A lock that records its holder's process: a folder with one file in it. If that process is gone,
 * the lock is free.
 *
 * - L1: The folder is filled before it is renamed to the lock's path, and a rename never replaces a
 *   non-empty folder. So only one of several contenders gets the lock, and nobody sees it without
 *   its holder.
 * - L2: A stale lock is first renamed away and then checked again. If a live process took it in
 *   between, it is renamed back. A holder that releases the lock at that moment waits until it is
 *   back.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readJson } from "../files/durable-file.ts";
import { identityOf, isAlive, type ProcessIdentity } from "./process-identity.ts";

/** A lock that is still contended after this many tries belongs to an active process. */
const TRIES_MAX = 3;
const HOLDER = "holder.json";
/** Another process that checks the lock (L2) moves it away for microseconds only. */
const MOVED_TRIES_MAX = 20;
const MOVED_BACKOFF_MS = 1;

/**
 * Takes the lock; disposing the returned value releases it. `busy` creates the error for a lock
 * that is held. The parent folder must exist.
 */
export function takeProcessLock(
  path: string,
  busy: (pid: number | undefined) => Error,
): Disposable {
  const candidate = createTempPath(path);
  mkdirSync(candidate);
  try {
    const nonce = randomBytes(8).toString("hex");
    writeFileSync(
      join(candidate, HOLDER),
      JSON.stringify({ ...(identityOf(process.pid) ?? { pid: process.pid, start: "" }), nonce }),
    );
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      if (tryRename(candidate, path)) return { [Symbol.dispose]: () => release(path, nonce) }; // L1
      const lockId = readLockId(path);
      const holder = readHolder(path);
      if (holder !== undefined && isAlive(holder)) throw busy(holder.pid);
      // Unchanged since before the read, so the holder that was read belongs to this very lock.
      if (lockId !== undefined && lockId === readLockId(path)) removeStaleLock(path, busy);
    }
  } finally {
    remove(candidate);
  }
  throw busy(undefined);
}

export function isLockHeld(path: string): boolean {
  const holder = readHolder(path);
  return holder !== undefined && isAlive(holder);
}

const createTempPath = (path: string): string =>
  `${path}.${process.pid}-${randomBytes(4).toString("hex")}`;
const remove = (path: string): void => rmSync(path, { recursive: true, force: true });

/** Renames the lock before it deletes it, so that no contender sees it without its holder. */
function release(path: string, nonce: string): void {
  const tempPath = createTempPath(path);
  for (let tries = 0; tries < MOVED_TRIES_MAX; tries++) {
    if (readNonce(path) === nonce && tryRename(path, tempPath)) {
      remove(tempPath);
      return;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, MOVED_BACKOFF_MS);
  }
}

/** Removes a stale lock. It is renamed back if a live process has taken it meanwhile (L2). */
function removeStaleLock(path: string, busy: (pid: number | undefined) => Error): void {
  const tempPath = createTempPath(path);
  if (!tryRename(path, tempPath)) return;
  const holder = readHolder(tempPath);
  if (holder !== undefined && isAlive(holder)) {
    tryRename(tempPath, path);
    throw busy(holder.pid);
  }
  remove(tempPath);
}

/** The lock is held, or it is gone. ENOTDIR: an earlier version left a plain file as its lock. */
const NOT_MOVED: ReadonlySet<unknown> = new Set(["ENOTEMPTY", "EEXIST", "ENOTDIR", "ENOENT"]);

function tryRename(from: string, to: string): boolean {
  try {
    renameSync(from, to);
    return true;
  } catch (error) {
    if (error instanceof Error && "code" in error && NOT_MOVED.has(error.code)) return false;
    throw error;
  }
}

/** Identifies one lock folder. Inode numbers are reused, but every rename sets a new ctime. */
function readLockId(path: string): string | undefined {
  const stat = statSync(path, { bigint: true, throwIfNoEntry: false });
  return stat === undefined ? undefined : `${stat.ino} ${stat.ctimeNs}`;
}

function readNonce(path: string): unknown {
  const holder = readJson(join(path, HOLDER));
  return typeof holder === "object" && holder !== null && "nonce" in holder
    ? holder.nonce
    : undefined;
}

function readHolder(path: string): ProcessIdentity | undefined {
  const holder = readJson(join(path, HOLDER)) ?? readJson(path);
  return isIdentity(holder) ? holder : undefined;
}

function isIdentity(value: unknown): value is ProcessIdentity {
  return (
    typeof value === "object" &&
    value !== null &&
    "pid" in value &&
    typeof value.pid === "number" &&
    "start" in value &&
    typeof value.start === "string"
  );
}
