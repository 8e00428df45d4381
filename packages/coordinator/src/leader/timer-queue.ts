/**
 * Times at which the leader looks at a task again, for deadlines, retries and the like. A new leader rebuilds them from the state.
 *
 * A binary heap. A due timer is checked against the state, so a timer need not be removed when its task changes.
 */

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

  /** Removes and returns all timers that are due, earliest first. */
  takeDue(nowMs: number): readonly Timer[] {
    const due: Timer[] = [];
    for (let first = this.heap[0]; first !== undefined && first.at <= nowMs; first = this.heap[0]) {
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
