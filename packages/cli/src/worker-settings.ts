/** Where a worker serves `/metrics` and `/healthz`. */
import type { Setting } from "./configuration.ts";
import { host, PORT_MAX } from "./settings.ts";
import { parseWhole } from "./values.ts";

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
  parse: (word) => parseWhole(word, 0, PORT_MAX),
};
