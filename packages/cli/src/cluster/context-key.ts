/**
 * Creates the encryption key for `runtimeContext`, unless the operator has set one in the
 * environment. The key is a file in the data directory, and a backup does not contain it.
 */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

/** Returns the path of the key's file, or undefined if the environment has a key. */
function chooseKeyFile(dataDir: string): string | undefined {
  if (process.env.TRIAD_CONTEXT_KEY || process.env.TRIAD_CONTEXT_KEY_FILE) return undefined;
  return resolve(join(dataDir, "context.key"));
}

/** Returns the key's file if it exists, and the environment has no key. */
export function findContextKey(dataDir: string): string | undefined {
  const file = chooseKeyFile(dataDir);
  return file !== undefined && existsSync(file) ? file : undefined;
}

/**
 * Creates the key's file if it is missing, and returns its path. Undefined if the environment has a
 * key.
 */
export function makeContextKey(dataDir: string): string | undefined {
  const file = chooseKeyFile(dataDir);
  if (file !== undefined && !existsSync(file)) {
    mkdirSync(dataDir, { recursive: true });
    writeFileSync(`${file}.new`, randomBytes(32).toString("base64url"), {
      mode: 0o600,
      flush: true,
    });
    renameSync(`${file}.new`, file);
  }
  return file;
}

/** Creates the key, and names its file in the environment of this process and of its children. */
export function provideContextKey(dataDir: string): void {
  const file = makeContextKey(dataDir);
  if (file !== undefined) process.env.TRIAD_CONTEXT_KEY_FILE = file;
}
