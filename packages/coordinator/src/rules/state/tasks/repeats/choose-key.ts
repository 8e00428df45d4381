/**
 * Chooses the idempotency key of a call that begins. A call keeps its key through its tries and
 * questions, until the write is undone or freed. A call without a key takes that of an equal write
 * whose outcome it can't know (open-writes.ts), or else gets a new one.
 */

import { readShortVersion } from "@triad/protocol/internal";
import {
  addUse,
  findSuccessor,
  findWrite,
  getKey,
  isRunOf,
  listSenders,
  readWrite,
} from "../../ledger/writes.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { forgetTries, hasAsked, hasUnknownTry } from "../../records/effects/stored.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import {
  getAddress,
  isSameAddress,
  isSameEffect,
  type PlacedEffect,
} from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { haveTakenOtherPaths } from "../../store/task-patches.ts";
import { listNames, readListOfChat } from "./call-index.ts";
import {
  areSiblings,
  findOpenWrite,
  getDigest,
  isStillOpen,
  listOuterTools,
  maySendKey,
} from "./open-writes.ts";

export interface NewCall extends PlacedEffect {
  /** The record of the call's previous try. */
  readonly previous: EffectRecord | undefined;
  /** The number of the failed effect that the step's own code repeats with this one. */
  readonly repeats: number | undefined;
}

/**
 * Returns the call's record, which names its write if that is stored. Returns undefined if the
 * call may be the repeat of several different writes.
 * @param equalCalls the other calls with the same tool and input, the oldest first
 */
export function chooseKey(
  app: Application,
  call: NewCall,
  equalCalls: readonly PlacedEffect[],
): EffectRecord | undefined {
  const { tx } = app;
  const { effect, previous } = call;
  const own = findEarlierTry(tx, call, equalCalls);
  const isOwnOpen = own !== undefined && isStillOpen(tx, own);
  const isRejected =
    own !== undefined &&
    readWrite(tx, own.effect).state === "refused" &&
    !hasUnknownTry(own.effect);
  if (isOwnOpen && !isRejected) return useWrite(app, call, own);

  // A key belongs to its arguments. If a person has set others, the call does not get it.
  const candidates = equalCalls.filter(
    (other) => effect.edit === undefined || getDigest(other) === getDigest(call),
  );
  const open = findOpenWrite(tx, call, candidates);
  // All calls that have shared a closed write also share the one that replaces it.
  const successor = findSuccessor(tx, own?.effect ?? previous ?? effect);
  const follows = successor !== undefined && successor.effect.name === effect.name;
  const earlier = follows && maySendKey(tx, successor) ? successor : open;
  if (earlier !== undefined)
    return useWrite(app, { ...call, effect: forgetTries(effect) }, earlier);
  if (isOwnOpen) return useWrite(app, call, own);

  const [earlierForm, ...otherForms] = own === undefined ? listEarlierForms(app, call) : [];
  if (otherForms.length > 0) return undefined;
  if (earlierForm !== undefined) return useWrite(app, call, earlierForm);
  return own === undefined ? effect : { ...forgetTries(effect), round: effect.round + 1 };
}

/** The record under which this same call has been tried before. */
function findEarlierTry(
  tx: StateReader,
  call: NewCall,
  equalCalls: readonly PlacedEffect[],
): PlacedEffect | undefined {
  const { place, effect, previous, repeats } = call;
  const run = equalCalls.findLast((other) => isRunOf(other, call) && other.effect.n < effect.n);
  if (run?.effect.equality?.rule !== undefined && hasAsked(run.effect)) return run;
  const failed = repeats && tx.effect(place.task, place.step, place.member, repeats);
  const isUntried = effect.round === 0 && previous?.write === undefined && !hasUnknownTry(effect);
  if (failed && failed.n !== effect.n && isUntried && hasUnknownTry(failed))
    return { ...call, effect: failed };
  // A higher `round` asks for a new key.
  if (previous?.round === effect.round && hasKeyFor(tx, previous, call))
    return { ...call, effect: previous };
  // Inside a tool, a repeat of the tool gives the same call the same `key`.
  return equalCalls.findLast((other) => effect.key && other.effect.key === effect.key);
}

/** A key that was taken from an equal call holds only for the same tool and input. */
function hasKeyFor(tx: StateReader, previous: EffectRecord, call: PlacedEffect): boolean {
  const [first] = findWrite(tx, previous)?.uses ?? [];
  if (first === undefined) return previous.preventedBy === undefined;
  return previous.equality?.digest === getDigest(call) || isSameAddress(first, getAddress(call));
}

function useWrite(app: Application, call: NewCall, earlier: PlacedEffect): EffectRecord {
  if (isSameEffect(earlier, call) && earlier.effect.write === undefined) return call.effect;
  // The call is listed under the arguments of a person's edit too.
  const { edit } = earlier.effect;
  return addUse(app, { ...call, effect: { ...(edit && { edit }), ...call.effect } }, earlier);
}

/**
 * The writes inside a tool have keys of their own, and a deployment may rename such a write or
 * change its input before the tool is repeated. Returns one call of each write that this one may be.
 */
function listEarlierForms(app: Application, call: PlacedEffect): readonly PlacedEffect[] {
  const { tx } = app;
  const { inner } = call.effect.equality ?? {};
  if (inner === undefined) return [];
  const name = listNames.insideTool(inner.tool);
  const ofOtherCode = readListOfChat(tx, findRootTask(tx, call.task), name).filter(
    (other) => !areSiblings(other, call) && ranOtherCode(tx, other, call),
  );
  if (ofOtherCode.some((other) => getDigest(other) === getDigest(call))) return [];

  const findOuterKey = (write: PlacedEffect): string | undefined => {
    const [outer] = listOuterTools(tx, write);
    return outer && getKey(app, outer);
  };
  // Without the edit, the write would have got this key again, even if it has not failed.
  const isInSameTool = (other: PlacedEffect): boolean =>
    call.effect.parent !== undefined &&
    findOuterKey(other) === findOuterKey(call) &&
    maySendKey(tx, other) &&
    !listSenders(tx, other).some((use) => areSiblings(use, call));
  const edited = ofOtherCode.filter((other) => mayBeEdited(other.effect, call.effect));
  const forms = Array.from(Map.groupBy(edited, getDigest).values()).flatMap(
    (calls) => calls.find(isInSameTool) ?? findOpenWrite(tx, call, calls) ?? [],
  );
  // A write that was edited twice has two earlier forms, but one key.
  return [...new Map(forms.map((form) => [getKey(app, form), form])).values()];
}

/** Another version has made the write, or the other path of a patch in the same version. */
const ranOtherCode = (tx: StateReader, earlier: PlacedEffect, now: PlacedEffect): boolean =>
  readShortVersion(earlier.effect.like ?? "") !== readShortVersion(now.effect.like ?? "") ||
  haveTakenOtherPaths(tx, earlier.task, now.task);

/** The writes have the same name, or else the same `id` or input. */
function mayBeEdited(earlier: EffectRecord, now: EffectRecord): boolean {
  const [before, after] = [earlier.equality?.inner, now.equality?.inner];
  if (before?.content === after?.content) return true;
  return earlier.name === now.name && !(before?.isIdentified && after?.isIdentified);
}
