/**
 * Chooses the idempotency key of a tool call that begins. A model that repeats a failed payment
 * must send the old key, so that the provider pays once.
 *
 * - K1: The repeat of a call that holds its key (listed-calls.ts) takes over that key and its undo.
 *   Of all records with one key, only one is not superseded, and only that one is undone.
 * - K2: Later messages of the same user inherit a key for a day. That is judged when the model
 *   calls, because the approval may take much longer.
 * - K3: A key belongs to its arguments. If a person sets others, the call gets a new one.
 * - K4: An approval that has said "the same key" keeps that promise, also if another repeat is
 *   approved first.
 * - K5: While a task waits, another message may take over the key of its failed call. Its model
 *   does not know that, so its own repeat still gets that key.
 * - K6: A write inside a repeated tool keeps its key if a deployment has edited it meanwhile.
 * - K7: A call inside a tool passes its key to a call outside only after that tool has ended.
 */

import { encodeEffectKey, kindOf } from "@triad/protocol";
import type { KeyUse } from "@triad/protocol/internal";
import type { EffectAddress, EffectRecord } from "../../records/effect-records.ts";
import type { UndoState } from "../../records/effects/effect.ts";
import {
  forgetTries,
  getInheritedKey,
  handOverUndo,
  hasUnknownTry,
  markUnknown,
  passKey,
  readKey,
  readKeyHistory,
  readUndo,
  unmarkUnknown,
} from "../../records/effects/stored.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import {
  getAddress,
  isSameStep,
  type PlacedEffect,
  putEffect,
} from "../call-history/call-lists.ts";
import {
  getEffectState,
  hasAsked,
  isInUndo,
  isStanding,
  readStepState,
} from "../call-history/call-states.ts";
import {
  areSiblings,
  findEarlierForm,
  findEditedRepeat,
  readWritesOfTool,
} from "./edited-writes.ts";
import type { ListedCall } from "./listed-calls.ts";

const INHERITANCE_MS = 24 * 3_600_000;
const PROMISED_KEYS_MAX = 64;
const KEY_ORIGINS_MAX = 16;

/**
 * Returns the call's record with the key that it must use. The closest relation decides: an earlier
 * try of this same call, its run before a question, a failed equal call (K1, K2), and last a key
 * that another call is using (K5, K4) or that an edit has left behind (K6). If there is none, the
 * call has its own key.
 *
 * In a record, `round` counts the repeats with a new key. `keyUse` says what earlier tries did with the key: nothing was sent, the service rejected it
 * ("refused"), or something may have happened ("used"). `writes` lists their successful write
 * requests.
 * @param equalCalls the calls with the same tool and input in all versions of the chat, the oldest
 * first
 */
export function chooseKey(
  app: Application,
  newCall: PlacedEffect,
  equalCalls: readonly ListedCall[],
): EffectRecord {
  const { effect } = newCall;
  const isUnknown = hasUnknownTry(effect);
  const isRefused = effect.keyUse === "refused" && !isUnknown;
  const wasTriedBefore = isUnknown || effect.round > 0 || effect.keyUse !== undefined;
  if (wasTriedBefore && !isRefused) return keepOwnKey(app, newCall, equalCalls);

  const runThatAsked = equalCalls.find((call) => isRunOf(call, newCall) && hasAsked(call.effect));
  if (runThatAsked !== undefined) return continueWithKey(app, newCall, runThatAsked, equalCalls);

  const fitsEdit = (other: ListedCall): boolean =>
    effect.edit === undefined || other.effect.equality?.digest === effect.equality?.digest; // K3
  if (effect.round > 0) return effect;
  const candidates = equalCalls.filter(fitsEdit);
  if (candidates.length === 0) return keepKeyAfterEdit(app, newCall);
  const holder = findKeyHolder(app.tx, newCall, candidates);
  if (holder !== undefined) return takeOverKey(app, newCall, holder);

  const callUsingKey =
    findKeyBorrower(app.tx, newCall, candidates) ?? findPromisedCall(app, newCall, candidates);
  if (callUsingKey === undefined) return keepKeyAfterEdit(app, newCall);
  const recordWithKey: EffectRecord = {
    ...effect,
    key: getKey(app, callUsingKey),
    sharesKey: true,
  };
  return shareKey(app, { ...newCall, effect: recordWithKey }, callUsingKey);
}

