/**
 * Settings that several commands share, each with its flag, environment variable and default. They
 * do not use TRIAD_DATA_DIR, which is for data sets.
 */
import { existsSync } from "node:fs";
import { isIP } from "node:net";
import { dirname, join, resolve } from "node:path";
import { DEFAULT_POOL, DRAIN_MS, isToken, TriadError } from "@triad/protocol/words";
import type { Setting } from "./configuration.ts";
import {
  type LogLevel,
  type Parsed,
  parseDurationMs,
  parseHttpUrl,
  parseIntegerInRange,
  parseLogLevel,
  parseNatsUrl,
  parsePath,
  parseRetentionMs,
} from "./values.ts";

/** Set through the environment only. 0 keeps no reserve. */
export const diskReserveBytes: Setting<number, undefined> = {
  flag: "TRIAD_DISK_RESERVE_BYTES",
  env: "TRIAD_DISK_RESERVE_BYTES",
  key: "diskReserveBytes",
  fallback: undefined,
  parse: (word) => parseIntegerInRange(word, 0, 2 ** 48),
};

/** With more coordinators, a majority costs more than it protects. */
export const COORDINATORS_MAX = 9;
/** Worker processes on this machine. Others can run elsewhere with `triad worker`. */
export const WORKERS_MAX = 64;
export const THREADS_MAX = 256;
export const PORT_MAX = 65_535;

const optional = <T>(setting: Omit<Setting<T>, "fallback">): Setting<T, undefined> => ({
  ...setting,
  fallback: undefined,
});
const path = (word: string): Parsed<string> => {
  const parsed = parsePath(word);
  return parsed.ok ? { ok: true, value: resolve(parsed.value) } : parsed;
};

export const dataDir: Setting<string> = {
  flag: "--data-dir",
  env: "TRIAD_CLUSTER_DIR",
  key: "dataDir",
  fallback: resolve(".triad"),
  parse: path,
};
export const team: Setting<string, undefined> = optional({
  flag: "--team",
  env: "TRIAD_TEAM",
  key: "team",
  parse: path,
});
export const host: Setting<string> = {
  flag: "--host",
  env: "TRIAD_HOST",
  key: "host",
  fallback: "127.0.0.1",
  parse: (word) =>
    isIP(word) > 0 || /^[A-Za-z0-9](?:[A-Za-z0-9.-]{0,252}[A-Za-z0-9])?$/.test(word)
      ? { ok: true, value: word }
      : { ok: false, problem: `must be a host name or an IP address, not "${word}"` },
};
export const coordinators: Setting<number, undefined> = optional({
  flag: "--coordinators",
  env: "TRIAD_COORDINATORS",
  key: "coordinators",
  parse: (word) => parseIntegerInRange(word, 1, COORDINATORS_MAX),
});
export const workers: Setting<number> = {
  flag: "--workers",
  env: "TRIAD_WORKERS",
  key: "workers",
  fallback: 2,
  parse: (word) => parseIntegerInRange(word, 0, WORKERS_MAX),
};
/** Workers of named pools, beside those of `workers`. */
export const pools: Setting<Readonly<Record<string, number>>, undefined> = optional({
  flag: "--pools",
  env: "TRIAD_POOLS",
  key: "pools",
  parse: parsePoolSizes,
});

function parsePoolSizes(word: string): Parsed<Readonly<Record<string, number>>> {
  const sizes = new Map<string, number>();
  for (const entry of word.split(",")) {
    const [, pool = "", count = ""] = /^(.*)=(.*)$/.exec(entry.trim()) ?? [];
    if (!isToken(pool) || sizes.has(pool))
      return {
        ok: false,
        problem: `must name each pool once with its workers, such as gpu=2,browser=1, not "${word}"`,
      };
    if (pool === DEFAULT_POOL)
      return { ok: false, problem: "can't name the default pool: --workers sets its size" };
    const size = parseIntegerInRange(count, 0, WORKERS_MAX);
    if (!size.ok) return size;
    sizes.set(pool, size.value);
  }
  return { ok: true, value: Object.fromEntries(sizes) };
}

export const threads: Setting<number, undefined> = optional({
  flag: "--threads",
  env: "TRIAD_THREADS",
  key: "threads",
  parse: (word) => parseIntegerInRange(word, 1, THREADS_MAX),
});
export const http: Setting<number, undefined> = optional({
  flag: "--http",
  env: "TRIAD_HTTP",
  key: "http",
  parse: (word) => parseIntegerInRange(word, 1, PORT_MAX),
});
export const nats: Setting<string, undefined> = optional({
  flag: "--nats",
  env: "TRIAD_NATS_URL",
  key: "nats",
  parse: parseNatsUrl,
});
export const url: Setting<string, undefined> = optional({
  flag: "--url",
  env: "TRIAD_URL",
  key: "url",
  parse: parseHttpUrl,
});

