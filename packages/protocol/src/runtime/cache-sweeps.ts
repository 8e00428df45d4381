/**
 * The timer that regularly clears users' texts and names from a thread's caches. expiring-map.ts
 * explains why.
 */
import { clearFormCache } from "../wire/canonical.ts";
import { clearDecoder } from "../wire/codec.ts";
import { CACHE_SWEEP_MS, sweepCaches } from "./expiring-map.ts";

let isSweeping = false;

/**
 * Call this when a thread starts. A timer that was set during a step would keep the step's async
 * context in memory.
 */
export function startCacheSweeps(
  setInterval: (run: () => void, ms: number) => { unref(): unknown },
): void {
  if (isSweeping) return;
  isSweeping = true;
  setInterval(sweepThread, CACHE_SWEEP_MS).unref();
}

function sweepThread(): void {
  sweepCaches();
  clearFormCache();
  clearDecoder();
  // V8 keeps the last text in which a regular expression has matched.
  /^/.exec("");
}
