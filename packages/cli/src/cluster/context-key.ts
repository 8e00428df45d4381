/**
 * Makes the key for `runtimeContext`, unless the operator has set one. It lies beside the data, and
 * is in no backup.
 */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

/** Returns its file. Undefined if the environment has a key. */
export function makeContextKey(dataDir: string): string | undefined {
  if (process.env.TRIAD_CONTEXT_KEY || process.env.TRIAD_CONTEXT_KEY_FILE) return undefined;
  const file = resolve(join(dataDir, "context.key"));
  if (!existsSync(file)) {
    mkdirSync(dataDir, { recursive: true });
    writeFileSync(`${file}.new`, randomBytes(32).toString("base64url"), {
      mode: 0o600,
      flush: true,
    });
    renameSync(`${file}.new`, file);
  }
  return file;
}

/** Sets it for this process and for those that it starts. */
export function provideContextKey(dataDir: string): void {
  const file = makeContextKey(dataDir);
  if (file !== undefined) process.env.TRIAD_CONTEXT_KEY_FILE = file;
}
