/**
 * Installs the packages of other products outside the workspace, and runs their programs without a
 * network.
 */
import { spawn, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const INSTALL_MS_MAX = 300_000;
const TAIL_CHARACTERS = 300;

/** Runs a command in its own network namespace, which has only loopback. */
export const OFFLINE: readonly string[] = [
  "unshare",
  "--map-root-user",
  "--net",
  "sh",
  "-c",
  'ip link set lo up && exec "$0" "$@"',
];

export function canBeOffline(): boolean {
  const [command = "", ...args] = OFFLINE;
  return spawnSync(command, [...args, "true"]).status === 0;
}

export function cacheOf(name: string): string {
  return join(import.meta.dirname, "..", "..", "node_modules", ".cache", name);
}

/**
 * Installs the packages of the folder `from` into `cache`, without running install scripts, unless
 * the same lockfile is already installed.
 */
export async function installPeers(
  from: string,
  cache: string,
  signal?: AbortSignal,
): Promise<void> {
  const done = join(cache, "installed");
  const lock = readFileSync(join(from, "package-lock.json"), "utf8");
  if (existsSync(done) && readFileSync(done, "utf8") === lock) return;
  mkdirSync(cache, { recursive: true });
  for (const file of ["package.json", "package-lock.json"])
    copyFileSync(join(from, file), join(cache, file));
  await runIn(
    cache,
    "npm",
    ["ci", "--ignore-scripts", "--legacy-peer-deps", "--no-audit", "--no-fund"],
    INSTALL_MS_MAX,
    signal,
  );
  writeFileSync(done, lock);
}

/** Returns the command's standard output, or throws with the end of its error output. */
export function runIn(
  cwd: string,
  command: string,
  args: readonly string[],
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd,
      signal,
      stdio: ["ignore", "pipe", "pipe"],
      timeout: timeoutMs,
      killSignal: "SIGKILL",
    });
    let output = "";
    let errors = "";
    child.stdout.on("data", (chunk: Buffer) => {
      output += chunk.toString("utf8");
    });
    child.stderr.on("data", (chunk: Buffer) => {
      errors = (errors + chunk.toString("utf8")).slice(-TAIL_CHARACTERS);
    });
    child.once("error", reject);
    child.once("close", (code, killedBy) => {
      if (code === 0) resolve(output);
      else
        reject(
          new Error(`${command} ${args[0] ?? ""} ended with ${code ?? killedBy}: ${errors.trim()}`),
        );
    });
  });
}
