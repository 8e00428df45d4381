/**
 * Decides which call undoes a write that several calls use. For example, agent A books a room, and
 * agent B reuses the result. If A then fails, the booking must stay, because B relies on it.
 *
 * A write's holders are its newest use, the uses that have its result, and those that are still
 * running. A write is undone once, by the last of its holders whose task is undone.
 */

import { wasSupersededAtLevel10 } from "../../stored/old-records.ts";
import type { EffectRecord } from "../records/effect-records.ts";
import {
  hasAsked,
  hasResult,
  markUnknown,
  mayHaveHappened,
  wasNeverMade,
} from "../records/effects/stored.ts";
import type { TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import {
  getAddress,
  isSameAddress,
  type PlacedEffect,
  putEffect,
} from "../store/placed-effects.ts";
import type { StateReader } from "../store/state-reader.ts";
import { isMarkedUndoable, markUndoable } from "../store/undo-index.ts";
import {
  findWrite,
  isLookup,
  isRunOf,
  listSenders,
  listUses,
  putWrite,
  type Write,
} from "./writes.ts";

/** What a lookup returns if it has found no earlier result. */
const NOT_FOUND = "";

/** A lookup without an outcome counts, because its worker may have read the result already. */
const mayHaveFoundResult = ({ outcome }: EffectRecord): boolean =>
  outcome === null || (outcome.kind === "returned" && outcome.value !== NOT_FOUND);

/** Only one assignment of one step has a certain fence. */
const isRecordOf = ({ effect }: PlacedEffect, record: EffectRecord): boolean =>
  effect.fence === record.fence && effect.n === record.n;

function listHolders(tx: StateReader, write: Write): readonly PlacedEffect[] {
  const uses = listUses(tx, write);
  const reuses = uses.filter(({ effect }) => isLookup(effect) && mayHaveFoundResult(effect));
  const newest = write.uses.at(-1);
  const holds = (use: PlacedEffect): boolean => {
    const { task, place, effect } = use;
    const isOpen = effect.outcome === null || effect.retryAt !== undefined || hasAsked(effect);
    const isNewest = newest !== undefined && isSameAddress(getAddress(use), newest);
    return isNewest || hasResult(effect) || (isOpen && task.step?.n === place.step);
  };
  return [...reuses, ...(uses[0] === undefined ? [] : listSenders(tx, uses[0]).filter(holds))];
}

/** Whether another record stands for this call, so that the two count as one. */
export function isReplaced(tx: StateReader, record: EffectRecord): boolean {
  if (record.preventedBy !== undefined || wasSupersededAtLevel10(record)) return true;
  const write = findWrite(tx, record);
  if (write === undefined || write.uses.length === 1) return false;
  const holders = listHolders(tx, write);
  const own = holders.find((holder) => isRecordOf(holder, record));
  return own === undefined || own !== holders.findLast(({ task }) => task.id === own.task.id);
}

/**
 * Whether the call relies on a write that may have happened, and is not undone yet. A tool that has
 * only asked a person counts too, so that a retry begins it anew, with a new key.
 */
export function holdsWrite(tx: StateReader, record: EffectRecord): boolean {
  const write = findWrite(tx, record);
  if (write === undefined) return hasAsked(record) || mayHaveHappened(record);
  const holders = write.state === "undone" ? [] : listHolders(tx, write);
  if (!holders.some((holder) => isRecordOf(holder, record))) return false;
  if (holders.some(({ effect }) => mayHaveHappened(effect))) return true;
  return write.state !== "used" && listUses(tx, write).some(({ effect }) => hasAsked(effect));
}

/** The other calls that rely on this call's write. */
export function listOtherHolders(tx: StateReader, record: EffectRecord): readonly PlacedEffect[] {
  const write = findWrite(tx, record);
  return write === undefined
    ? []
    : listHolders(tx, write).filter((one) => !isRecordOf(one, record));
}

/** Whether the undo of the call's write, if there is one, is up to this call. */
export function ownsUndo(tx: StateReader, record: EffectRecord): boolean {
  const write = findWrite(tx, record);
  if (write === undefined) return !wasNeverMade(record);
  const holders = listHolders(tx, write).filter(
    (holder) => write.undoneIn === undefined || isSameAddress(getAddress(holder), write.undoneIn),
  );
  return write.state !== "undone" && holders.length === 1 && isRecordOf(holders[0]!, record);
}

/** What the ledger must be told about other tasks. */
interface TaskStates {
  needsItsWork(task: TaskRecord): boolean;
  isUndoing(task: TaskRecord): boolean;
}

/**
 * Call this for each call of a step whose undo begins. The call gets the undo of a shared write,
 * unless another task still needs that write.
 */
export function claimUndo(
  app: Application,
  { task, place, effect }: PlacedEffect,
  { needsItsWork, isUndoing }: TaskStates,
): void {
  const write = findWrite(app.tx, effect);
  if (write === undefined || write.undoneIn !== undefined || !holdsWrite(app.tx, effect)) return;
  const isOwn = (one: PlacedEffect): boolean =>
    one.task.id === task.id && one.place.step === place.step;
  // Whichever call has sent the write without its key, a repeat to get its result would write again.
  const uses = listUses(app.tx, write);
  if (uses.some((use) => use.effect.isKeyless))
    for (const use of uses.filter((one) => isOwn(one) && !hasResult(one.effect)))
      putEffect(app, { ...use, effect: { ...use.effect, isKeyless: true } });
  const holders = listHolders(app.tx, write);
  if (holders.length === 1) return;

  const needing = holders.filter((one) => one.task.id !== task.id && needsItsWork(one.task));
  if (needing.length > 0) {
    for (const one of needing) markUndoable(app.tx, one.task.id, one.place.step);
    // As the newest use, a running call stays a holder even if it ends without a result.
    const running = needing.filter((one) => !isLookup(one.effect) && !hasResult(one.effect));
    const moved = running.map(getAddress);
    const others = write.uses.filter((use) => !moved.some((one) => isSameAddress(one, use)));
    putWrite(app, { ...write, uses: [...others, ...moved] });
    return;
  }

  // An undo needs the result, so it is left to the first call that has it, if that is still to come.
  // A step that is open for its undo has already left the write to others.
  const hasClaimed = ({ task: other, place: { step } }: PlacedEffect): boolean =>
    other.undoing !== undefined && other.step?.n === step;
  const isToCome = (one: PlacedEffect): boolean =>
    (one.task.id === task.id
      ? one.place.step < place.step
      : isUndoing(one.task) && !hasClaimed(one)) &&
    isMarkedUndoable(app.tx, one.task.id, one.place.step);
  const candidates = holders.filter((one) => one.effect.undo && (isOwn(one) || isToCome(one)));
  const owner =
    candidates.find((one) => !isLookup(one.effect) && hasResult(one.effect)) ??
    candidates.findLast(isOwn);
  if (owner === undefined || !isOwn(owner)) return;
  putWrite(app, { ...write, state: "undoing", undoneIn: getAddress(owner) });
  if (!hasResult(owner.effect)) putEffect(app, { ...owner, effect: markUnknown(owner.effect) });
}

/**
 * The call has undone its write. Returns all records that have relied on it, including the earlier
 * runs of a tool that has asked a person.
 */
export function markWriteUndone(app: Application, call: PlacedEffect): readonly PlacedEffect[] {
  const write = findWrite(app.tx, call.effect);
  if (write === undefined) return [call];
  const holders = listHolders(app.tx, write);
  putWrite(app, { ...write, state: "undone" });
  const runs = listUses(app.tx, write).filter(
    (use) => hasAsked(use.effect) && holders.some((one) => isRunOf(use, one)),
  );
  return [...runs, ...holders];
}
