/**
 * Runs all functions that were deferred in one iteration of the event loop as one callback. Between
 * two callbacks of setImmediate, Node runs the microtasks, in which the NATS client writes to its
 * socket. Separate callbacks would thus cause several writes, and each wakes the bus.
 */
let due: (() => void)[] = [];

export function endOfTurn(run: () => void): void {
  due.push(run);
  if (due.length === 1) setImmediate(runDue);
}

function runDue(): void {
  const batch = due;
  due = [];
  for (const run of batch) {
    try {
      run();
    } catch (error) {
      // Throws as an uncaught error, as if the function had run alone, and lets the others run.
      queueMicrotask(() => {
        throw error;
      });
    }
  }
}
