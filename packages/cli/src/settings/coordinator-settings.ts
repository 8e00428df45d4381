/**
 * Reads the settings of a coordinator that are the same whether it runs in a cluster or in one
 * process with its worker.
 */

import type { CoordinatorOptions } from "@triad/coordinator/main";
import { chatRules } from "./chat-settings.ts";
import { type Layers, readNextToken, resolveSettings, type Setting } from "./configuration.ts";
import { mcpModelApproves, mcpStrict } from "./mcp-settings.ts";
import { diskReserveBytes, eraseInterval, parseSwitch, queueWait } from "./settings.ts";
import { parseIntegerInRange } from "./values.ts";

/** One day: unreferenced chunks are of no use after that. */
const CHUNK_GRACE_MS_MAX = 86_400_000;
/** Set through the environment only, for operators and for tests that must not wait. */
const chunkGraceMs: Setting<number, undefined> = {
  flag: "TRIAD_CHUNK_GRACE_MS",
  env: "TRIAD_CHUNK_GRACE_MS",
  key: "chunkGraceMs",
  fallback: undefined,
  parse: (word) => parseIntegerInRange(word, 1_000, CHUNK_GRACE_MS_MAX),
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
  parse: (word) => parseIntegerInRange(word, low, high),
});
export const electionTimeoutMs: Setting<number, undefined> = onlyEnv(
  "TRIAD_ELECTION_TIMEOUT_MS",
  "electionTimeoutMs",
  300,
  60_000,
);

const workerSilenceMs = onlyEnv("TRIAD_WORKER_SILENCE_MS", "workerSilenceMs", 2_000, 600_000);

export const metricsStrict: Setting<boolean> = {
  flag: "TRIAD_METRICS_STRICT",
  env: "TRIAD_METRICS_STRICT",
  key: "metricsStrict",
  fallback: false,
  parse: parseSwitch,
};

const GIB = 1024 ** 3;
/**
 * The size of a log segment on disk, and how much of the log is kept beyond what is needed
 * (docs/reference/configuration.md).
 */
const logSegmentBytes = onlyEnv("TRIAD_LOG_SEGMENT_BYTES", "logSegmentBytes", 4_096, GIB);
const logTailEntries = onlyEnv("TRIAD_LOG_TAIL_ENTRIES", "logTailEntries", 0, 1e9);
const logTailBytes = onlyEnv("TRIAD_LOG_TAIL_BYTES", "logTailBytes", 0, 1024 * GIB);
const logBytesMax = onlyEnv("TRIAD_LOG_BYTES_MAX", "logBytesMax", 4_096, 1024 * GIB);

export function readCoordinatorSettings(layers: Layers): Partial<CoordinatorOptions> {
  const {
    queueWait: queueWaitMs,
    eraseInterval: eraseIntervalMs,
    tailEntries,
    tailBytes,
    bytesMax,
    ...others
  } = resolveSettings(
    {
      queueWait,
      mcpModelApproves,
      mcpStrict,
      metricsStrict,
      chunkGraceMs,
      eraseInterval,
      electionTimeoutMs,
      workerSilenceMs,
      diskReserveBytes,
      logSegmentBytes,
      tailEntries: logTailEntries,
      tailBytes: logTailBytes,
      bytesMax: logBytesMax,
    },
    layers,
  );
  return {
    ...omitUnset({ ...others, queueWaitMs, eraseIntervalMs, nextToken: readNextToken(layers.env) }),
    logRetention: omitUnset({ tailEntries, tailBytes, logBytesMax: bytesMax }),
    chat: chatRules(layers.env),
  };
}

type WithoutUnset<T> = { [Name in keyof T]?: Exclude<T[Name], undefined> };

export function omitUnset<T extends object>(values: T): WithoutUnset<T> {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as WithoutUnset<T>;
}
