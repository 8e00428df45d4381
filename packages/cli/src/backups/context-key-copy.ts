/**
 * Copies the encryption key for `runtimeContext` from a backup to a restore. The key goes into a
 * separate file, so that a stolen backup alone does not reveal the users' tokens.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { contextSecret, messageOf, TriadError } from "@triad/protocol";

export const getKeyFile = (dataDir: string): string => join(dataDir, "context.key");

const readText = (file: string): string => readFileSync(file, "utf8");

/** @throws TriadError TRIAD_CONTEXT_KEY */
export function readKeyFile(file: string): string {
  try {
    return contextSecret({ TRIAD_CONTEXT_KEY: readText(file) }, readText);
  } catch (cause) {
    throw new TriadError(
      "TRIAD_CONTEXT_KEY",
      `${file} has no key: ${messageOf(cause)}`,
      { file },
      { cause },
    );
  }
}

/**
 * The key that a cluster would use: that of the environment, or else of the first folder that has
 * one.
 */
export function findKey(dataDirs: readonly string[]): string | undefined {
  const { env } = process;
  if (env.TRIAD_CONTEXT_KEY || env.TRIAD_CONTEXT_KEY_FILE) return contextSecret(env, readText);
  const file = dataDirs.map(getKeyFile).find(existsSync);
  return file === undefined ? undefined : readKeyFile(file);
}

/**
 * Never replaces another key, which an earlier backup may need.
 * @throws TriadError TRIAD_CONTEXT_KEY
 */
export function writeKeyFile(file: string, key: string): void {
  try {
    if (existsSync(file) && readText(file).trim() === key) return;
    writeFileSync(file, key, { flag: "wx", mode: 0o600, flush: true });
  } catch (cause) {
    throw new TriadError(
      "TRIAD_CONTEXT_KEY",
      `the key was not written; name a new file: ${messageOf(cause)}`,
      { file },
      { cause },
    );
  }
}
