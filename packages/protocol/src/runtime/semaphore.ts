/** Limits how much work runs at a time. What does not fit waits, in the order of its arrival. */
export class Semaphore {
  private readonly capacity: number;
  private readonly queue: { readonly weight: number; readonly begin: () => void }[] = [];
  private used = 0;

  constructor(capacity: number) {
    this.capacity = capacity;
  }

  get waiting(): number {
    return this.queue.length;
  }

  /** Begins the work at once if there is room. Work that is heavier than the capacity runs alone. */
  async run<T>(work: () => Promise<T>, weight = 1): Promise<T> {
    if (this.queue.length === 0 && this.fits(weight)) this.used += weight;
    else {
      await new Promise<void>((begin) => this.queue.push({ weight, begin }));
      // This work stays in the queue until here, so that no later work overtakes it.
      this.queue.shift();
      this.used += weight;
      this.wakeNext();
    }
    try {
      return await work();
    } finally {
      this.used -= weight;
      this.wakeNext();
    }
  }

  private fits(weight: number): boolean {
    return this.used === 0 || this.used + weight <= this.capacity;
  }

  private wakeNext(): void {
    const [next] = this.queue;
    if (next !== undefined && this.fits(next.weight)) next.begin();
  }
}
