/**
 * The content of NAME.answers.json beside an archive: the cluster's answers, and how all open work
 * ended.
 */
import type { Answers } from "./answers.ts";
import type { Feedback, Request } from "./contents.ts";

export const AS_STORED = "as stored";

export interface Golden {
  readonly release: string;
  readonly madeAt: string;
  readonly seed: number;
  /** All requests in order, with their bodies. */
  readonly requests: readonly Request[];
  readonly feedback: readonly Feedback[];
  /**
   * Tasks that continue as soon as the data is opened: the last accepted ones, and the one past its
   * deadline.
   */
  readonly moving: readonly string[];
  readonly overdue?: string;
  /** The doors at which agents wait. */
  readonly doors: readonly string[];
  /** The answers to every GET before the end, by path. */
  readonly stored: Answers;
  /**
   * The same after all work has ended: AS_STORED if nothing changed, else the answer without the
   * fields of `leftOut`.
   */
  readonly settled: Answers;
  readonly leftOut: Readonly<Record<string, readonly string[]>>;
  /**
   * The steps that agents started and the effects that they called: before the processes were
   * killed, and after the data was opened again.
   */
  readonly ledger: { readonly first: readonly LedgerLine[]; readonly later: readonly LedgerLine[] };
}

/** A start of a step, or a call of an effect. */
export interface LedgerLine {
  readonly task: string;
  readonly step: number;
  readonly agent: string;
  readonly attempt?: number;
  readonly effect?: string;
  readonly key?: string;
}
