/** Holds back the world's responses, so that people can act at an exact point of the work. */
export class Gate {
  private readonly held: (() => void)[] = [];
  private passes = 0;

  get isHolding(): boolean {
    return this.held.length > 0;
  }

  /** The world awaits this before each response. */
  async pass(): Promise<void> {
    if (this.passes > 0) this.passes--;
    else await new Promise<void>((resolve) => this.held.push(resolve));
  }

  /** Lets so many responses through, and holds those after them. */
  allow(count: number): void {
    const released = this.held.splice(0, count);
    this.passes = count - released.length;
    for (const release of released) release();
  }

  open(): void {
    this.allow(Number.POSITIVE_INFINITY);
  }
}
