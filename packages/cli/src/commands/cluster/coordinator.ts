/**
 * `triad coordinator`: runs one coordinator in the foreground. This file reads the
 * flags; @triad/coordinator does the work.
 */
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { messageOf, TriadError } from "@triad/protocol/words";
import { isSupervised } from "../../cluster/cluster-children.ts";
import { ClusterFiles, readIdentityFile } from "../../cluster/cluster-files.ts";
import { readCoordinatorFolder } from "../../cluster/coordinator-folder.ts";
import { makeFolder } from "../../files/make-folder.ts";
import { withOwnCredentials } from "../../nats/own-credentials.ts";
import {
  apiToken,
  readConfigFile,
  resolveSettings,
  type Setting,
} from "../../settings/configuration.ts";
import { readCoordinatorSettings } from "../../settings/coordinator-settings.ts";
import { withRetentionOf } from "../../settings/env-file.ts";
import { httpOrigins } from "../../settings/http-origins.ts";
import {
  holdLevel,
  host,
  isLoopback,
  keyTtl,
  logLevel,
  nats,
  PORT_MAX,
  parseSwitch,
  portOf,
  retention,
} from "../../settings/settings.ts";
import { signInOptions } from "../../settings/sign-in-settings.ts";
import { parseIntegerInRange, parsePath } from "../../settings/values.ts";
import { withFinalExit } from "../../terminal/exit-code.ts";

export interface CoordinatorFlags {
  readonly id: string;
  readonly dataDir: string;
  readonly clusterFile?: string;
  readonly nats?: string;
  readonly httpHost?: string;
  readonly httpPort?: string;
  readonly bootstrap?: boolean;
  readonly join?: boolean;
  readonly cluster?: string;
  readonly replaces?: string;
  readonly advertise?: string;
  readonly checkStore?: boolean;
  readonly holdLevel?: boolean;
  readonly queueWait?: string;
  readonly eraseInterval?: string;
  readonly logLevel?: string;
}

const httpHost: Setting<string> = { ...host, flag: "--http-host" };
/**
 * Marks the cluster as an experiment's, which accepts teams with stepPolicy `unsafe`. It is set
 * when the cluster is created, and its log keeps it for good.
 */
const experiment: Setting<boolean> = {
  flag: "TRIAD_EXPERIMENT",
  env: "TRIAD_EXPERIMENT",
  key: "experiment",
  fallback: false,
  parse: parseSwitch,
};
const httpPort: Setting<number, undefined> = {
  flag: "--http-port",
  env: "TRIAD_HTTP_PORT",
  key: "httpPort",
  fallback: undefined,
  parse: (word) => parseIntegerInRange(word, 1, PORT_MAX),
};

function parsePathFlag(flag: string, text: string): string {
  const parsed = parsePath(text);
  if (!parsed.ok) throw new TriadError("TRIAD_USAGE", `${flag} ${parsed.problem}`);
  return resolve(parsed.value);
}

const SETTINGS = {
  nats,
  httpHost,
  httpPort,
  httpOrigins,
  logLevel,
  retention,
  keyTtl,
  experiment,
  holdLevel,
};

export function runCoordinator(flags: CoordinatorFlags): Promise<number> {
  return withFinalExit(isSupervised("coordinator"), () => coordinate(flags));
}

/**
 * In a data directory of `triad up`, all coordinators share one folder for files. Returns that
 * folder, if `dataDir` lies in such a directory.
 */
function sharedFilesFolder(dataDir: string): string | undefined {
  const parentFiles = new ClusterFiles(dirname(resolve(dataDir)));
  return existsSync(parentFiles.clusterFile) ? parentFiles.filesFolder : undefined;
}

function makeDataDir(dataDir: string): void {
  try {
    makeFolder(dataDir, 0o700);
  } catch (cause) {
    throw new TriadError(
      "TRIAD_STORE_FAILED",
      `can't create the data directory: ${messageOf(cause)}`,
      undefined,
      { cause },
    );
  }
}

async function coordinate(flags: CoordinatorFlags): Promise<number> {
  const dataDir = parsePathFlag("--data-dir", flags.dataDir);
  const clusterFile =
    flags.clusterFile === undefined
      ? undefined
      : parsePathFlag("--cluster-file", flags.clusterFile);
  if (clusterFile === undefined && flags.join !== true)
    throw new TriadError(
      "TRIAD_USAGE",
      "--cluster-file is required; to join a running cluster, give --join instead",
    );
  const layers = {
    flags: { ...flags },
    env: withRetentionOf(".env", process.env),
    file: await readConfigFile(process.cwd()),
  };
  const settings = resolveSettings(SETTINGS, layers);
  const commonSettings = readCoordinatorSettings(layers);
  if (settings.nats === undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      "--nats is required: the nats-server of the cluster (or TRIAD_NATS_URL)",
    );
  const natsUrl = await withOwnCredentials(settings.nats, "coordinator");
  const clusterFileIdentity = clusterFile === undefined ? undefined : readIdentityFile(clusterFile);
  const token = apiToken();
  if (!isLoopback(settings.httpHost) && token === undefined) {
    throw new TriadError(
      "TRIAD_TOKEN_REQUIRED",
      `listening on ${settings.httpHost} requires a bearer token in TRIAD_API_TOKEN or TRIAD_API_TOKEN_FILE`,
    );
  }
  const signIn = signInOptions(token);
  makeDataDir(dataDir);
  const { self, cluster, coordinators, ...bootstrapOptions } = await readCoordinatorFolder(
    { ...flags, nats: natsUrl },
    dataDir,
    clusterFileIdentity,
    {
      host: settings.httpHost,
      port: settings.httpPort,
    },
  );
  const { runCoordinatorProcess } = await import("@triad/coordinator/main");
  return runCoordinatorProcess({
    id: self.id,
    raftId: self.raftId,
    node: self.node,
    cluster,
    peers: coordinators.map(({ id, raftId, node, http }) => ({ id, raftId, node, http })),
    dataDir,
    filesFolder: sharedFilesFolder(dataDir),
    nats: natsUrl,
    host: settings.httpHost,
    port: settings.httpPort ?? portOf(self.http),
    ...bootstrapOptions,
    checkStore: flags.checkStore === true,
    ...(token === undefined ? {} : { token }),
    signIn,
    ...commonSettings,
    trustedOrigins: settings.httpOrigins,
    logLevel: settings.logLevel,
    ...(settings.retention === undefined ? {} : { retentionMs: settings.retention }),
    ...(settings.keyTtl === undefined ? {} : { keyTtlMs: settings.keyTtl }),
    holdLevel: settings.holdLevel,
    ...(settings.experiment ? { experiment: true } : {}),
  });
}
