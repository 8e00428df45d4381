/**
 * Detects threads whose buffers use too much memory. V8's limits cover only its own heap. Memory
 * outside it (Buffer, typed arrays) could grow until the system kills the whole worker, and then
 * the next worker that gets the step.
 */
import type { Worker } from "node:worker_threads";

export class BufferWatch {
  private readonly bytesMax: number;
  /** Threads that have not answered yet, for example because they are in native code. */
  private readonly asked = new WeakSet<Worker>();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /**
   * Calls `over` with the id of each thread above the limit. While the whole process is below it,
   * only the process is checked.
   */
  look(threads: readonly Worker[], over: (threadId: number) => void): void {
    if (process.memoryUsage.rss() < this.bytesMax) return;
    for (const thread of threads) {
      if (this.asked.has(thread)) continue;
      this.asked.add(thread);
      void this.ask(thread, over);
    }
  }

  private async ask(thread: Worker, over: (threadId: number) => void): Promise<void> {
    const { threadId } = thread;
    try {
      const { external_memory: bytes } = await thread.getHeapStatistics();
      if (bytes > this.bytesMax) over(threadId);
    } catch {
      // The thread is starting or has ended.
    } finally {
      this.asked.delete(thread);
    }
  }
}
