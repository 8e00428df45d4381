/**
 * Limits how V8's heap grows. V8 would double the young generation while a program loads, although most of what is loaded stays in memory. The limit saves
 * 30 MB per Triad process and costs a few per cent more CPU time at the start.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";

const FACTOR = "--semi-space-growth-factor";

export const holdYoungGeneration = (): void => setFlagsFromString(`${FACTOR}=1`);

/** V8 doubles a semi-space, so one above this size has 16 MiB. */
const SEMI_SPACE_BYTES = 12 * 1024 * 1024;
const CHECK_MS = 1_000;
/** A thread that works for this share of its time gets the whole space, and makes a tenth more steps with it. */
const BUSY = 2 / 3;

/**
 * Lets the young generation grow again, up to the size that it has in a cluster. V8 would double it once more in any long run, which costs 35 MB. Its own
 * limit can't be changed after the start, so the size is checked from time to time.
 */
export function limitYoungGeneration(): void {
  const isChosen = [process.env.NODE_OPTIONS ?? "", ...process.execArgv].some((options) => /--max.semi.space.size/.test(options));
  let isHeld: boolean | undefined;
  let before = performance.eventLoopUtilization();
  const check = (): void => {
    const now = performance.eventLoopUtilization();
    const isBusy = performance.eventLoopUtilization(now, before).utilization > BUSY;
    before = now;
    const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
    const isFull = !isChosen && !isBusy && young !== undefined && young.space_used_size + young.space_available_size > SEMI_SPACE_BYTES;
    if (isFull === isHeld) return;
    isHeld = isFull;
    // The factor holds for all threads, so a new one must begin with its whole space.
    if (isFull) setFlagsFromString("--min-semi-space-size=8");
    setFlagsFromString(`${FACTOR}=${isFull ? 1 : 2}`);
  };
  check();
  setInterval(check, CHECK_MS).unref();
}

/** V8 lets the heap grow to four times what is in use before it collects. A long task then holds 100 MB of garbage. */
export const limitHeapGrowth = (): void => setFlagsFromString("--heap-growing-percent=50");