const isRunOf = (run: PlacedEffect, call: PlacedEffect): boolean =>
  isSameStep(run.place, call.place) && run.effect.toolCall === call.effect.toolCall;

/** After a question, a tool goes on with its first key. */
function continueWithKey(
  app: Application,
  newCall: PlacedEffect,
  runThatAsked: ListedCall,
  equalCalls: readonly ListedCall[],
): EffectRecord {
  const asked = runThatAsked.effect;
  const withKey = { ...newCall.effect, ...readKeyHistory(asked), key: getKey(app, runThatAsked) };
  const continued = { ...newCall, effect: hasUnknownTry(asked) ? markUnknown(withKey) : withKey };
  if (hasUnknownTry(asked)) putEffect(app, { ...runThatAsked, effect: unmarkUnknown(asked) });
  // If the key is shared, the other call keeps the duty to undo.
  const undo = readUndo(asked);
  if (undo.is === "handedOver") return leaveUndoTo(app.tx, continued, undo.to);

  // If the tool has taken over its key, the key's first call may have been retried during the wait.
  const withOwnUndo = equalCalls.filter(
    (call) => !isRunOf(call, newCall) && ["owed", "done"].includes(readUndo(call.effect).is),
  );
  // `shareKey` may mark the record as superseded. If the tool then asks again, its next run would
  // not find the key. So only the undo is handed over.
  return keepOwnKey(app, continued, withOwnUndo, ({ tx }, call, retried) =>
    leaveUndoTo(tx, call, getAddress(retried)),
  );
}

/** Returns the write's record with the key of its earlier form, if there is one (K6). */
function keepKeyAfterEdit(app: Application, write: PlacedEffect): EffectRecord {
  const { effect } = write;
  const writes = readWritesOfTool(app.tx, write);
  if (writes.length === 0) return effect;
  // This write is unchanged. An added one came first, and was taken for its new form.
  const added = writes.find(
    (other) => other.effect.editedFrom === effect.equality?.digest && areSiblings(other, write),
  );
  if (added !== undefined) {
    const { editedFrom: _, ...corrected } = added.effect;
    putEffect(app, { ...added, effect: corrected });
    return markUnknown({ ...effect, key: getKey(app, added), keyUse: "used", sharesKey: true });
  }

  const outerKey = findOuterKey(app, write);
  const hasSameOuterKey = (other: PlacedEffect): boolean =>
    outerKey !== undefined && findOuterKey(app, other) === outerKey;
  const repeat = findEditedRepeat(app.tx, write, writes, hasSameOuterKey);
  const earlier = repeat ?? findEarlierForm(app.tx, write, writes, hasSameOuterKey);
  const editedFrom = repeat?.effect.editedFrom ?? earlier?.effect.equality?.digest;
  const holder = earlier && findKeyHolder(app.tx, write, [earlier]);
  if (holder === undefined || editedFrom === undefined) return effect;
  return { ...takeOverKey(app, write, holder), editedFrom };
}

/** The key of the recorded tool inside which the write is made. */
function findOuterKey(app: Application, write: PlacedEffect): string | undefined {
  const [outer] = listOuterTools(app.tx, write);
  return outer && getKey(app, { ...write, effect: outer });
}

/** Finds the earlier call whose key this call's approval has promised to use (K4). */
function findPromisedCall(
  app: Application,
  newCall: PlacedEffect,
  equalCalls: readonly ListedCall[],
): ListedCall | undefined {
  const { equality, inTool } = newCall.effect;
  // Only a tool that may need an approval is worth the search.
  if (!equality?.mayNeedApproval && inTool?.digest === undefined) return undefined;
  const promised = listRecordsOfCall(app.tx, newCall).flatMap((one) => one.promisedKeys ?? []);
  return equalCalls.findLast((call) => usesKey(call) && promised.includes(getKey(app, call)));
}

/**
 * Finds the call of another task that has taken over this task's key (K5), unless this task has
 * used the key again since.
 */
