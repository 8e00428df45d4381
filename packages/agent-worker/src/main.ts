/**
 * Runs a worker as a process: signals, error output and exit code. Tests run worker.ts inside their
 * own process instead.
 */
import { CUT_SIGNAL, TriadError, visibleText, withoutEchoes } from "@triad/protocol";
import { type RunningWorker, runWorker, type WorkerOptions } from "./worker.ts";

export { type RunningWorker, runWorker, type WorkerOptions } from "./worker.ts";

/**
 * Runs a worker until it ends or gets SIGTERM or SIGINT. The first signal drains it, a second one
 * exits at once. CUT_SIGNAL ends a drain.
 * @returns the exit code: 0 if it stopped or drained, 1 if it could not start or continue
 */
export async function runWorkerProcess(
  options: WorkerOptions,
  getExitCode: (error: unknown) => number = () => 1,
): Promise<number> {
  let worker: RunningWorker | undefined;
  let signals = 0;
  const interrupted = Promise.withResolvers<number>();
  // One SIGTERM may arrive twice, from systemd and from a launcher. The wrapper counts it once.
  const onSignal = withoutEchoes(() => {
    signals++;
    // A worker that is not up yet has nothing to drain. A second signal means now.
    if (worker === undefined || signals > 1) interrupted.resolve(signals > 1 ? 1 : 0);
    else void worker.stop();
  });
  const onCut = (): void => (worker === undefined ? interrupted.resolve(0) : void worker.cut());
  process.on(CUT_SIGNAL, onCut);
  process.on("SIGTERM", onSignal);
  process.on("SIGINT", onSignal);
  try {
    const starting = runWorker(options);
    starting.catch(() => undefined); // reported below, unless a signal comes first
    const first = await Promise.race([starting, interrupted.promise]);
    if (typeof first === "number") return first;
    worker = first;
    const code = await Promise.race([worker.done, interrupted.promise]);
    const failure = worker.failure();
    if (failure === undefined) return code;
    printError(failure);
    return code === 1 ? getExitCode(failure) : code;
  } catch (error) {
    printError(error);
    return getExitCode(error);
  } finally {
    process.off(CUT_SIGNAL, onCut);
    process.off("SIGTERM", onSignal);
    process.off("SIGINT", onSignal);
  }
}

/** One line. No stack trace for a user's mistake. */
function printError(error: unknown): void {
  const code = error instanceof TriadError ? error.code : "TRIAD_INTERNAL";
  const message = error instanceof Error ? error.message : String(error);
  process.stderr.write(`error ${code}: ${visibleText(message.replace(/\s*\n\s*/g, " "))}\n`);
}
