/**
 * Decides who undoes a call that several tasks share. With a tool's `once` option, agent A
 * books a room, and agent B's equal call reuses the result. If A then fails, the booking must stay,
 * because B relies on it. So the duty to undo moves from A's record (the owner) to B's (the heir).
 * The call is undone once, and only when nobody needs it.
 *
 * B's record is its lookup: the journal entry (effect) with which a worker asks for an earlier
 * result before each such call. Or B has sent its own call with A's idempotency key (K4 and K5 in
 * idempotency-keys.ts).
 */

import { kindOf } from "@triad/protocol";
import type { EffectRecord } from "../../records/effect-records.ts";
import { handOverUndo, readUndo, takeOverUndo } from "../../records/effects/stored.ts";
import type { OpenStep, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask, listCallChain } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { markUndoable } from "../../store/undo-index.ts";
import {
  getAddress,
  isSameEffect,
  listRelatedConversations,
  type PlacedEffect,
  putEffect,
  readList,
  writeList,
} from "../call-history/call-lists.ts";
import { hasAsked } from "../call-history/call-states.ts";
import { findWorkState } from "../call-history/work-states.ts";
import { hasUndo } from "../undo/undoable.ts";
import { revertSharedUserFacts } from "../undo/undone-work.ts";
import { getKey } from "./idempotency-keys.ts";
import { listDigests } from "./listed-calls.ts";

/**
 * `digest` is the hash of a tool and its input. The list of this name has the lookups, and the list
 * named by the bare digest has the calls themselves.
 */
const getListName = (digest: string): string => `reused ${digest}`;

export const isLookup = (effect: EffectRecord): boolean =>
  kindOf(effect) === "note" && effect.equality !== undefined;

/** What a lookup returns if it has found no earlier result. */
const NOT_FOUND = "";

/** A lookup without an outcome counts, because its worker may have read the result already. */
const mayHaveResult = ({ outcome, undone }: EffectRecord): boolean =>
  undone !== true &&
  (outcome === null || (outcome.kind === "returned" && outcome.value !== NOT_FOUND));

function listReuses(tx: StateReader, root: TaskRecord, digest: string): readonly PlacedEffect[] {
  return readList(tx, root, getListName(digest)).filter(({ effect }) => mayHaveResult(effect));
}

export function indexResultLookup(app: Application, lookup: PlacedEffect, digest: string): void {
  const root = findRootTask(app.tx, lookup.task);
  const others = listReuses(app.tx, root, digest).filter((one) => !isSameEffect(one, lookup));
  writeList(app, root, getListName(digest), [...others, lookup]);
}

/** The other records that rely on the owner's call. */
function listSharers(app: Application, owner: PlacedEffect): readonly PlacedEffect[] {
  const withResult = listResultSharers(app.tx, owner);
  const withKey = listKeySharers(app, owner);
  return [
    ...withResult,
    ...withKey.filter((one) => !withResult.some((other) => isSameEffect(one, other))),
  ];
}

/** The calls of other tasks that have the owner's key, and have left the undo to it. */
function listKeySharers(app: Application, owner: PlacedEffect): readonly PlacedEffect[] {
  const { tx } = app;
  const { equality, undo: hasUndoDuty } = owner.effect;
  if (equality === undefined || hasUndoDuty !== true) return [];
  const root = findRootTask(tx, owner.task);
  return listRelatedConversations(tx, root)
    .flatMap((conversation) => readList(tx, root, equality.digest, conversation))
    .filter(
      (one) =>
        readUndo(one.effect).is === "handedOver" &&
        hasUndo(tx, one.effect) &&
        one.task.id !== owner.task.id &&
        getKey(app, one) === getKey(app, owner),
    );
}

/** The records under the owner's outermost task that have its result, because of `once`. */
function listResultSharers(tx: StateReader, owner: PlacedEffect): readonly PlacedEffect[] {
  const { equality, undo: hasUndoDuty, state } = owner.effect;
  const isShared = isLookup(owner.effect) || (equality?.rule === "once" && state === "done");
  if (equality === undefined || hasUndoDuty !== true || !isShared) return [];
  // This run of the tool has only asked a person, so it has no result that others could reuse.
  if (hasAsked(owner.effect)) return [];
  const root = findRootTask(tx, owner.task);
  const formerOwners = readList(tx, root, equality.digest).filter(
    ({ effect }) => readUndo(effect).is === "handedOver",
  );
  const reuses = listDigests(owner.effect).flatMap((digest) => listReuses(tx, root, digest));
  // The lists cover a whole conversation, but a result is shared only under one outermost task.
  return [...formerOwners, ...reuses].filter(
    (one) => !isSameEffect(one, owner) && findRootTask(tx, one.task).id === root.id,
  );
}

function needsItsWork(tx: StateReader, task: TaskRecord): boolean {
  const keepsItsCalls = ({ phase, status, keepsWork }: TaskRecord): boolean =>
    phase !== "ended" || status === "completed" || keepsWork === true;
  return findWorkState(tx, task) !== "undoing" && listCallChain(tx, task).every(keepsItsCalls);
}

/** Call this before the step starts its undo. The task's record must say that it undoes its work. */
export function passOnSharedUndos(app: Application, task: TaskRecord, step: OpenStep): void {
  const { tx } = app;
  // A step that is opened for an undo has the member to undo as its last.
  const place = { task: task.id, step: step.n, member: step.members.length - 1 };
  const effects = tx.effects(place.task, place.step, place.member);
  // The step is opened again for its questions, and its calls may be undone already.
  if (effects.some(({ undoes }) => undoes === "call")) return;
  for (const effect of effects) {
    const owner = { task, place, effect };
    const sharers = effect.undone ? [] : listSharers(app, owner);
    const successor = sharers.find((one) => needsItsWork(tx, one.task));
    if (successor === undefined) continue;
    for (const one of [owner, ...sharers]) {
      const effect =
        one === successor
          ? takeOverUndo(one.effect)
          : handOverUndo(one.effect, getAddress(successor));
      putEffect(app, { ...one, effect });
    }
    markUndoable(tx, successor.place.task, successor.place.step);
  }
}

/**
 * The call was undone. The other tasks lose the user facts that they have set with it, and their
 * retries must not use its result again.
 */
export function markSharersUndone(app: Application, owner: PlacedEffect): void {
  const sharers = listSharers(app, owner).filter(({ effect }) => effect.outcome !== null);
  for (const one of sharers)
    putEffect(app, { ...one, effect: { ...one.effect, undone: true, again: true } });
  for (const { task } of sharers) revertSharedUserFacts(app, task);
}