export function findKeyBorrower(
  tx: StateReader,
  repeat: PlacedEffect,
  equalCalls: readonly ListedCall[],
): ListedCall | undefined {
  const root = findRootTask(tx, repeat.task).id;
  const isUsedSince = (key: string | undefined): boolean =>
    equalCalls.some(
      (call) => getInheritedKey(call.effect) === key && hasSameRoot(tx, call, repeat),
    );
  return equalCalls.findLast((call) => {
    const key = getInheritedKey(call.effect);
    const isBorrowed = key !== undefined && call.effect.keyOrigins?.includes(root) === true;
    return isBorrowed && usesKey(call) && !isUsedSince(key);
  });
}

/**
 * Whether a repeat may share this call's key. False if the provider would then replay an error, or
 * a payment that was undone.
 */
export const usesKey = ({ state, effect }: ListedCall): boolean =>
  isStanding(state) && !isInUndo(state) && readKey(effect).is !== "freed";

/** A tool with `effect: false` has a key for each of its effects. */
export function listKeys(app: Application, listed: ListedCall): readonly string[] {
  const effects = listed.call?.effects.slice(-PROMISED_KEYS_MAX) ?? [listed.effect];
  return effects.map((effect) => getKey(app, { ...listed, effect }));
}

/**
 * Finds the earlier call whose key the repeat takes over (K1, K2).
 * @param repeat a call, or its approval
 */
export function findKeyHolder(
  tx: StateReader,
  repeat: PlacedEffect,
  equalCalls: readonly ListedCall[],
): ListedCall | undefined {
  return equalCalls.findLast((other) => {
    if (!other.holdsKey || isInOtherOpenTool(tx, other, repeat)) return false;
    if (hasSameRoot(tx, other, repeat)) return true;
    const { startedAt = 0, endedAt = startedAt, onDoubt } = other.effect;
    return onDoubt !== "repeat" && findCallTime(tx, repeat) - endedAt <= INHERITANCE_MS;
  });
}

/** A tool that has not ended may retry its inner call, which then needs its key (K7). */
function isInOtherOpenTool(tx: StateReader, inner: PlacedEffect, repeat: PlacedEffect): boolean {
  const { task, place } = inner;
  const around = isSameStep(place, repeat.place) ? listOuterTools(tx, repeat) : [];
  return listOuterTools(tx, inner).some((tool) => {
    if (hasAsked(tool) || around.some(({ n }) => n === tool.n)) return false;
    const state = getEffectState(readStepState(tx, task, place.step, place.member), tool);
    return state === "running" || state === "waiting";
  });
}

/** The recorded tools inside which the call is made, the innermost first. */
function listOuterTools(tx: StateReader, call: PlacedEffect): readonly EffectRecord[] {
  const { place, effect } = call;
  if (effect.parent === undefined) return [];
  const outer = tx.effect(place.task, place.step, place.member, effect.parent);
  return outer === undefined ? [] : [outer, ...listOuterTools(tx, { ...call, effect: outer })];
}

export const hasSameRoot = (tx: StateReader, a: PlacedEffect, b: PlacedEffect): boolean =>
  findRootTask(tx, a.task).id === findRootTask(tx, b.task).id;

/** When the model made the call. */
function findCallTime(tx: StateReader, call: PlacedEffect): number {
  const times = [call.effect, ...listRecordsOfCall(tx, call)].map((record) =>
    isModelAnswer(record) ? record.endedAt : record.startedAt,
  );
  return times.findLast((time) => time !== undefined) ?? 0;
}

const isModelAnswer = (record: EffectRecord): boolean =>
  kindOf(record) === "model" && record.inTool === undefined;

/** The earlier records of a tool call, such as its approval, back to the model's answer. */
function listRecordsOfCall(tx: StateReader, { place, effect }: PlacedEffect): EffectRecord[] {
  const { toolCall } = effect.inTool ?? effect;
  const records: EffectRecord[] = [];
  for (let n = effect.n - 1; n > 0; n--) {
    const earlier = tx.effect(place.task, place.step, place.member, n);
    if (earlier === undefined) continue;
    if (isModelAnswer(earlier)) return [...records, earlier];
    if ((earlier.inTool ?? earlier).toolCall === toolCall) records.push(earlier);
  }
  return records;
}

/**
 * A call that was tried before keeps its key. But a repeat may have taken that key over meanwhile.
 * @param share returns the call's record if that repeat still uses the key
 */
