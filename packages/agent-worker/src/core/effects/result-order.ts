/**
 * Decides which result a step's code gets next. Each replay delivers the recorded results in the
 * same order, and new ones after them. So the code takes the same path, and races and timeouts turn
 * out as before.
 *
 * - A result waits until the code has reached the calls that originally came before it. That may
 *   take a moment, for example because the code reads a file first.
 * - Calls that don't come in time are left out. An edit may have removed them, or a call that is
 *   repeated after an error may have led elsewhere.
 */
import type { RecordedEffect } from "./effect-matcher.ts";

/** A result that the code waits for. It is new if this run has produced it. */
export interface DueResult {
  readonly n: number;
  readonly isNew: boolean;
}

export class ResultOrder {
  /** The position of each recorded result in the order of delivery, by the number of its record. */
  private readonly positions: ReadonlyMap<number, number>;
  private readonly seqs: ReadonlyMap<number, number>;
  /** The recorded calls that this run has not reached yet. */
  private readonly unreached: Set<number>;
  /**
   * Two stacks of records, with the earliest on top. This one is ordered by the calls' own results,
   * and the next one by the result that preceded each call.
   */
  private readonly byPosition: RecordedEffect[];
  private readonly byAfter: RecordedEffect[];
  /** The calls that ended the previous attempt, and have no new result yet. */
  private readonly repeated: Set<number>;

  /** @param records in the order of their results */
  constructor(records: readonly RecordedEffect[]) {
    const completedRecords = records.filter(
      ({ outcome, again, followsUndoAt }) =>
        outcome !== undefined && again !== true && followsUndoAt === undefined,
    );
    this.positions = new Map(completedRecords.map(({ n }, position) => [n, position]));
    this.seqs = new Map(completedRecords.map(({ n, seq = 0 }) => [n, seq]));
    this.unreached = new Set(records.map(({ n }) => n));
    this.byPosition = completedRecords.toReversed();
    this.byAfter = records
      .filter(({ after }) => after !== undefined)
      .sort((a, b) => (b.after ?? 0) - (a.after ?? 0));
    this.repeated = new Set(records.filter(({ again }) => again === true).map(({ n }) => n));
  }

  /** This run has reached the recorded call. */
  made(n: number): void {
    this.unreached.delete(n);
  }

  /** The code has received the result of this call. */
  told(n: number): void {
    this.repeated.delete(n);
  }

  /** Where a result belongs among the due ones, which are in their order. New ones come last. */
  findPosition(due: readonly DueResult[], result: DueResult): number {
    const position = this.getPosition(result);
    let [low, high] = [0, due.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.getPosition(due[middle] as DueResult) <= position) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /**
   * Returns the result to deliver, or undefined if the code must first reach an earlier call.
   * @param due the waiting results, as `findPosition` orders them
   */
  next([first]: readonly DueResult[]): DueResult | undefined {
    return first === undefined || this.repeated.size > 0 || !this.isEarly(first)
      ? first
      : undefined;
  }

  /** Whether an unreached call was originally made after the code got the result `seq`. */
  hasCallsAfter(seq: number): boolean {
    if (this.unreached.size === 0) return false;
    const latest = this.byAfter.find(({ n }) => this.unreached.has(n));
    return (latest?.after ?? -1) >= seq;
  }

  /** Gives up on the recorded calls that the code has not reached. */
  leaveOut(): void {
    this.unreached.clear();
  }

  private getPosition({ n, isNew }: DueResult): number {
    return isNew ? Number.MAX_SAFE_INTEGER : (this.positions.get(n) ?? 0);
  }

  /**
   * Whether the code has yet to reach a call that was originally made, or had its result, before
   * this result. A record's `after` is the `seq` of the result that preceded its call.
   */
  private isEarly(result: DueResult): boolean {
    if (result.isNew) return this.unreached.size > 0;
    const position = this.getPosition(result);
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
