/**
 * Keeps the earlier tries of a call for display. If a later run of the step makes the call again,
 * such as the next attempt or a replay after a crash, the new try overwrites the call's record.
 * Retries within one run are in retry-records.ts.
 */

import { limits } from "@triad/protocol";
import { isQuestionOutcome } from "@triad/protocol/internal";
import { shortenError } from "../../accounts/call-outcomes.ts";
import type { EarlierTry, EffectRecord } from "../../records/effect-records.ts";

/** Returns `next` with all tries of `previous`, which it replaces at the log time `at`. */
export function keepEarlierTries(
  next: EffectRecord,
  previous: EffectRecord,
  at: number,
): EffectRecord {
  // After a failure, changed code may make another call at the same position.
  if (next.name !== previous.name) return next;
  // A call that gets a new idempotency key starts without `tries`.
  const droppedRetries = next.tries === undefined ? (previous.tries ?? []) : [];
  const earlierTries = [
    ...(previous.earlierTries ?? []),
    ...droppedRetries.map((retry): EarlierTry => ({ ...retry, state: "failed" })),
    ...(hasUnlistedTry(previous) ? [describeTry(previous, at)] : []),
  ].slice(-limits.RETRY_ATTEMPTS_MAX);
  return earlierTries.length === 0 ? next : { ...next, earlierTries };
}

/** Whether a worker has made the call, and no list has that try yet. */
function hasUnlistedTry(effect: EffectRecord): boolean {
  const { state, outcome, question, call, retryAt, preventedBy } = effect;
  // A subagent's task has its own attempts.
  if (question !== null || call !== undefined) return false;
  const isListed = retryAt !== undefined || state === "released";
  const wasPrevented = preventedBy !== undefined;
  // A tool that has only asked a person continues with the answer.
  return !isListed && !wasPrevented && (outcome === null || !isQuestionOutcome(outcome));
}

function describeTry(effect: EffectRecord, at: number): EarlierTry {
  const { outcome, undone, earlierTries } = effect;
  // After a crash, the record keeps the start of the interrupted try.
  const startedAt = Math.max(effect.startedAt ?? at, earlierTries?.at(-1)?.retryAt ?? 0);
  const error = outcome?.kind === "threw" ? outcome.error : effect.error;
  const stateOfOutcome = outcome?.kind === "threw" ? "failed" : undone ? "undone" : "done";
  return {
    state: outcome === null ? "unknown" : stateOfOutcome,
    startedAt,
    endedAt: outcome === null ? startedAt : (effect.endedAt ?? startedAt),
    error: shortenError(error?.message ?? ""),
    retryAt: at,
  };
}