function keepOwnKey(
  app: Application,
  newCall: PlacedEffect,
  equalCalls: readonly ListedCall[],
  share: typeof shareKey = shareKey,
): EffectRecord {
  const { effect } = newCall;
  // Inside a tool, earlier calls may have had this key too, so their outcomes must not change it.
  if (effect.parent !== undefined) return effect;
  const key = getKey(app, newCall);
  const notAsking = equalCalls.filter((call) => !hasAsked(call.effect));
  const repeat =
    notAsking.findLast((call) => getKey(app, call) === key) ??
    notAsking.findLast((call) => call.effect.key === key);
  if (repeat === undefined) return effect;
  // The repeat may have got a new key since, for example after an undo. This call then follows it,
  // unless it has had a new key itself, because only round 0 can inherit one.
  const repeatsKey = getKey(app, repeat);
  const following: EffectRecord = { ...forgetTries(effect), key: repeatsKey, sharesKey: true };
  const call = repeatsKey === key ? newCall : { ...newCall, effect: following };
  if (getKey(app, call) === repeatsKey) {
    if (repeat.holdsKey) return takeOverKey(app, call, repeat);
    if (usesKey(repeat)) return share(app, call, repeat);
  }
  // The provider would replay an error or an undone result for the old key, so the call gets a new
  // one.
  return { ...forgetTries(effect), round: effect.round + 1 };
}

/**
 * The new call has the same key as `repeat`, which is still in effect. Only `repeat` may be undone
 * (K1).
 */
function shareKey(app: Application, newCall: PlacedEffect, repeat: ListedCall): EffectRecord {
  const { effect } = newCall;
  // Two calls count as one if they are in the same task, or with `once` under one outermost task.
  const countsAsOne =
    effect.equality?.rule === "once"
      ? hasSameRoot(app.tx, repeat, newCall)
      : repeat.task.id === newCall.task.id;
  if (countsAsOne) return passKey(effect);
  // This call is made, the provider replays the result for the shared key, and the repeat keeps the
  // duty to undo (shared-calls.ts).
  return leaveUndoTo(app.tx, newCall, getAddress(repeat));
}

/**
 * Leaves a call's undo to another record. That one may have left its own to an earlier try or run of
 * this call, which then keeps the duty. So these links never form a cycle.
 */
function leaveUndoTo(
  tx: StateReader,
  { place, effect }: PlacedEffect,
  to: EffectAddress,
): EffectRecord {
  for (let undo: UndoState = { is: "handedOver", to }; undo.is === "handedOver"; ) {
    const [task, step, member, n]: EffectAddress = undo.to;
    const other = tx.effect(task, step, member, n);
    if (other === undefined) break;
    const isOwn = n === effect.n || (hasAsked(other) && other.toolCall === effect.toolCall);
    if (isOwn && isSameStep(place, { task, step, member })) return effect;
    undo = readUndo(other);
  }
  return handOverUndo(effect, to);
}

/**
 * Moves the key and its history from a call that has failed or has no result (`holder`) to its
 * repeat (K1). Stores the holder as superseded, and returns the repeat's record.
 */
function takeOverKey(app: Application, repeat: PlacedEffect, holder: ListedCall): EffectRecord {
  const { effect, state } = holder;
  const mayHaveHappened = state !== "failed" || effect.writes !== undefined;
  const isBorrowed = mayHaveHappened && !hasSameRoot(app.tx, holder, repeat);
  const origins = [...(effect.keyOrigins ?? []), findRootTask(app.tx, holder.task).id];
  putEffect(app, { ...holder, effect: passKey(effect) });
  const keyUse: KeyUse = effect.outcome?.kind === "threw" ? (effect.keyUse ?? "used") : "used";
  const inherited: EffectRecord = {
    ...(effect.edit && { edit: effect.edit }),
    ...repeat.effect,
    ...readKeyHistory(effect),
    key: getKey(app, holder),
    keyUse,
    ...(mayHaveHappened && { sharesKey: true }),
    ...(isBorrowed && { keyOrigins: origins.slice(-KEY_ORIGINS_MAX) }),
  };
  return state === "failed" ? inherited : markUnknown(inherited);
}

export const getKey = (
  app: Pick<Application, "sha256">,
  { place, effect }: Omit<PlacedEffect, "task">,
): string => getInheritedKey(effect) ?? app.sha256(encodeEffectKey(place, effect.n, effect.round));
