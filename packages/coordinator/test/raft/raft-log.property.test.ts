/** Compares RaftLog (storage plus unstable entries) with a simple model: one array of terms. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RaftLog } from "../../src/raft/raft-log.ts";
import type { Entry } from "../../src/raft/types.ts";
import { MemoryStorage } from "./memory-storage.ts";
import { bytes } from "./raft-network.ts";

/** An append as a leader might send it. The run converts its numbers to valid ones. */
interface AppendCommand {
  readonly kind: "append";
  readonly back: number;
  readonly count: number;
  readonly higherTerm: boolean;
  readonly wrongPrevious: boolean;
  readonly commitBack: number;
}
type Command =
  | AppendCommand
  /** Repeats entries that the log already has, like a duplicated or late message. */
  | { readonly kind: "repeat"; readonly from: number; readonly count: number }
  | { readonly kind: "handToStorage" }
  /** Storage confirms the oldest write or a newer one, whatever happened to its entries. */
  | { readonly kind: "stable"; readonly which: number }
  | { readonly kind: "compact"; readonly share: number };

const command: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    kind: fc.constant("append" as const),
    back: fc.nat(5),
    count: fc.nat(4),
    higherTerm: fc.boolean(),
    wrongPrevious: fc.boolean(),
    commitBack: fc.nat(6),
  }),
  fc.record({ kind: fc.constant("repeat" as const), from: fc.nat(10), count: fc.nat(4) }),
  fc.record({ kind: fc.constant("handToStorage" as const) }),
  fc.record({ kind: fc.constant("stable" as const), which: fc.nat(3) }),
  fc.record({ kind: fc.constant("compact" as const), share: fc.nat(10) }),
);

class ModelRun {
  readonly storage = new MemoryStorage();
  readonly log = new RaftLog(this.storage, Number.POSITIVE_INFINITY, undefined);
  /** terms[i] is the term at index i. Index 0 stands for the empty log. */
  terms: number[] = [0];
  committed = 0;
  term = 1;
  readonly writes: Entry[][] = [];

  run(step: Command): void {
    switch (step.kind) {
      case "append":
        this.append(step);
        return;
      case "repeat":
        this.repeat(step.from, step.count);
        return;
      case "handToStorage": {
        const entries = [...this.log.unstable.nextEntries()];
        if (entries.length > 0) this.writes.push(entries);
        this.log.unstable.acceptInProgress();
        return;
      }
      case "stable":
        this.stable(step.which);
        return;
      case "compact": {
        // Only applied entries are compacted, and only stored entries are applied. An entry
        // replaced by a later leader is neither.
        const index = Math.floor((Math.min(this.committed, this.storedOfLog()) * step.share) / 10);
        if (index >= this.storage.firstIndex()) this.storage.compact(index);
        return;
      }
    }
  }

  /**
   * The last index up to which storage has the current log, and no entries that were replaced
   * since.
   */
  storedOfLog(): number {
    let index = this.storage.firstIndex() - 1;
    while (
      index < Math.min(this.storage.lastIndex(), this.terms.length - 1) &&
      this.storage.term(index + 1) === this.terms[index + 1]
    )
      index++;
    return index;
  }

  append(step: AppendCommand): void {
    if (step.higherTerm) this.term++;
    const previous = Math.max(this.committed, this.terms.length - 1 - step.back);
    // A leader never changes its own entries within a term, so different entries need a higher
    // term.
    const conflicts = previous < this.terms.length - 1 && !step.higherTerm;
    if (conflicts) return;
    const entries = Array.from({ length: step.count }, (_, at) =>
      entry(previous + 1 + at, this.term),
    );
    const logTerm = this.terms[previous]! + (step.wrongPrevious ? 1_000 : 0);
    const lastNew = previous + step.count;
    const commit = Math.max(0, lastNew + 2 - step.commitBack);
    const result = this.log.maybeAppend({ index: previous, term: logTerm }, entries, commit);
    if (step.wrongPrevious) {
      expect(result).toBeUndefined();
      return;
    }
    expect(result).toBe(lastNew);
    // An append without entries removes nothing.
    if (entries.length > 0)
      this.terms = [...this.terms.slice(0, previous + 1), ...entries.map((one) => one.term)];
    this.committed = Math.max(this.committed, Math.min(commit, lastNew));
  }

