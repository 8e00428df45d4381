/**
 * Tracks the terms of all entries, and where entries are on disk. No I/O.
 *
 * There are two classes because they change at different times: `TermRuns` follows the logical log
 * (everything appended, durable or not), `PlaceIndex` what has been written to the files.
 */

/**
 * The terms of the log's entries, stored as runs with ascending indexes and strictly ascending
 * terms. Their number is that of terms, not of entries.
 */
export class TermRuns {
  #baseIndex: number;
  #baseTerm: number;
  #runs: { readonly first: number; readonly term: number }[] = [];
  #lastIndex: number;

  /** The base is the last entry before the log's first one: (0, 0) for a log that was never cut. */
  constructor(baseIndex: number, baseTerm: number) {
    this.#baseIndex = baseIndex;
    this.#baseTerm = baseTerm;
    this.#lastIndex = baseIndex;
  }

  get firstIndex(): number {
    return this.#baseIndex + 1;
  }

  get lastIndex(): number {
    return this.#lastIndex;
  }

  get lastTerm(): number {
    return this.#runs.at(-1)?.term ?? this.#baseTerm;
  }

  /** Returns false if the entry does not continue the log. */
  append(index: number, term: number): boolean {
    const lastTerm = this.lastTerm;
    if (index !== this.#lastIndex + 1 || term < lastTerm || term === 0) return false;
    if (term > lastTerm) this.#runs.push({ first: index, term });
    this.#lastIndex = index;
    return true;
  }

  /** Removes the entries from `index` on. Returns false if the log does not contain that index. */
  truncateFrom(index: number): boolean {
    if (index <= this.#baseIndex || index > this.#lastIndex) return false;
    while ((this.#runs.at(-1)?.first ?? 0) >= index) this.#runs.pop();
    this.#lastIndex = index - 1;
    return true;
  }

  /**
   * Removes the entries up to and including `index`, which becomes the base. Returns false if it is
   * not in the log.
   */
  cutTo(index: number): boolean {
    const term = this.term(index);
    if (term === undefined) return false;
    let droppedRuns = 0;
    while ((this.#runs[droppedRuns + 1]?.first ?? Number.MAX_SAFE_INTEGER) <= index + 1)
      droppedRuns++;
    this.#runs = this.#runs.slice(droppedRuns);
    this.#baseIndex = index;
    this.#baseTerm = term;
    return true;
  }

  /** Restarts the log after an entry that it does not contain. */
  restart(baseIndex: number, baseTerm: number): void {
    this.#baseIndex = baseIndex;
    this.#baseTerm = baseTerm;
    this.#runs = [];
    this.#lastIndex = baseIndex;
  }

  /** The term of an index in [base, lastIndex], or undefined outside. */
  term(index: number): number | undefined {
    if (index < this.#baseIndex || index > this.#lastIndex) return undefined;
    if (index === this.#baseIndex) return this.#baseTerm;
    let low = 0;
    let high = this.#runs.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#runs[middle]!.first <= index) low = middle;
      else high = middle - 1;
    }
    const run = this.#runs[low];
    // Entries that continue the base's term have no run.
    return run === undefined || run.first > index ? this.#baseTerm : run.term;
  }
}

export interface Place {
  /** The entry whose record begins here. */
  readonly index: number;
  readonly segment: number;
  readonly offset: number;
}

/** Distance between two index points. A read scans at most this much before it finds its entry. */
const POINT_DISTANCE_BYTES = 64 * 1024;

/**
 * A sparse map from entry index to place on disk. Between two points, the valid entries are
 * consecutive and in one segment, mixed only with records that are not entries. A truncation or a
 * new segment forces a new point. So scanning forward from the nearest point finds every entry.
 */
export class PlaceIndex {
  #points: Place[] = [];
  #forcePoint = true;

  written(index: number, segment: number, offset: number): void {
    const last = this.#points.at(-1);
    if (
      !this.#forcePoint &&
      last !== undefined &&
      last.segment === segment &&
      offset - last.offset < POINT_DISTANCE_BYTES
    )
      return;
    this.#points.push({ index, segment, offset });
    this.#forcePoint = false;
  }

  truncatedFrom(index: number): void {
    while ((this.#points.at(-1)?.index ?? -1) >= index) this.#points.pop();
    this.#forcePoint = true;
  }

  /** Removes the files before this number, with all entries in them. */
  dropFilesBefore(segment: number): void {
    const firstRetained = this.#points.findIndex((point) => point.segment >= segment);
    this.#points = firstRetained < 0 ? [] : this.#points.slice(firstRetained);
    this.#forcePoint ||= this.#points.length === 0;
  }

  clear(): void {
    this.#points = [];
    this.#forcePoint = true;
  }

  /**
   * Returns the nearest point at or before `index`, and the first index that must not be read from
   * there.
   */
  locate(index: number): { readonly place: Place; readonly before: number } | undefined {
    let low = 0;
    let high = this.#points.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#points[middle]!.index <= index) low = middle;
      else high = middle - 1;
    }
    const place = this.#points[low];
    if (place === undefined || place.index > index) return undefined;
    return { place, before: this.#points[low + 1]?.index ?? Number.MAX_SAFE_INTEGER };
  }
}
