/**
 * Lists the results that the step's code has received, to tell the position of a call: the result
 * after which the code makes it. A record stores that position as `after`, which is the `seq` of
 * that result (result-order.ts of the protocol).
 */

interface DeliveredResult {
  readonly n: number;
  readonly seq: number;
  /**
   * The highest `seq` up to this result. It can exceed `seq`, because moved calls get results out
   * of order.
   */
  readonly seqMax: number;
}

/** A record, or the random values that were recorded with it. */
interface Positioned {
  readonly n: number;
  readonly after?: number;
}

export class ResultPositions {
  /** The highest number of an effect whose result the code has got, and the highest `seq`. */
  numberMax = 0;
  seqMax = 0;
  /** The highest `seq` among the replayed results. The code has not reached any later position. */
  replayedSeqMax = 0;
  private readonly results: DeliveredResult[] = [];
  private readonly indexBySeq = new Map<number, number>();
  private readonly numbers = new Set<number>();

  /** How many results the code has got. Read it when the code makes a call. */
  get position(): number {
    return this.results.length;
  }

  add(n: number, seq: number, isReplayed = false): void {
    if (isReplayed) this.replayedSeqMax = Math.max(this.replayedSeqMax, seq);
    this.numberMax = Math.max(this.numberMax, n);
    this.seqMax = Math.max(this.seqMax, seq);
    this.indexBySeq.set(seq, this.results.length);
    this.numbers.add(n);
    this.results.push({ n, seq, seqMax: this.seqMax });
  }

  has(n: number): boolean {
    return this.numbers.has(n);
  }

  /** The effect whose result came last before this position. */
  findPrevious(position: number): number | undefined {
    return this.results[position - 1]?.n;
  }

  /** Whether the code had got the result with this `seq` when it was at this position. */
  hasResultBefore(seq: number | undefined, position: number): boolean {
    return seq !== undefined && (this.indexBySeq.get(seq) ?? position) < position;
  }

  /**
   * Whether a call at this position follows the same result as the record did. The results of calls
   * that are newer than the record are ignored.
   */
  isAtPosition({ n, after }: Positioned, position: number): boolean {
    if (after === undefined) return false;
    const isReached = after === 0 || this.hasResultBefore(after, position);
    return isReached && !this.hasResultBetween(n, after, position);
  }

  /** Whether the code has gone on from the position at which it made the record's call. */
  hasPassed({ n, after = 0 }: Positioned, position: number): boolean {
    return this.hasResultBetween(n, after, position);
  }

  /** Whether a call below number `n` has a result after `seq` and before this position. */
  private hasResultBetween(n: number, seq: number, position: number): boolean {
    for (let i = position - 1; i >= 0; i--) {
      const result = this.results[i]!;
      if (result.seqMax <= seq) break;
      if (result.n < n && result.seq > seq) return true;
    }
    return false;
  }
}
