/**
 * Fake timers for a whole process. Time jumps to the next timer when nothing else can happen, so
 * timeouts and races end in the same way on any machine. The code must wait for no file or socket.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { syncBuiltinESMExports } from "node:module";
import { mock } from "node:test";
import timers from "node:timers/promises";

const BEGIN_MS = Date.UTC(2030, 0, 1);
const RUN_MS_MAX = 3_600_000;
/** Enough iterations of the event loop for all work that waits for no timer. */
const IDLE_ITERATIONS = 12;

interface Timer {
  ref(): Timer;
  unref(): Timer;
  refresh(): Timer;
}

export class VirtualClock {
  private readonly pending = new Map<Timer, { readonly at: number; fire(): void }>();

  constructor() {
    // Node's own fake `setTimeout` does not tell when the next timer is due.
    mock.timers.enable({ apis: ["Date"], now: BEGIN_MS });
    performance.now = () => Date.now() - BEGIN_MS;
    Object.assign(globalThis, {
      setTimeout: (run: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) =>
        this.schedule(ms, () => run(...args)),
      clearTimeout: (timer: Timer) => this.pending.delete(timer),
    });
    Object.assign(timers, {
      setTimeout: (ms: number, value: unknown, { signal }: { signal?: AbortSignal } = {}) =>
        new Promise((resolve, reject) => {
          signal?.throwIfAborted();
          const abort = (): void => reject(signal?.reason);
          signal?.addEventListener("abort", abort);
          this.schedule(ms, () => {
            signal?.removeEventListener("abort", abort);
            resolve(value);
          });
        }),
    });
    syncBuiltinESMExports();
  }

  /** Resets the clock, and lets time pass until `work` has ended. @throws if it hangs */
  async run(work: () => Promise<void>): Promise<void> {
    this.pending.clear();
    mock.timers.setTime(BEGIN_MS);
    let hasEnded = false;
    const result = work();
    void Promise.allSettled([result]).then(() => (hasEnded = true));
    for (;;) {
      for (let i = 0; i < IDLE_ITERATIONS; i++) await timers.setImmediate();
      if (hasEnded) return result;
      const [next] = [...this.pending].toSorted(([, a], [, b]) => a.at - b.at);
      if (next === undefined || performance.now() > RUN_MS_MAX)
        throw new Error("the program hangs");
      const [timer, { at, fire }] = next;
      this.pending.delete(timer);
      mock.timers.setTime(at);
      fire();
    }
  }

  private schedule(ms: number, run: () => void): Timer {
    const fire = AsyncLocalStorage.bind(run);
    const timer: Timer = {
      ref: () => timer,
      unref: () => timer,
      refresh: () => {
        this.pending.set(timer, { at: Date.now() + Math.max(1, Math.ceil(ms)), fire });
        return timer;
      },
    };
    return timer.refresh();
  }
}
