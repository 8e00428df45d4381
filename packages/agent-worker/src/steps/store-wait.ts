/**
 * Retries an access of the author's code to the file store during an outage. The step keeps its
 * worker meanwhile, because a tool that has made a payment and now stores the receipt must not
 * start again.
 */
import { isStoreOutage } from "@triad/protocol";
import { computeBackoffMs } from "../core/failures/backoff.ts";
import { type PausePorts, pauseStep } from "../effects/timeouts/pause-step.ts";

/** @throws what `access` throws, unless the store is unavailable and `waitMs` has not passed */
export async function waitForStore<T>(
  access: () => Promise<T>,
  waitMs: number,
  ports: PausePorts & { nowMs(): number; warn(message: string): void },
): Promise<T> {
  const beganAtMs = ports.nowMs();
  for (let pauses = 0, pausedMs = 0; ; pauses++) {
    // A store that does not respond takes long to fail. So only the first try counts towards the
    // step's timeout.
    const resumeClock = pauses === 0 ? undefined : ports.pause();
    try {
      return await access();
    } catch (error) {
      // Tests skip the backoffs, so their sum counts even if the clock has not moved.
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
