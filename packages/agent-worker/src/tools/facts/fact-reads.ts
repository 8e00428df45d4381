/**
 * Tracks from which values a step has computed its changes of facts, so that it overwrites no change
 * of another task that it has not seen. The coordinator checks that when the step is committed. The
 * worker checks each tool call too, against the facts of its dispatch, so that a model can react.
 */

import { type Dispatch, type FactsDelta, limits, TriadError } from "@triad/protocol";
import {
  digestFact,
  type FactRead,
  formatFactNames,
  getField,
  isSameJson,
} from "@triad/protocol/internal";
import type { ReadFacts } from "../../effects/call-marks.ts";
import { toRecordedId } from "../../effects/enclosing-tool.ts";
import { sha256 } from "../../sha256.ts";
import type { Facts } from "./fact-copy.ts";

/** Older coordinators would drop the reads from their commands. */
const FACT_READS_LEVEL = 11;

export class FactReads {
  /** The facts that the step's own code has read. */
  readonly ofStep: ReadFacts = new Map();
  /** The result of the step's last `turn.latestFacts()`. */
  latest: Facts | undefined;
  /**
   * Whether the step is one round of a tool loop. Its model reads the results only after the commit,
   * so a result can still be replaced by an error.
   */
  readonly isRound: boolean;
  /** A tool call has got the error, so a repeat within this step must see the current facts. */
  hasConflict = false;
  readonly dispatch: Dispatch;
  /** For each fact that tools have changed: the digest of the value from which they started. */
  private readonly bases = new Map<string, string>();
  /** The facts whose last change was rejected. Later recorded calls may have built on it. */
  private readonly rejectedFacts = new Set<string>();
  private readonly rejectedCalls: string[] = [];

  constructor(dispatch: Dispatch, isRound: boolean) {
    this.dispatch = dispatch;
    this.isRound = isRound;
  }

  get isChecked(): boolean {
    return (this.dispatch.level ?? 0) >= FACT_READS_LEVEL && this.dispatch.undoes !== true;
  }

  /** The facts at the time of the dispatch. A removed one may be null. */
  get current(): Facts {
    const { facts, newerFacts } = this.dispatch;
    return newerFacts === undefined ? facts : { ...facts, ...newerFacts };
  }

  /** The facts with which a call begins now. A replay must give an unrecorded tool the same ones. */
  getFactsForCall(isRecorded: boolean): Facts {
    const isRenewed = isRecorded && this.hasConflict && !this.isRound;
    return isRenewed ? this.current : (this.latest ?? this.dispatch.facts);
  }

  findConflicts(changes: FactsDelta, reads: readonly FactRead[]): readonly string[] {
    if (!this.isChecked) return [];
    const { current } = this;
    const conflicts = reads.filter(({ name, digest }) => {
      if (digest === undefined) return this.rejectedFacts.has(name);
      const value = getField(current, name);
      return digest !== digestFact(value, sha256) && !isSameJson(getField(changes, name), value);
    });
    return conflicts.map(({ name }) => name);
  }

  accept(changes: FactsDelta, reads: readonly FactRead[]): void {
    const { current } = this;
    const digests = new Map(reads.map(({ name, digest }) => [name, digest]));
    for (const [name, value] of Object.entries(changes)) {
      const digest = digests.get(name);
      this.rejectedFacts.delete(name);
      if (!digests.has(name)) this.bases.delete(name);
      if (digest === undefined) continue;
      const isCurrent = isSameJson(value, getField(current, name));
      this.bases.set(name, isCurrent ? digestFact(value, sha256) : digest);
    }
  }

  /** For a call of a round whose result is recorded already. */
  reject(toolCallId: string, changes: FactsDelta): void {
    for (const name of Object.keys(changes)) this.rejectedFacts.add(name);
    this.rejectedCalls.push(toRecordedId(toolCallId));
  }

  /**
   * Returns the fields for the step's commit.
   * @param ofTools the changes of its tools, which its own code may have replaced
   */
  describe(
    facts: FactsDelta,
    ofTools: FactsDelta,
  ): { readonly readFacts?: readonly FactRead[]; readonly rejectedCalls?: readonly string[] } {
    const seen = this.latest ?? this.dispatch.facts;
    const findBase = (name: string): string | undefined => {
      if (
        Object.hasOwn(ofTools, name) &&
        isSameJson(getField(facts, name), getField(ofTools, name))
      )
        return this.bases.get(name);
      return this.ofStep.has(name) ? digestFact(getField(seen, name), sha256) : undefined;
    };
    const readFacts = (this.isChecked ? Object.keys(facts) : [])
      .flatMap((name) => {
        const digest = findBase(name);
        return digest === undefined ? [] : [{ name, digest }];
      })
      .slice(0, limits.FACT_NAMES_MAX);
    if (readFacts.length + this.rejectedCalls.length === 0) return {};
    return { readFacts, ...(this.isRound && { rejectedCalls: this.rejectedCalls }) };
  }
}

/** @param hasReturned false if the assignment of the fact has thrown this error into the tool */
export function createConflictError(names: readonly string[], hasReturned: boolean): TriadError {
  const state = hasReturned
    ? "The tool has finished its other work."
    : "The tool was stopped at that change.";
  const message = `TRIAD_FACT_CONFLICT: another task has changed ${formatFactNames(names)} since this call read it, so none of the call's changes to facts is saved. ${state}`;
  return new TriadError("TRIAD_FACT_CONFLICT", message, { hasReturned });
}

/** @param isKeyless whether the tool has written without its idempotency key */
export function addRepeatAdvice(
  { code, message, details }: TriadError,
  isKeyless = false,
): TriadError {
  const advice = isKeyless
    ? "Don't repeat the call: it has made its write, and would make it again."
    : "A repeat with the same input gets the current facts.";
  return new TriadError(code, `${message} ${advice}`, details);
}

export const isFactConflict = (error: unknown): boolean =>
  error instanceof TriadError && error.code === "TRIAD_FACT_CONFLICT";
