/** The setting TRIAD_HTTP_ORIGINS, which allows cross-origin requests from browsers. */
import type { Setting } from "./configuration.ts";
import { parseOrigins } from "./values.ts";

/**
 * Set through the environment only. Other origins whose pages may call the API, for example those
 * of a proxy in front of the coordinator.
 */
export const httpOrigins: Setting<readonly string[]> = {
  flag: "TRIAD_HTTP_ORIGINS",
  env: "TRIAD_HTTP_ORIGINS",
  key: "httpOrigins",
  fallback: [],
  parse: parseOrigins,
};
