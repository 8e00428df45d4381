/**
 * Lets an author's code wait for the file store. The step keeps its worker, because a tool that has
 * paid and now stores the receipt must not begin again.
 */
import { isStoreOutage } from "@triad/protocol";
import { computeBackoffMs } from "../core/failures/backoff.ts";
import { type PausePorts, pauseStep } from "../effects/timeouts/pause-step.ts";

/** @throws what `access` throws, unless the store is away and `waitMs` is not over */
export async function waitForStore<T>(
  access: () => Promise<T>,
  waitMs: number,
  ports: PausePorts & { nowMs(): number; warn(message: string): void },
): Promise<T> {
  const beganAtMs = ports.nowMs();
  for (let pauses = 0, pausedMs = 0; ; pauses++) {
    // A store that is silent takes long to fail. Only the first try counts for the step's time.
    const resumeClock = pauses === 0 ? undefined : ports.pause();
    try {
      return await access();
    } catch (error) {
      // Tests skip the pauses.
      const waitedMs = Math.max(pausedMs, ports.nowMs() - beganAtMs);
      if (!isStoreOutage(error) || waitedMs >= waitMs) throw error;
      if (pauses === 0) ports.warn(`waiting for the file store: ${error.message}`);
    } finally {
      resumeClock?.();
    }
    pausedMs += computeBackoffMs(pauses);
    await pauseStep(computeBackoffMs(pauses), ports);
  }
}