  repeat(from: number, count: number): void {
    const previous = Math.min(this.terms.length - 1, Math.max(this.storage.firstIndex() - 1, from));
    const known = this.terms.slice(previous + 1, previous + 1 + count);
    const entries = known.map((term, at) => entry(previous + 1 + at, term));
    const result = this.log.maybeAppend(
      { index: previous, term: this.terms[previous]! },
      entries,
      0,
    );
    expect(result).toBe(previous + entries.length);
  }

  stable(which: number): void {
    // Writes are done in order, but one response may confirm several.
    const done = this.writes.splice(0, which + 1);
    for (const entries of done) {
      this.storage.append(entries);
      const last = entries.at(-1)!;
      this.log.unstable.stableTo(last.index, last.term);
    }
  }

  check(): void {
    expect(this.log.lastIndex()).toBe(this.terms.length - 1);
    expect(this.log.committed).toBe(this.committed);
    for (let index = this.log.firstIndex() - 1; index < this.terms.length; index++) {
      expect(this.log.term(index)).toBe(this.terms[index]);
    }
    expect(this.log.term(this.terms.length)).toBeUndefined();
    const first = this.log.firstIndex();
    if (first > this.terms.length - 1) return;
    const all = this.log.slice(first, this.terms.length, Number.POSITIVE_INFINITY);
    expect(all.kind === "entries" && all.entries.map((one) => [one.index, one.term])).toEqual(
      this.terms.slice(first).map((term, at) => [first + at, term]),
    );
    // With a limit of one byte, exactly one entry is returned.
    const one = this.log.slice(first, this.terms.length, 1);
    expect(one.kind === "entries" && one.entries.length).toBe(1);
  }
}

function entry(index: number, term: number): Entry {
  return { index, term, type: "EntryNormal", data: bytes(`${term}/${index}`) };
}

/**
 * A stored entry is replaced, and the new one is committed before it is stored; then the log is
 * compacted. Found by a random run.
 */
const REPLACED_THEN_CUT: [Command[]] = [
  [
    { kind: "append", back: 0, count: 1, higherTerm: false, wrongPrevious: false, commitBack: 3 },
    { kind: "handToStorage" },
    { kind: "stable", which: 0 },
    { kind: "append", back: 1, count: 1, higherTerm: true, wrongPrevious: false, commitBack: 0 },
    { kind: "compact", share: 10 },
    { kind: "handToStorage" },
    { kind: "stable", which: 0 },
  ],
];

describe("RaftLog", () => {
  it("returns the right entries after appends, conflicts, late writes and compaction", () => {
    fc.assert(
      fc.property(fc.array(command, { maxLength: 60 }), (steps) => {
        const run = new ModelRun();
        for (const step of steps) {
          run.run(step);
          run.check();
        }
      }),
      { numRuns: 500, examples: [REPLACED_THEN_CUT] },
    );
  });

  it("finds the last index that can match, and none above the requested one", () => {
    const ascending = fc.array(fc.nat(3), { minLength: 1, maxLength: 12 }).map((steps) => {
      let term = 1;
      return steps.map((step) => {
        term += step > 1 ? step - 1 : 0;
        return term;
      });
    });
    fc.assert(
      fc.property(ascending, fc.nat(14), fc.nat(12), (terms, index, term) => {
        const log = new RaftLog(new MemoryStorage(), Number.POSITIVE_INFINITY, undefined);
        log.append(terms.map((one, at) => entry(at + 1, one)));
        const start = Math.min(index, log.lastIndex());
        const hint = log.findConflictByTerm(start, term);
        const brute = [0, ...terms].findLastIndex((one, at) => at <= start && one <= term);
        expect(hint.index).toBe(brute);
        expect(hint.term).toBe(brute === 0 ? 0 : terms[brute - 1]);
      }),
      { numRuns: 1_000 },
    );
  });
});
