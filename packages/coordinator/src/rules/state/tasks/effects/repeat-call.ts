/**
 * Resets the record of a call that already has an outcome, so that the call can be repeated or get
 * another outcome.
 */
import { listOutcomeBodies } from "@triad/protocol";
import type { EffectRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { type JournalAddress, putJournal, readJournal } from "../../store/journal.ts";
import { releaseRequest } from "../../store/sent-texts.ts";
import { setWaiter } from "../../store/signal-store.ts";
import { countOutcomeBytes } from "./results.ts";

/** Removes a replaced outcome from the totals. */
export function subtractOutcome(
  app: Application,
  address: JournalAddress,
  before: EffectRecord,
): void {
  const journal = readJournal(app.tx, address);
  const bytes = before.outcome === null ? 0 : countOutcomeBytes(before.outcome);
  putJournal(app, address, { ...journal, bytes: journal.bytes - bytes });
  app.release(...listOutcomeBodies(before.outcome));
  releaseRequest(app, before);
  setWaiter(app, address, before, false);
}

/** The record without its error. If the call is made again, it gets all its retries again. */
export function clearFailure(effect: EffectRecord): EffectRecord {
  const {
    again: _again,
    seq: _seq,
    at: _at,
    endedAt: _endedAt,
    error: _error,
    errorKind: _errorKind,
    failedTries: _failedTries,
    retryAt: _retryAt,
    retryUntil: _retryUntil,
    isSpent: _isSpent,
    ...rest
  } = effect;
  return { ...rest, outcome: null };
}
