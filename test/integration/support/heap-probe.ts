/**
 * Preloaded into each thread of a process. At SIGURG, each thread writes a heap snapshot into the
 * folder HEAP_FOLDER. Before that, it lets the idle time of its caches pass.
 */
import { renameSync } from "node:fs";
import { join } from "node:path";
import { setFlagsFromString, writeHeapSnapshot } from "node:v8";
import { BroadcastChannel, isMainThread } from "node:worker_threads";
import {
  CACHE_IDLE_MS,
  CACHE_SWEEP_MS,
} from "../../../packages/protocol/src/runtime/expiring-map.ts";

const sweeps: (() => void)[] = [];
const { setInterval } = globalThis;
globalThis.setInterval = ((run: () => void, ms?: number, ...rest: []) => {
  if (ms === CACHE_SWEEP_MS && run.name === "sweepThread") sweeps.push(run);
  return setInterval(run, ms, ...rest);
}) as typeof setInterval;

function writeSnapshot(): void {
  // A thread without caches, such as one that writes to the disk, has no sweeps.
  if (!isMainThread && sweeps.length === 0) return;
  for (let ms = 0; ms < CACHE_IDLE_MS; ms += CACHE_SWEEP_MS) for (const sweep of sweeps) sweep();
  const name = `${process.pid}-${isMainThread ? "main" : "step"}`;
  const file = join(process.env["HEAP_FOLDER"] ?? "", name);
  // A weak reference keeps its target until the current job has ended.
  setImmediate(() => renameSync(writeHeapSnapshot(file), `${file}.json`));
}

const channel = new BroadcastChannel("heap");
channel.onmessage = writeSnapshot;
channel.unref();
if (isMainThread) {
  // By default, a snapshot has only the first 1,024 characters of a string.
  setFlagsFromString("--heap-snapshot-string-limit=20000");
  process.on("SIGURG", () => {
    channel.postMessage("write");
    writeSnapshot();
  });
}
