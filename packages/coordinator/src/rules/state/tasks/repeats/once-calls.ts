/**
 * Implements the tool option `once` across the steps and subagents of a task. Within a step, the
 * worker decides.
 *
 * Before such a call, a step looks for an earlier result. Two steps may both find none, so the intent
 * of the second is told that it is a duplicate, and it looks again. A lookup becomes a use of the
 * write whose result it gets, so that the write is not undone while the lookup's task relies on it.
 */

import type { EffectOutcome } from "@triad/protocol";
import type { CallState } from "@triad/protocol/internal";
import { hasLedger } from "../../../stored/old-records.ts";
import { waitsForOutsideEvent } from "../../conversations/conversation-order.ts";
import { findLastModelCall, isInRounds } from "../../conversations/pinned-view.ts";
import { isReplaced } from "../../ledger/holders.ts";
import { addUse, findWrite, listUses, readWrite } from "../../ledger/writes.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import type { JournalAddress } from "../../store/journal.ts";
import { isSameEffect, isSameStep, type PlacedEffect } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { isStanding } from "../call-history/call-states.ts";
import { readEqualCalls } from "./call-index.ts";
import { readState } from "./open-writes.ts";

interface BegunCall extends PlacedEffect {
  readonly state: CallState;
}

/**
 * The equal calls that have happened or still may, under the task's outermost caller. The oldest
 * comes first. A call with an unknown outcome may be repeated with its key, so it counts only while
 * a person is asked what has happened.
 */
function listBegunCalls(
  tx: StateReader,
  task: TaskRecord,
  place: JournalAddress,
  digest: string,
): readonly BegunCall[] {
  const root = findRootTask(tx, task);
  return readEqualCalls(tx, root, digest)
    .filter((call) => findRootTask(tx, call.task).id === root.id && !isReplaced(tx, call.effect))
    .map((call) => ({ ...call, state: readState(tx, call) }))
    .filter(({ state, effect }) =>
      state === "unknown" ? effect.state === "asked" : isStanding(state),
    )
    .filter((call) => !isKnownToStep(tx, call, place));
}

/**
 * Whether the worker of this step learns of the call through its own replay. After an undo, a round
 * asks its model again, and so never replays the calls of the model's previous response.
 */
function isKnownToStep(tx: StateReader, call: BegunCall, address: JournalAddress): boolean {
  if (!isSameStep(call.place, address) || readWrite(tx, call.effect).decided) return false;
  // A replay skips the calls inside a tool that has ended.
  if (call.state === "done" && call.effect.parent !== undefined) return false;
  const agent = call.task.step?.members[address.member]?.agent ?? "";
  if (call.state !== "done" || !isInRounds(tx, call.task, agent)) return true;
  // Each run of a step has a higher fence than the one before.
  const { fence: answerFence = 0 } = findLastModelCall(tx, address) ?? {};
  return call.effect.fence >= answerFence;
}

export function isDuplicate(tx: StateReader, call: PlacedEffect): boolean {
  const { equality } = call.effect;
  if (equality?.rule !== "once") return false;
  const begun = listBegunCalls(tx, call.task, call.place, equality.digest);
  return begun.some((other) => !isSameEffect(other, call));
}

const chooseCall = (calls: readonly BegunCall[]): BegunCall | undefined =>
  calls.find(({ state }) => state === "done") ?? calls[0];

/** Returns the record of a lookup that begins. It names the write whose result it may get. */
export function reuseWrite(app: Application, lookup: PlacedEffect, digest: string): EffectRecord {
  const call = chooseCall(listBegunCalls(app.tx, lookup.task, lookup.place, digest));
  if (call?.effect.undo !== true || call.state === "undoing") return lookup.effect;
  return { ...addUse(app, lookup, call), undo: true };
}

/** Empty if an equal call has begun, but no result is to be expected soon. */
export interface Lookup {
  /** The result of another step's call, to be reused. */
  readonly outcome?: EffectOutcome;
  /** Another step is making the call now, or is undoing it. */
  readonly isRunning?: true;
  /** No call stands in the way of a new one, or the step must look again. */
  readonly isFree?: true;
}

/** Answers a step that looks for the result of an equal call. */
export function lookUpEqualCall(
  tx: StateReader,
  task: TaskRecord,
  address: JournalAddress,
  digest: string,
): Lookup {
  const call = chooseCall(listBegunCalls(tx, task, address, digest));
  if (call === undefined) return { isFree: true };
  const { state, effect } = call;
  const outcome = readWrite(tx, effect).decided ?? effect.outcome;
  if (state === "done" && outcome !== null) {
    // If the call has begun after the lookup, nothing would keep it from being undone.
    const write = findWrite(tx, effect);
    const isUsed = write && listUses(tx, write).some(({ place }) => isSameStep(place, address));
    return isUsed || !effect.undo || !hasLedger(tx.level()) ? { outcome } : { isFree: true };
  }
  const isWithWorker = effect.state === "intended" || effect.retryAt !== undefined;
  const isUndoing = call.task.undoing !== undefined && !waitsForOutsideEvent(tx, call.task);
  return (state === "running" && isWithWorker) || isUndoing ? { isRunning: true } : {};
}
