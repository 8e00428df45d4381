/** Where a worker serves `/metrics` and `/healthz`, and which agents it runs. */

import { isToken, limits } from "@triad/protocol/words";
import type { Setting } from "./configuration.ts";
import { host, PORT_MAX } from "./settings.ts";
import { parseIntegerInRange } from "./values.ts";

export const workerHost: Setting<string> = {
  ...host,
  flag: "--http-host",
  env: "TRIAD_WORKER_HOST",
  key: "workerHost",
};
export const workerPort: Setting<number> = {
  flag: "--http-port",
  env: "TRIAD_WORKER_PORT",
  key: "workerPort",
  fallback: 0,
  parse: (word) => parseIntegerInRange(word, 0, PORT_MAX),
};

export const workerPools: Setting<readonly string[], undefined> = {
  flag: "--pool",
  env: "TRIAD_WORKER_POOL",
  key: "workerPool",
  fallback: undefined,
  parse(word) {
    const names = word.split(",").map((name) => name.trim());
    if (names.length <= limits.POOLS_MAX && names.every(isToken)) return { ok: true, value: names };
    return {
      ok: false,
      problem: `must be names of letters, digits, - and _, separated by commas, not "${word}"`,
    };
  },
};
