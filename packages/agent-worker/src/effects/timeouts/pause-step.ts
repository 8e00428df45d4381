import { setTimeout as sleepFor } from "node:timers/promises";
import type { Sleep } from "../../ports.ts";

export interface PausePorts {
  signal(): AbortSignal;
  /** Stops the step's clock until the returned function is called. */
  pause(): () => void;
  /** Default: a timer. */
  readonly sleep?: Sleep | undefined;
}

export const sleepOnTimer: Sleep = (ms, signal) => sleepFor(ms, undefined, { signal });

/** Waits while the step's clock stands still. @throws the reason of the step's signal */
export async function pauseStep(ms: number, ports: PausePorts): Promise<void> {
  const { sleep = sleepOnTimer } = ports;
  const resumeTimeout = ports.pause();
  const signal = ports.signal();
  try {
    await sleep(ms, signal);
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    resumeTimeout();
  }
}
