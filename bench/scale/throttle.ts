/** Gives processes a share of a core, by stopping each when it has used that. */
import { strike } from "@triad/testkit";
import { cpuUs } from "../shared/processes.ts";

const CHECK_MS = 10;
/** A process can save up the share of this time. */
const SAVED_MS = 1_000;

export function throttle(pids: readonly number[], share: number): Disposable {
  const accounts = pids.map((pid) => ({ pid, usedUs: cpuUs(pid), creditMs: 0 }));
  let checkedMs = performance.now();
  const timer = setInterval(() => {
    const passedMs = performance.now() - checkedMs;
    checkedMs += passedMs;
    for (const account of accounts) {
      const wasStopped = account.creditMs < 0;
      const usedUs = wasStopped ? account.usedUs : cpuUs(account.pid);
      const gainMs = share * passedMs - (usedUs - account.usedUs) / 1_000;
      account.creditMs = Math.min(share * SAVED_MS, account.creditMs + gainMs);
      account.usedUs = usedUs;

      const mustStop = account.creditMs < 0;
      if (mustStop !== wasStopped) {
        strike(account.pid, mustStop ? "SIGSTOP" : "SIGCONT");
      }
    }
  }, CHECK_MS);

  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      for (const pid of pids) {
        strike(pid, "SIGCONT");
      }
    },
  };
}
