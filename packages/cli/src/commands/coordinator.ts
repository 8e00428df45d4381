/**
 * `triad coordinator`: runs one coordinator in the foreground. This file reads the
 * flags; @triad/coordinator does the work.
 */
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { messageOf, TriadError } from "@triad/protocol/words";
import { chatRules } from "../chat-settings.ts";
import { isSupervised } from "../cluster/cluster-children.ts";
import { ClusterFiles, readIdentityFile } from "../cluster/cluster-files.ts";
import { readCoordinatorFolder } from "../cluster/coordinator-folder.ts";
import { apiToken, readConfigFile, resolveSettings, type Setting } from "../configuration.ts";
import { withFinalExit } from "../exit-code.ts";
import { httpOrigins } from "../http-origins.ts";
import { makeFolder } from "../make-folder.ts";
import { mcpModelApproves, mcpStrict } from "../mcp-settings.ts";
import { withOwnCredentials } from "../nats/own-credentials.ts";
import {
  diskReserveBytes,
  holdLevel,
  host,
  isLoopback,
  keyTtl,
  logLevel,
  nats,
  PORT_MAX,
  parseSwitch,
  portOf,
  queueWait,
  retention,
} from "../settings.ts";
import { signInOptions } from "../sign-in-settings.ts";
import { parsePath, parseWhole } from "../values.ts";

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
  readonly logLevel?: string;
}

const httpHost: Setting<string> = { ...host, flag: "--http-host" };
/** One day: unreferenced chunks are of no use after that. */
const CHUNK_GRACE_MS_MAX = 86_400_000;
/** Set through the environment only, for operators and for tests that must not wait. */
const chunkGraceMs: Setting<number, undefined> = {
  flag: "TRIAD_CHUNK_GRACE_MS",
  env: "TRIAD_CHUNK_GRACE_MS",
  key: "chunkGraceMs",
  fallback: undefined,
  parse: (word) => parseWhole(word, 1_000, CHUNK_GRACE_MS_MAX),
};
const onlyEnv = (
  env: string,
  key: string,
  low: number,
  high: number,
): Setting<number, undefined> => ({
  flag: env,
  env,
  key,
  fallback: undefined,
  parse: (word) => parseWhole(word, low, high),
});
const GIB = 1024 ** 3;
/**
 * The size of a log segment on disk, and how much of the log is kept beyond what is needed
 * (docs/operations.md).
 */
const logSegmentBytes = onlyEnv("TRIAD_LOG_SEGMENT_BYTES", "logSegmentBytes", 4_096, GIB);
const logTailEntries = onlyEnv("TRIAD_LOG_TAIL_ENTRIES", "logTailEntries", 0, 1e9);
const logTailBytes = onlyEnv("TRIAD_LOG_TAIL_BYTES", "logTailBytes", 0, 1024 * GIB);
const logBytesMax = onlyEnv("TRIAD_LOG_BYTES_MAX", "logBytesMax", 4_096, 1024 * GIB);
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
  parse: (word) => parseWhole(word, 1, PORT_MAX),
};

function pathOf(flag: string, word: string): string {
  const parsed = parsePath(word);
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
  queueWait,
  mcpModelApproves,
  mcpStrict,
  chunkGraceMs,
  diskReserveBytes,
  logSegmentBytes,
  logTailEntries,
  logTailBytes,
  logBytesMax,
};

export function runCoordinator(flags: CoordinatorFlags): Promise<number> {
  return withFinalExit(isSupervised("coordinator"), () => coordinate(flags));
}

/** A folder of `triad up` has all coordinators of its machine. */
function sharedFilesFolder(dataDir: string): string | undefined {
  const around = new ClusterFiles(dirname(resolve(dataDir)));
  return existsSync(around.clusterFile) ? around.filesFolder : undefined;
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
  const dataDir = pathOf("--data-dir", flags.dataDir);
  const clusterFile =
    flags.clusterFile === undefined ? undefined : pathOf("--cluster-file", flags.clusterFile);
  if (clusterFile === undefined && flags.join !== true)
    throw new TriadError(
      "TRIAD_USAGE",
      "--cluster-file is required; to join a running cluster, give --join instead",
    );
  const layers = {
    flags: { ...flags },
    env: process.env,
    file: await readConfigFile(process.cwd()),
  };
  const settings = resolveSettings(SETTINGS, layers);
  if (settings.nats === undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      "--nats is required: the nats-server of the cluster (or TRIAD_NATS_URL)",
    );
  const natsUrl = await withOwnCredentials(settings.nats, "coordinator");
  const started = clusterFile === undefined ? undefined : readIdentityFile(clusterFile);
  const token = apiToken();
  if (!isLoopback(settings.httpHost) && token === undefined) {
    throw new TriadError(
      "TRIAD_TOKEN_REQUIRED",
      `listening on ${settings.httpHost} requires a bearer token in TRIAD_API_TOKEN or TRIAD_API_TOKEN_FILE`,
    );
  }
  const signIn = signInOptions(token);
  makeDataDir(dataDir);
  const { self, cluster, coordinators, ...place } = await readCoordinatorFolder(
    { ...flags, nats: natsUrl },
    dataDir,
    started,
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
    ...place,
    checkStore: flags.checkStore === true,
    ...(token === undefined ? {} : { token }),
    signIn,
    chat: chatRules(),
    mcpModelApproves: settings.mcpModelApproves,
    mcpStrict: settings.mcpStrict,
    trustedOrigins: settings.httpOrigins,
    logLevel: settings.logLevel,
    ...(settings.logSegmentBytes === undefined
      ? {}
      : { logSegmentBytes: settings.logSegmentBytes }),
    logRetention: {
      ...(settings.logTailEntries === undefined ? {} : { tailEntries: settings.logTailEntries }),
      ...(settings.logTailBytes === undefined ? {} : { tailBytes: settings.logTailBytes }),
      ...(settings.logBytesMax === undefined ? {} : { logBytesMax: settings.logBytesMax }),
    },
    ...(settings.retention === undefined ? {} : { retentionMs: settings.retention }),
    ...(settings.keyTtl === undefined ? {} : { keyTtlMs: settings.keyTtl }),
    holdLevel: settings.holdLevel,
    diskReserveBytes: settings.diskReserveBytes,
    ...(settings.queueWait === undefined ? {} : { queueWaitMs: settings.queueWait }),
    ...(settings.experiment ? { experiment: true } : {}),
    ...(settings.chunkGraceMs === undefined ? {} : { chunkGraceMs: settings.chunkGraceMs }),
  });
}
