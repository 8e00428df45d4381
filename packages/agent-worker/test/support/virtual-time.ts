import { vi } from "vitest";

/**
 * Makes each iteration of the event loop last exactly one millisecond, for `setTimeout`,
 * `performance.now` and `Date.now`. So timers and promises come in the same order on any machine.
 * Use it only for code that waits for no file and no socket.
 */
export function virtualTime(): Disposable {
  const beganMs = Date.now();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const { now } = Date;
  let passedMs = 0;
  Date.now = () => beganMs + passedMs;
  let next = setImmediate(function pass() {
    next = setImmediate(pass);
    passedMs++;
    vi.advanceTimersByTime(1);
  });
  return {
    [Symbol.dispose]() {
      clearImmediate(next);
      Date.now = now;
      vi.useRealTimers();
    },
  };
}
