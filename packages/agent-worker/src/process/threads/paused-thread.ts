/**
 * A thread at a breakpoint can't end, even after its debugger has left. The worker would wait for
 * it for ever. So a thread that was told to end is resumed. It then runs no more of its code.
 */

export function isInspected(): boolean {
  return (
    process.features.inspector && process.getBuiltinModule("node:inspector").url() !== undefined
  );
}

/** Call this after the thread's `terminate`. */
export function resumeThread(threadId: number): void {
  const { Session } = process.getBuiltinModule("node:inspector");
  const session = new Session();
  session.connect();
  session.on("NodeWorker.attachedToWorker", ({ params: { sessionId, workerInfo } }) => {
    // `workerId` only counts within this session.
    if (!workerInfo.title.startsWith(`[worker ${threadId}]`)) return;
    for (const [id, method] of ["Debugger.enable", "Debugger.resume"].entries()) {
      const message = JSON.stringify({ id, method });
      session.post("NodeWorker.sendMessageToWorker", { sessionId, message });
    }
  });
  // This reports all threads at once. Each reads its messages before the session's end.
  session.post("NodeWorker.enable", { waitForDebuggerOnStart: false });
  session.disconnect();
}
