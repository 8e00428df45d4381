/**
 * Tracks the memory of the tasks that run on a thread. Their histories are pinned in the thread's
 * caches, also between two rounds. From their size, the worker tells the leader how many steps it
 * can run.
 */
import type { Dispatch, DispatchHead } from "@triad/protocol";
import type { Clock, MemoryUse } from "../ports.ts";

/** If the next round has not come by then, it is queued or has gone to another worker. */
const BETWEEN_ROUNDS_MS = 10_000;
/** The heap that a step needs besides its history, mostly for its open model call. */
export const STEP_BYTES: number = 128 * 1024;

interface Cache {
  readonly pinnedBytes: number;
  pin(head: DispatchHead): () => void;
}

interface Pins {
  readonly task: string;
  /** The size of a large input in memory. */
  readonly inputBytes: number;
  readonly releases: readonly (() => void)[];
}

export class WorkingSet {
  private readonly byFence = new Map<number, Pins>();
  /** By task, oldest first. */
  private readonly betweenRounds = new Map<string, Pins & { readonly sinceMs: number }>();
  private readonly caches: readonly Cache[];
  private readonly clock: Pick<Clock, "monotonicMs">;
  private readonly bytesMax: number;

  /** @param bytesMax above this, nothing stays pinned between two rounds */
  constructor(caches: readonly Cache[], clock: Pick<Clock, "monotonicMs">, bytesMax: number) {
    this.caches = caches;
    this.clock = clock;
    this.bytesMax = bytesMax;
  }

  get use(): MemoryUse {
    const steps = this.byFence.size + this.betweenRounds.size;
    const pinnedBytes = this.caches.reduce((sum, cache) => sum + cache.pinnedBytes, 0);
    let inputBytes = 0;
    for (const pins of this.byFence.values()) inputBytes += pins.inputBytes;
    return { steps, bytes: pinnedBytes + inputBytes + steps * STEP_BYTES };
  }

  beginStep(head: DispatchHead & Pick<Dispatch, "inputBody">): void {
    const { fence, task } = head;
    this.byFence.set(fence, {
      task,
      inputBytes: 2 * (head.inputBody?.bytes ?? 0),
      releases: this.caches.map((cache) => cache.pin(head)),
    });
    this.releaseTask(task);
  }

  endStep(fence: number, hasNextRound: boolean): void {
    const pins = this.byFence.get(fence);
    if (pins === undefined) return;
    this.byFence.delete(fence);
    this.releaseTask(pins.task);
    if (hasNextRound && this.use.bytes <= this.bytesMax)
      this.betweenRounds.set(pins.task, { ...pins, sinceMs: this.clock.monotonicMs() });
    else for (const release of pins.releases) release();
  }

  /** Call this regularly. */
  releaseAbsentTasks(): void {
    const nowMs = this.clock.monotonicMs();
    for (const [task, { sinceMs }] of this.betweenRounds) {
      if (nowMs - sinceMs < BETWEEN_ROUNDS_MS) return;
      this.releaseTask(task);
    }
  }

  private releaseTask(task: string): void {
    for (const release of this.betweenRounds.get(task)?.releases ?? []) release();
    this.betweenRounds.delete(task);
  }
}
