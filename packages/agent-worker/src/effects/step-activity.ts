/**
 * Detects when a step is idle: no call is running, and every branch of its code has come as far as
 * it can. Whatever waits for that moment is released one at a time, because each release may set
 * other branches going.
 */

/** In the order of release: what needs no person comes first. */
export type Rank = "decide" | "outage" | "doubt" | "ask" | "await";
const RANKS: readonly Rank[] = ["decide", "outage", "doubt", "ask", "await"];
/**
 * Iterations of the event loop without a call. By then, pending promises and pipes have done their
 * work.
 */
const ITERATIONS = 4;
/**
 * A branch may pause briefly between two calls. The step waits for a person only after this time.
 */
const ASK_AFTER_MS = 50;

export class StepActivity {
  /** Whether the step's code is about to get a result. */
  private readonly isDelivering: () => boolean;
  private underWay = 0;
  private moves = 0;
  private isWatched = false;
  private readonly waiting: { readonly rank: Rank; readonly go: () => void }[] = [];
  private readonly idle: (() => void)[] = [];

  constructor(isDelivering: () => boolean = () => false) {
    this.isDelivering = isDelivering;
  }

  /** A call begins. It ends with `leave`. */
  enter(): void {
    this.moves++;
    this.underWay++;
  }

  leave(): void {
    this.moves++;
    this.underWay--;
    if (this.underWay === 0) for (const go of this.idle.splice(0)) go();
  }

  /** The step is not idle until the promise is settled. */
  during<T>(promise: Promise<T>): Promise<T> {
    this.enter();
    return promise.finally(() => this.leave());
  }

  /** The step's code has made a call, whatever its result. */
  moved(): void {
    this.moves++;
  }

  /** Resolves when no call is running. */
  async untilNoCalls(): Promise<void> {
    while (this.underWay > 0) await new Promise<void>((go) => this.idle.push(go));
  }

  /**
   * Resolves when no call is running, no branch has moved for a while, and nothing of an earlier
   * rank waits.
   */
  wait(rank: Rank): Promise<void> {
    this.moves++;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.waiting.push({ rank, go: resolve });
    if (!this.isWatched) void this.watch();
    return promise;
  }

  private async watch(): Promise<void> {
    this.isWatched = true;
    while (this.waiting.length > 0) {
      await this.untilNoCalls();
      const { moves } = this;
      for (let i = 0; i < ITERATIONS; i++) await new Promise((resolve) => setImmediate(resolve));
      const next = this.first();
      if ((next?.rank === "doubt" || next?.rank === "ask") && this.moves === moves)
        await new Promise((resolve) => setTimeout(resolve, ASK_AFTER_MS));
      // The branch that was released last may have begun a call before `moves` was read.
      if (this.moves !== moves || this.underWay > 0 || next === undefined) continue;
      if (next.rank !== "decide" && this.isDelivering()) continue;
      this.waiting.splice(this.waiting.indexOf(next), 1);
      this.moves++;
      next.go();
    }
    this.isWatched = false;
  }

  private first(): { readonly rank: Rank; readonly go: () => void } | undefined {
    for (const rank of RANKS) {
      const found = this.waiting.find((one) => one.rank === rank);
      if (found !== undefined) return found;
    }
    return undefined;
  }
}
