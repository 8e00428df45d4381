/**
 * Decides when a call that has taken over a key gets the earlier result instead of running. The key
 * alone protects only a service that checks it.
 *
 * - A tool gets the result of another answer to the same message (alternatives.ts).
 * - Any call gets the result of a write that was sent without the key, or whose `onDoubt` says that
 *   its service does not accept a key twice.
 *
 * Other calls run again, because a tool that lacks `readOnly` may still be a read, and an effect with
 * the same name in another agent may do something else.
 */

import { kindOf, limits } from "@triad/protocol";
import { isWorkspaceFact } from "@triad/protocol/internal";
import { listSenders } from "../../ledger/writes.ts";
import { hasResult, mayHaveHappened } from "../../records/effects/stored.ts";
import type { TaskRecord } from "../../records/records.ts";
import { sortedEntries } from "../../sorted-fields.ts";
import type { JournalAddress } from "../../store/journal.ts";
import { isSameEffect, type PlacedEffect } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { areAlternatives } from "./alternatives.ts";
import type { Lookup } from "./once-calls.ts";
import { hasSameRoot, isRunning } from "./open-writes.ts";

const checksKey = ({ effect }: PlacedEffect): boolean =>
  effect.onDoubt === "sameKey" && !effect.isKeyless;

/** Returns undefined if the call simply runs. The reply is empty if it must not run at all. */
export function findReusedResult(tx: StateReader, call: PlacedEffect): Lookup | undefined {
  const senders = listSenders(tx, call);
  const position = senders.findIndex((use) => isSameEffect(use, call));
  if (position < 1) return undefined;
  const earlier = senders.slice(0, position);
  const isTool = kindOf(call.effect) === "tool";
  const finished = earlier.find(
    (use) =>
      hasResult(use.effect) && (!checksKey(use) || (isTool && areAlternatives(tx, use, call))),
  );
  if (finished !== undefined) return readResult(finished, call.task);

  const previous = senders[position - 1]!;
  // A model may repeat its own call after an unknown outcome, unless the tool has `once`.
  const isOnce = call.effect.equality?.rule === "once" && hasSameRoot(tx, previous, call);
  if (!isOnce && !areAlternatives(tx, previous, call)) return undefined;
  if (isRunning(previous)) return { isRunning: true };
  const { effect } = previous;
  const isUnsafe = !checksKey(previous) && effect.onDoubt !== "repeat";
  return isUnsafe && !hasResult(effect) && mayHaveHappened(effect) ? {} : undefined;
}

function readResult({ task, effect: { outcome } }: PlacedEffect, reader: TaskRecord): Lookup {
  if (outcome?.kind !== "returned") return {};
  if (task.conversation === reader.conversation) return { outcome };
  // Files belong to their conversation. The user's facts are set already, and may be newer by now.
  const { files: _, facts = {}, ...rest } = outcome;
  const kept = sortedEntries(facts).filter(
    ([name]) => !isWorkspaceFact(name) && !name.startsWith(limits.USER_FACT_PREFIX),
  );
  return { outcome: { ...rest, ...(kept.length > 0 && { facts: Object.fromEntries(kept) }) } };
}

/** Answers the worker of a call that was told to ask for an earlier result. */
export function lookUpReusedResult(
  tx: StateReader,
  task: TaskRecord,
  place: JournalAddress,
  n: number,
): Lookup {
  const effect = tx.effect(task.id, place.step, place.member, n);
  return (effect && findReusedResult(tx, { task, place, effect })) ?? { isFree: true };
}
