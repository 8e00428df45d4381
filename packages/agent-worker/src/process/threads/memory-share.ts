/**
 * Divides the memory that this process may use among its step threads. In a container, that is much
 * less than the machine has. A step that leaks must end its thread, and not the worker with all its
 * steps.
 */
import { availableParallelism, totalmem } from "node:os";
import { limits } from "@triad/protocol";
import type { MemoryUse } from "../../ports.ts";

const THREADS_MIN = 2;
/** The main thread, and a thread with a loaded team that runs no step. */
const MAIN_MB = 150;
const IDLE_MB = 50;
/** Room for the steps of one thread. With less, there are fewer threads than cores. */
const STEP_MB = 150;
const HEAP_MB_MIN = 64;
export const HEAP_MB_MAX = 1_024;

/** @param limitMb what the container allows, or undefined without a limit */
export function threadsByDefault(
  cores: number = availableParallelism(),
  limitMb: number | undefined = memoryLimitMb(),
): number {
  const fitting =
    limitMb === undefined ? cores : Math.floor((limitMb - MAIN_MB) / (IDLE_MB + STEP_MB));
  return Math.max(THREADS_MIN, Math.min(cores, fitting));
}

/** The limit for a thread's objects, and again for its buffers. */
export function heapMbByDefault(
  threads: number,
  limitMb: number | undefined = memoryLimitMb(),
): number {
  if (limitMb === undefined) return HEAP_MB_MAX;
  return Math.min(
    HEAP_MB_MAX,
    Math.max(HEAP_MB_MIN, Math.floor((limitMb - MAIN_MB - threads * IDLE_MB) / 2)),
  );
}

/** The memory for running steps: half of the threads' heaps, and at most half of what is left. */
export function computeStepBytes(
  threads: number,
  heapMb: number,
  limitMb: number = memoryLimitMb() ?? totalmem() / 1024 ** 2,
): number {
  const leftMb = Math.max(HEAP_MB_MIN, limitMb - MAIN_MB - threads * IDLE_MB);
  return (Math.min(threads * heapMb, leftMb) / 2) * 1024 ** 2;
}

/**
 * How many steps fit into `bytesMax`. That is fewer than run now if their histories have outgrown
 * it. One step always fits.
 */
export function countFittingSteps(uses: readonly MemoryUse[], bytesMax: number): number {
  const steps = uses.reduce((sum, use) => sum + use.steps, 0);
  const bytes = uses.reduce((sum, use) => sum + use.bytes, 0);
  const meanBytes = bytes / Math.max(1, steps);
  const stepBytes = bytes > bytesMax ? meanBytes : Math.max(meanBytes, limits.NEW_STEP_BYTES);
  return Math.max(1, steps + Math.floor((bytesMax - bytes) / stepBytes));
}

function memoryLimitMb(): number | undefined {
  const bytes = process.constrainedMemory();
  // Without a limit, Node answers with 0 or with a number that no machine has.
  return bytes === 0 || bytes > Number.MAX_SAFE_INTEGER / 2 ? undefined : bytes / 1024 ** 2;
}
