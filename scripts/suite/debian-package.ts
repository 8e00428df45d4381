/**
 * Finds programs that tests need besides Node, npm and nats-server. A missing program is installed
 * with apt-get if possible. Otherwise the tests that need it are skipped, with a message.
 */
import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";
import { runCommand } from "./part.ts";

/**
 * Searched in addition to PATH, because Debian installs servers in folders that a user's PATH may
 * not contain.
 */
const FURTHER_FOLDERS = ["/usr/bin", "/usr/sbin", "/usr/local/bin"];
/** In seconds. Another installation may hold the package manager's lock. */
const LOCK_SECONDS = 300;

export interface DebianPackage {
  /** The program's name. */
  readonly binary: string;
  /** The Debian package that contains it. */
  readonly package: string;
  /** The tests that are skipped without it, for the message. */
  readonly usedBy: string;
}

function isRunnable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** The path of a program; undefined if this machine does not have it. */
export function findProgram(binary: string): string | undefined {
  const folders = [...(process.env["PATH"] ?? "").split(delimiter), ...FURTHER_FOLDERS];
  return folders
    .filter((folder) => folder !== "")
    .map((folder) => join(folder, binary))
    .find(isRunnable);
}

async function install(names: readonly string[]): Promise<boolean> {
  const options = ["-q", "-o", `DPkg::Lock::Timeout=${LOCK_SECONDS}`];
  // RUNLEVEL=1 keeps a package from starting its server.
  const environment = { DEBIAN_FRONTEND: "noninteractive", RUNLEVEL: "1" };
  const args = [...options, "install", "-y", "--no-install-recommends", ...names];
  if ((await runCommand("apt-get", args, "/", environment)) === 0) return true;
  return (
    (await runCommand("apt-get", [...options, "update"], "/", environment)) === 0 &&
    (await runCommand("apt-get", args, "/", environment)) === 0
  );
}

const mayInstall = (): boolean => process.getuid?.() === 0 && findProgram("apt-get") !== undefined;

/**
 * Installs the packages of all missing programs at once, which takes less time than one by one.
 * `debianPackage` then says which are still missing.
 */
export async function installMissing(
  wanted: readonly Pick<DebianPackage, "binary" | "package">[],
): Promise<void> {
  const missing = wanted
    .filter(({ binary }) => findProgram(binary) === undefined)
    .map(({ package: name }) => name);
  if (missing.length > 1 && mayInstall()) await install(missing);
}

/**
 * The path of a program, after installing it if necessary. If that fails, prints which tests are
 * skipped and returns undefined.
 */
export async function debianPackage({
  binary,
  package: name,
  usedBy,
}: DebianPackage): Promise<string | undefined> {
  const found = findProgram(binary);
  if (found !== undefined) return found;
  const installed = mayInstall() && (await install([name])) ? findProgram(binary) : undefined;
  if (installed === undefined) {
    const why = mayInstall()
      ? `apt-get could not install ${name}`
      : `${binary} is not installed; run sudo apt-get install ${name}`;
    process.stdout.write(`skipped: ${usedBy}, ${why}\n`);
  }
  return installed;
}

/** The headless shell needs half the CPU time of the full browser and is enough for the tests. */
export const BROWSER: string =
  findProgram("chromium-headless-shell") === undefined && findProgram("chromium") !== undefined
    ? "chromium"
    : "chromium-headless-shell";
