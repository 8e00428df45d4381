/**
 * Divides the memory that this process may use among its step threads. In a container, that is much
 * less than the machine has. A step that leaks must end its thread, and not the worker with all its
 * steps.
 */
import { availableParallelism } from "node:os";

const THREADS_MIN = 2;
/** The main thread, and a thread with a loaded team that runs no step. */
const MAIN_MB = 150;
const IDLE_MB = 50;
/** Room for the steps of one thread. With less, there are fewer threads than cores. */
const STEP_MB = 150;
const HEAP_MB_MIN = 64;
const HEAP_MB_MAX = 1_024;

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

function memoryLimitMb(): number | undefined {
  const bytes = process.constrainedMemory();
  // Without a limit, Node answers with 0 or with a number that no machine has.
  return bytes === 0 || bytes > Number.MAX_SAFE_INTEGER / 2 ? undefined : bytes / 1024 ** 2;
}
