/**
 * Finds the records that even unchanged code may never claim again, because a later attempt can
 * take another path. A replay after a deployment need not reach them.
 */

import type { RecordedEffect } from "../../core/effects/effect-matcher.ts";
import { hasSameVersion } from "../../core/effects/fingerprint.ts";
import { follows, isUsable } from "./recorded-history.ts";

/**
 * Leaves out the calls that followed a failure or a response which a later attempt replaces. An
 * example is a refund in a `catch` block.
 * @param calls ordered by number
 * @param hasStopped this attempt has stopped before. The calls that it repeated before that stop
 *   then excuse nothing, or the next replay would make the write that was held back
 */
export function omitAbandonedPaths(
  calls: readonly RecordedEffect[],
  attempt: number,
  hasStopped: boolean,
): readonly RecordedEffect[] {
  /** For each attempt: the position of the first call that it has made or repeated. */
  const firstPositions = new Map<number, number | undefined>();
  let firstReplaced: RecordedEffect | undefined;
  return calls.filter((record) => {
    const followsReplaced =
      record.attempt < attempt && firstReplaced !== undefined && follows(record, firstReplaced);
    // A call at the same position has run beside the repeated one, so it does not depend on it.
    const followsRepeated = [...firstPositions].some(
      ([later, after]) => later > record.attempt && after !== record.after,
    );
    const excusesLater = (!hasStopped || record.attempt < attempt) && !isRedone(record);
    if (excusesLater && !firstPositions.has(record.attempt))
      firstPositions.set(record.attempt, record.after);
    if (mayLeadElsewhere(record) && (record.seq ?? 0) < (firstReplaced?.seq ?? Infinity))
      firstReplaced = record;
    return !followsReplaced && !followsRepeated;
  });
}

/** The repeat of an undone call leads to the same calls as before, unless it has failed. */
const isRedone = ({ repeatsUndone, outcome, retryAt }: RecordedEffect): boolean =>
  repeatsUndone === true && (outcome?.kind !== "threw" || retryAt !== undefined);

/** A write that was undone is expected to succeed again, and to lead to the same calls. */
function mayLeadElsewhere(record: RecordedEffect): boolean {
  const { kind, outcome, readOnly } = record;
  if (isUsable(record) || outcome === undefined || isRedone(record)) return false;
  const isWrite = !readOnly && (kind === "effect" || kind === "tool" || kind === "agent");
  return outcome.kind === "threw" || !isWrite;
}

/**
 * Finds the calls of the attempts that the same version has begun anew, as code does that puts
 * `turn.attempt` into its ids. The sign is a second record for the same name and position.
 * @param calls ordered by number
 */
export function findRestartedCalls(calls: readonly RecordedEffect[]): ReadonlySet<RecordedEffect> {
  const restarted = new Set<RecordedEffect>();
  const indexByPosition = new Map<string, number>();
  for (const [index, record] of calls.entries()) {
    const position = `${record.after} ${record.name}`;
    const from = indexByPosition.get(position) ?? index;
    const first = calls[from] ?? record;
    const isLaterAttempt = first.attempt < record.attempt;
    if (isLaterAttempt || from === index) indexByPosition.set(position, index);
    if (!isLaterAttempt || !hasSameVersion(first.like, record.like)) continue;
    for (const earlier of calls.slice(from, index))
      if (earlier.attempt < record.attempt) restarted.add(earlier);
  }
  return restarted;
}
