/**
 * Handles failing writes to stdout and stderr, such as a closed pipe (`triad … | head`) or a full
 * disk behind a redirection. Must not import anything, because it is loaded before the compile
 * cache is enabled.
 *
 * - O1: A command whose output nobody can read ends. A process that others depend on (a cluster in
 *   the foreground) goes on.
 * - O2: A failed write to stderr changes neither the work nor the exit code.
 */

let outlives = false;

/** O1: call this in a process that others depend on. */
export function ignoreStdoutErrors(): void {
  outlives = true;
}

/** Must be called before anything is written. */
export function watchReaders(): void {
  process.stderr.on("error", () => undefined); // O2: there is no other place to report it
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (outlives) return;
    // A reader that stopped reading is no error. A full disk is one that the user must fix.
    if (error.code === "EPIPE") process.exit(0);
    process.stderr.write(`error TRIAD_STORE_FAILED: stdout can't be written: ${error.message}\n`);
    process.exit(1);
  });
}
