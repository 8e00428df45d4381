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
  private readonly places: ReadonlyMap<number, number>;
  private readonly seqs: ReadonlyMap<number, number>;
  /** Recorded calls that this start has not made yet. */
  private readonly unmade: Map<number, RecordedEffect>;
  /** Calls that ended the attempt before, and have no new result yet. */
  private readonly repeated: Set<number>;

  /** @param records in the order of their results */
  constructor(records: readonly RecordedEffect[]) {
    const known = records.filter(({ outcome, again }) => outcome !== undefined && again !== true);
    this.places = new Map(known.map(({ n }, place) => [n, place]));
    this.seqs = new Map(known.map(({ n, seq = 0 }) => [n, seq]));
    this.unmade = new Map(records.map((record) => [record.n, record]));
    this.repeated = new Set(records.filter(({ again }) => again === true).map(({ n }) => n));
  }

  /** This start has made the recorded call. */
  made(n: number): void {
    this.unmade.delete(n);
  }

  told(n: number): void {
    this.repeated.delete(n);
  }

  /**
   * Returns undefined if a call must come first (O1).
   * @param due in the order in which they came
   */
  next(due: readonly DueResult[]): DueResult | undefined {
    const places = due.map((result) => this.placeOf(result));
    const first = due[places.indexOf(Math.min(...places))];
    return first === undefined || this.repeated.size > 0 || !this.isEarly(first)
      ? first
      : undefined;
  }

  /** O2 */
  leaveOut(): void {
    this.unmade.clear();
  }

  private placeOf({ n, isNew }: DueResult): number {
    return isNew ? Number.MAX_SAFE_INTEGER : (this.places.get(n) ?? 0);
  }

  private isEarly(result: DueResult): boolean {
    if (result.isNew) return this.unmade.size > 0;
    const place = this.placeOf(result);
    const seq = this.seqs.get(result.n) ?? 0;
    const isBefore = ({ n, after = seq }: RecordedEffect): boolean =>
      after < seq || (this.places.get(n) ?? place) < place;
    return [...this.unmade.values()].some(isBefore);
  }
}
