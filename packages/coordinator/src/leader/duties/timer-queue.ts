/**
 * Times at which the leader looks at a task again, for deadlines, retries and the like. A new
 * leader rebuilds them from the state.
 *
 * A binary heap. A due timer is checked against the state, so a timer need not be removed when its
 * task changes.
 */

import { spaceOf } from "@triad/protocol";

export interface Timer {
  readonly at: number;
  readonly task: string;
}

export class TimerQueue {
  private readonly heap: Timer[] = [];

  clear(): void {
    this.heap.length = 0;
  }

  get nextAt(): number | undefined {
    return this.heap[0]?.at;
  }

  add(item: Timer): void {
    const { heap } = this;
    let child = heap.push(item) - 1;
    while (child > 0) {
      const parent = (child - 1) >> 1;
      const above = heap[parent];
      if (above === undefined || above.at <= item.at) break;
      heap[child] = above;
      child = parent;
    }
    heap[child] = item;
  }

  /** Removes and returns the timers that are due, earliest first. */
  takeDue(nowMs: number, countMax: number = Number.POSITIVE_INFINITY): readonly Timer[] {
    const due: Timer[] = [];
    for (
      let first = this.heap[0];
      first !== undefined && first.at <= nowMs && due.length < countMax;
      first = this.heap[0]
    ) {
      due.push(first);
      this.removeFirst();
    }
    return due;
  }

  private removeFirst(): void {
    const { heap } = this;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let parent = 0;
    for (;;) {
      let child = parent * 2 + 1;
      const left = heap[child];
      const right = heap[child + 1];
      if (left === undefined) break;
      if (right !== undefined && right.at < left.at) child++;
      const smaller = heap[child] as Timer;
      if (smaller.at >= last.at) break;
      heap[parent] = smaller;
      parent = child;
    }
    heap[parent] = last;
  }
}

/**
 * The most timers per tenant and pass. A million reminders may be due at nine o'clock, and the
 * leader can't propose so many commands at once.
 */
const DUE_MAX = 256;

/** Timers by tenant (`space`), so that one tenant's timers don't make those of another late. */
export class SpaceTimers {
  private readonly spaces = new Map<string, TimerQueue>();

  get isEmpty(): boolean {
    return this.spaces.size === 0;
  }

  clear(): void {
    this.spaces.clear();
  }

  add(item: Timer): void {
    const tenantTimers = this.spaces.get(spaceOf(item.task)) ?? new TimerQueue();
    this.spaces.set(spaceOf(item.task), tenantTimers);
    tenantTimers.add(item);
  }

  takeDue(nowMs: number): readonly Timer[] {
    const due: Timer[] = [];
    for (const [space, timers] of this.spaces) {
      due.push(...timers.takeDue(nowMs, DUE_MAX));
      if (timers.nextAt === undefined) this.spaces.delete(space);
    }
    return due;
  }
}
