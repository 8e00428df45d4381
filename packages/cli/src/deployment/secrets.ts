/**
 * Creates the secrets of a deployment: its identity, its API token, its key for `runtimeContext`
 * and its NATS passwords. It prints what it does with each file.
 *
 * - P1: Existing values are never overwritten, because the names of a cluster and its coordinators
 *   are permanent. Files of variables only get the missing ones.
 * - P2: No secret is printed.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mintIdentity } from "../cluster/cluster-files.ts";
import { mintSecret as secret } from "../nats/nats-access.ts";

const COORDINATORS = 3;
const FIRST_PORT = 7070;

const numbers = Array.from({ length: COORDINATORS }, (_, i) => i);

/** For files that a container reads as another user: readable for all, but in a private folder. */
const MOUNTED_MODE = 0o644;
const PRIVATE_MODE = 0o600;
const FOLDER_MODE = 0o700;

function writeOnce(
  folder: string,
  name: string,
  text: () => string,
  mode: number = PRIVATE_MODE,
): void {
  const file = join(folder, name);
  if (existsSync(file)) {
    process.stdout.write(`${file}: kept\n`);
    return;
  }
  mkdirSync(folder, { recursive: true, mode: FOLDER_MODE });
  writeFileSync(file, text(), { mode, flag: "wx" });
  process.stdout.write(`${file}: written\n`);
}

const identity = (urls: readonly string[]): string =>
  `${JSON.stringify(mintIdentity(urls), undefined, 1)}\n`;

/**
 * Adds the missing variables to a file with one variable per line, so that a file of an earlier
 * version still works.
 */
function completeVariables(
  folder: string,
  name: string,
  missing: (known: ReadonlyMap<string, string>) => Readonly<Record<string, string>>,
): void {
  const file = join(folder, name);
  const before = existsSync(file) ? readFileSync(file, "utf8") : "";
  const known = new Map(
    [...before.matchAll(/^(\S+?)=(.*)$/gm)].map(([, key = "", value = ""]) => [key, value]),
  );
  const added = Object.entries(missing(known)).filter(([key]) => !known.has(key));
  if (added.length === 0) {
    process.stdout.write(`${file}: kept\n`);
    return;
  }
  mkdirSync(folder, { recursive: true, mode: FOLDER_MODE });
  const end = before === "" || before.endsWith("\n") ? "" : "\n";
  const text = `${before}${end}${added.map(([key, value]) => `${key}=${value}\n`).join("")}`;
  writeFileSync(`${file}.new`, text, { mode: PRIVATE_MODE });
  renameSync(`${file}.new`, file);
  process.stdout.write(
    `${file}: ${before === "" ? "written" : `added ${added.map(([key]) => key).join(", ")}`}\n`,
  );
}

/**
 * The addresses are those that the host publishes, so that the dashboard in a browser can switch to
 * another coordinator.
 */
export function prepareCompose(folder: string): void {
  const secrets = join(folder, "secrets");
  writeOnce(
    secrets,
    "cluster.json",
    () => identity(numbers.map((i) => `http://127.0.0.1:${FIRST_PORT + i}`)),
    MOUNTED_MODE,
  );
  writeOnce(secrets, "api-token", secret, MOUNTED_MODE);
  writeOnce(secrets, "context-key", secret, MOUNTED_MODE);
  writeTeamVariables(secrets);
  // Without a flag, Compose reads variables only from .env.
  completeVariables(folder, ".env", () => ({
    TRIAD_NATS_PASSWORD: secret(),
    TRIAD_NATS_WORKER_PASSWORD: secret(),
  }));
}

export function prepareKubernetes(folder: string, namespace: string): void {
  const pod = (i: number): string =>
    `http://triad-coordinator-${i}.triad-coordinators.${namespace}.svc:${FIRST_PORT}`;
  writeOnce(folder, "cluster.json", () => identity(numbers.map(pod)));
  writeOnce(folder, "api-token", secret);
  writeOnce(folder, "api-token-next", () => "");
  writeOnce(folder, "context-key", secret);
  writeTeamVariables(folder);
  completeVariables(folder, "nats.env", (known) => {
    const password = known.get("password") ?? secret();
    const workerPassword = known.get("worker-password") ?? secret();
    const url = (user: string, of: string): string =>
      `nats://${user}:${of}@triad-nats.${namespace}.svc:4222`;
    return {
      password,
      url: url("triad", password),
      "worker-password": workerPassword,
      "worker-url": url("worker", workerPassword),
      "route-password": secret(),
      "second-password": secret(),
      "second-worker-password": secret(),
    };
  });
}

/**
 * A single process creates its identity and its `runtimeContext` key itself, in its data folder.
 */
export function prepareOneProcess(folder: string): void {
  writeTeamVariables(folder);
  completeVariables(folder, "triad.env", () => ({ TRIAD_API_TOKEN: secret() }));
}

function writeTeamVariables(folder: string): void {
  writeOnce(folder, "team.env", () => "# Your team's variables, as NAME=value without quotes.\n");
}
