/** Handles the signals that stop a process, and defines how long a worker may take to stop. */

/** Within this time, a second SIGTERM is the same request to stop. */
const ECHO_MS = 1_000;

/**
 * Wraps a signal handler, so that one request to stop counts once. systemd sends SIGTERM to every
 * process of a unit, and a launcher also forwards it to its child. So the child gets the signal
 * twice, and would treat the second one as a request to stop at once. Ctrl-C counts each time.
 */
export function withoutEchoes(
  handle: (signal: string) => void,
  nowMs: () => number = Date.now,
): (signal: string) => void {
  let heardMs = Number.NEGATIVE_INFINITY;
  return (signal) => {
    const isEcho = signal === "SIGTERM" && nowMs() - heardMs < ECHO_MS;
    if (signal === "SIGTERM") heardMs = nowMs();
    if (!isEcho) handle(signal);
  };
}

type Signal = "SIGINT" | "SIGTERM" | "SIGHUP";

/** What is used of Node's `process`. */
interface SignalledProcess {
  readonly pid: number;
  on(signal: Signal, hear: (signal: string) => void): unknown;
  off(signal: Signal, hear: (signal: string) => void): unknown;
  kill(pid: number, signal: string): unknown;
}

/**
 * Resolves with the first of these signals. A second request ends the process at once, as if nobody
 * listened.
 */
export function untilStopped(
  process: SignalledProcess,
  signals: readonly Signal[],
): Promise<string> {
  return new Promise((resolve) => {
    let isStopping = false;
    const hear = withoutEchoes((signal) => {
      if (isStopping) {
        for (const each of signals) process.off(each, hear);
        process.kill(process.pid, signal);
      }
      isStopping = true;
      resolve(signal);
    });
    for (const each of signals) process.on(each, hear);
  });
}

/** By default, the running steps of a worker that is stopped get this time to end. */
export const DRAIN_MS = 10_000;
/** After the drain, a team's `onClose` gets this time. */
export const CLOSE_MS = 5_000;
/**
 * Ends a worker's drain now. Unlike a second SIGTERM, this signal lets the worker tell the cluster
 * which steps it has aborted.
 */
export const CUT_SIGNAL = "SIGUSR2";
