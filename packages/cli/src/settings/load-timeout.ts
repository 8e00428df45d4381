/** How long a team's file may take to load. Set through the environment only. */
import { resolveSettings, type Setting } from "./configuration.ts";
import { parseIntegerInRange } from "./values.ts";

const loadTimeoutMs: Setting<number> = {
  flag: "TRIAD_LOAD_TIMEOUT_MS",
  env: "TRIAD_LOAD_TIMEOUT_MS",
  key: "loadTimeoutMs",
  fallback: 60_000,
  parse: (word) => parseIntegerInRange(word, 1_000, 3_600_000),
};

/** @throws TriadError TRIAD_CONFIG_INVALID */
export const readLoadTimeoutMs = (): number =>
  resolveSettings({ loadTimeoutMs }, { flags: {}, env: process.env, file: {} }).loadTimeoutMs;

/** Extends a command's wait for a worker by as much as the load timeout was raised. */
export const extendByLoadTimeout = (waitMs: number): number =>
  waitMs + Math.max(0, readLoadTimeoutMs() - loadTimeoutMs.fallback);

/** How long a command waits for new workers: longer than they may take to load their team. */
export const readStartLimitMs = (): number => extendByLoadTimeout(90_000);