/** How long a task is kept after its end. Absent: the cluster's current value, else its default. */
export const retention: Setting<number, undefined> = optional({
  flag: "--retention",
  env: "TRIAD_RETENTION",
  key: "retention",
  parse: parseRetentionMs,
});
/** How long an idempotency key lasts at least, and after how long a signal expires. */
export const keyTtl: Setting<number, undefined> = optional({
  flag: "--key-ttl",
  env: "TRIAD_KEY_TTL",
  key: "keyTtl",
  parse: parseRetentionMs,
});

/** How long a new task may wait before further ones are rejected. Absent: no limit. */
export const queueWait: Setting<number, undefined> = optional({
  flag: "--queue-wait",
  env: "TRIAD_QUEUE_WAIT",
  key: "queueWait",
  parse: parseDurationMs,
});

/** The shortest time between two erasures of deleted temporary chats from the disk. */
export const eraseInterval: Setting<number, undefined> = optional({
  flag: "--erase-interval",
  env: "TRIAD_ERASE_INTERVAL",
  key: "eraseInterval",
  parse: parseDurationMs,
});

/** How long the running steps of a leaving worker may take. */
export const drain: Setting<number, undefined> = optional({
  flag: "--drain",
  env: "TRIAD_DRAIN",
  key: "drain",
  parse: parseDurationMs,
});

/** After this much of a drain, a worker begins no new calls. Absent: no hand-over. */
export const handOver: Setting<number, undefined> = optional({
  flag: "--hand-over",
  env: "TRIAD_HAND_OVER",
  key: "handOver",
  parse: (word) => parseDurationMs(word, 0),
});

/** @throws TriadError if the drain would end before the hand-over begins */
export function checkHandOver(values: {
  readonly drain: number | undefined;
  readonly handOver: number | undefined;
}): void {
  const { drain: drainMs = DRAIN_MS, handOver: handOverMs } = values;
  if (handOverMs === undefined || handOverMs < drainMs) return;
  throw new TriadError(
    "TRIAD_USAGE",
    `the hand-over time (${handOverMs / 1_000} s) must be shorter than the drain (${drainMs / 1_000} s); lower --hand-over (TRIAD_HAND_OVER), or raise --drain (TRIAD_DRAIN)`,
  );
}

/** `1` and `0` come from environment variables; a flag without a value arrives as `true`. */
export function parseSwitch(word: string): Parsed<boolean> {
  const isOn = word === "1" || word === "true";
  return isOn || word === "0" || word === "false"
    ? { ok: true, value: isOn }
    : { ok: false, problem: `must be 1 or 0, not "${word}"` };
}

/**
 * Keeps the cluster at its feature level, so that a downgrade to the previous version stays
 * possible.
 */
export const holdLevel: Setting<boolean> = {
  flag: "--hold-level",
  env: "TRIAD_HOLD_LEVEL",
  key: "holdLevel",
  fallback: false,
  parse: parseSwitch,
};

export const skipModelCheck: Setting<boolean> = {
  flag: "--skip-model-check",
  env: "TRIAD_SKIP_MODEL_CHECK",
  key: "skipModelCheck",
  fallback: false,
  parse: parseSwitch,
};

export const logLevel: Setting<LogLevel> = {
  flag: "--log-level",
  env: "TRIAD_LOG_LEVEL",
  key: "logLevel",
  fallback: "info",
  parse: parseLogLevel,
};

/** Whether the address can be reached from this machine only. */
export function isLoopback(address: string): boolean {
  return address === "localhost" || address === "::1" || /^127(\.\d{1,3}){3}$/.test(address);
}

/**
 * The host under which this machine can call a server that listens on `address`. A wildcard address
 * can't be called.
 */
export function callableHost(address: string): string {
  if (address === "0.0.0.0") return "127.0.0.1";
  if (address === "::") return "[::1]";
  return isIP(address) === 6 ? `[${address}]` : address;
}

/** The port in an http address. `URL` omits the protocol's default port. */
export function portOf(address: string): number {
  const { port, protocol } = new URL(address);
  return Number(port || (protocol === "https:" ? 443 : 80));
}

/** The checkout's concierge team; undefined if this package was installed alone. */
export function defaultTeamFile(): string | undefined {
  for (let at = import.meta.dirname; at !== dirname(at); at = dirname(at)) {
    const file = join(at, "teams", "concierge", "team.ts");
    if (existsSync(file)) return file;
  }
  return undefined;
}
