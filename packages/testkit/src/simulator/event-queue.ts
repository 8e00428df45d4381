/**
 * Virtual time, and the queue of all future events. A simulation runs this queue to its end on one
 * thread. Events at the same time run in the order in which they were scheduled, so the same seed
 * gives the same order.
 */

/**
 * A simulated process. Its events do not run while it is paused (SIGSTOP), and never again after it
 * was killed (SIGKILL).
 */
export class VirtualProcess {
  #dead = false;
  #pausedUntilMs = 0;

  get dead(): boolean {
    return this.#dead;
  }

  get pausedUntilMs(): number {
    return this.#pausedUntilMs;
  }

  kill(): void {
    this.#dead = true;
  }

  pauseUntil(timeMs: number): void {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, timeMs);
  }
}

interface Scheduled {
  timeMs: number;
  readonly order: number;
  readonly process: VirtualProcess | undefined;
  run: (() => void) | undefined;
}

function before(a: Scheduled, b: Scheduled): boolean {
  return a.timeMs < b.timeMs || (a.timeMs === b.timeMs && a.order < b.order);
}

export class EventQueue {
  readonly #heap: Scheduled[] = [];
  #nowMs = 0;
  #order = 0;
  #steps = 0;

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Number of events run so far. */
  get steps(): number {
    return this.#steps;
  }

  /** Number of waiting events, without cancelled ones and those of dead processes. */
  get waiting(): number {
    return this.#heap.filter((event) => event.run !== undefined && event.process?.dead !== true)
      .length;
  }

  /**
   * Runs `run` after the delay, unless the process dies first. The returned function cancels it.
   */
  schedule(delayMs: number, run: () => void, process?: VirtualProcess): () => void {
    this.#order++;
    const event: Scheduled = {
      timeMs: this.#nowMs + Math.max(0, delayMs),
      order: this.#order,
      process,
      run,
    };
    this.#push(event);
    return () => {
      event.run = undefined;
    };
  }

  /** Runs the next event if it is due by `untilMs`. */
  step(untilMs: number = Number.POSITIVE_INFINITY): boolean {
    for (;;) {
      const event = this.#heap[0];
      if (event === undefined || event.timeMs > untilMs) return false;
      this.#pop();
      if (event.run === undefined || event.process?.dead === true) continue;
      this.#nowMs = Math.max(this.#nowMs, event.timeMs);
      if (event.process !== undefined && event.process.pausedUntilMs > this.#nowMs) {
        // Events that were due during a pause run at its end, in their original order.
        event.timeMs = event.process.pausedUntilMs;
        this.#push(event);
        continue;
      }
      this.#steps++;
      event.run();
      return true;
    }
  }

  /** Runs all events up to a time and sets the clock to it. Calls `after` after each event. */
  runUntil(untilMs: number, after: () => void = () => undefined): void {
    while (this.step(untilMs)) after();
    this.#nowMs = Math.max(this.#nowMs, untilMs);
  }

  #push(event: Scheduled): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(event);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!before(event, heap[parent]!)) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = event;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop()!;
    if (heap.length === 0) return;
    let at = 0;
    for (;;) {
      const left = at * 2 + 1;
      if (left >= heap.length) break;
      const right = left + 1;
      const child = right < heap.length && before(heap[right]!, heap[left]!) ? right : left;
      if (!before(heap[child]!, last)) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = last;
  }
}
