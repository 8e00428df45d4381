/**
 * Decides which result a step's code gets next. Each replay delivers the recorded results in the
 * same order, and new ones after them. So the code takes the same way: races and time limits turn
 * out as before.
 *
 * - O1: A result waits until the calls that came before it are made again. Their code may need a
 *   moment, such as a file that it reads.
 * - O2: Calls that don't come are left out. An edit has removed them, or a call that is made again
 *   after an error leads elsewhere.
 */
import type { RecordedEffect } from "./effect-matcher.ts";

/** A result that the code waits for. Without a place in the log, it is new. */
export interface DueResult {
  readonly n: number;
  readonly isNew: boolean;
}

export class ResultOrder {
  /** Recorded results in their order, by the number of their effect. */
  private readonly positions: ReadonlyMap<number, number>;
  private readonly seqs: ReadonlyMap<number, number>;
  /** Recorded calls that this start has not made yet. */
  private readonly unreached: Set<number>;
  /** Two stacks of them, the earliest on top: by their results, and by the result before each. */
  private readonly byPosition: RecordedEffect[];
  private readonly byAfter: RecordedEffect[];
  /** Calls that ended the attempt before, and have no new result yet. */
  private readonly repeated: Set<number>;

  /** @param records in the order of their results */
  constructor(records: readonly RecordedEffect[]) {
    const known = records.filter(({ outcome, again }) => outcome !== undefined && again !== true);
    this.positions = new Map(known.map(({ n }, position) => [n, position]));
    this.seqs = new Map(known.map(({ n, seq = 0 }) => [n, seq]));
    this.unreached = new Set(records.map(({ n }) => n));
    this.byPosition = known.toReversed();
    this.byAfter = records
      .filter(({ after }) => after !== undefined)
      .sort((a, b) => (b.after ?? 0) - (a.after ?? 0));
    this.repeated = new Set(records.filter(({ again }) => again === true).map(({ n }) => n));
  }

  /** This start has made the recorded call. */
  noteReached(n: number): void {
    this.unreached.delete(n);
  }

  noteDelivered(n: number): void {
    this.repeated.delete(n);
  }

  /** Where a result belongs among the due ones, which are in their order. New ones come last. */
  findPosition(due: readonly DueResult[], result: DueResult): number {
    const position = this.positionOf(result);
    let [low, high] = [0, due.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.positionOf(due[middle] as DueResult) <= position) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns undefined if a call must come first (O1). @param due as `findPosition` orders them */
  next([first]: readonly DueResult[]): DueResult | undefined {
    return first === undefined || this.repeated.size > 0 || !this.isEarly(first)
      ? first
      : undefined;
  }

  /** O2 */
  stopWaitingForCalls(): void {
    this.unreached.clear();
  }

  private positionOf({ n, isNew }: DueResult): number {
    return isNew ? Number.MAX_SAFE_INTEGER : (this.positions.get(n) ?? 0);
  }

  private isEarly(result: DueResult): boolean {
    if (result.isNew) return this.unreached.size > 0;
    const position = this.positionOf(result);
    const seq = this.seqs.get(result.n) ?? 0;
    const { after = seq } = this.peekUnreached(this.byAfter) ?? {};
    const { n = 0 } = this.peekUnreached(this.byPosition) ?? {};
    return after < seq || (this.positions.get(n) ?? position) < position;
  }

  private peekUnreached(stack: RecordedEffect[]): RecordedEffect | undefined {
    stack.length = stack.findLastIndex(({ n }) => this.unreached.has(n)) + 1;
    return stack.at(-1);
  }
}
