/**
 * The ledger has one write for each idempotency key. A model may repeat a payment that has timed
 * out, and another task may do so too. Each of these calls has a journal record (an effect), which
 * names the write in its field `write`. The write lists them as its uses.
 *
 * Most calls succeed at once and share their key with nobody. Their record says all there is to
 * know, so a write is stored only when a try fails or a second call uses it.
 */

import { type EffectDone, encodeEffectKey, kindOf } from "@triad/protocol";
import { addTry, WRITES_KEPT } from "@triad/protocol/internal";
import { readLevel10Write } from "../../stored/old-records.ts";
import type { EffectAddress, EffectRecord } from "../records/effect-records.ts";
import {
  getStoredKey,
  hasAsked,
  hasUnknownTry,
  keepUnknownTry,
  markUnknown,
  mayHaveHappened,
} from "../records/effects/stored.ts";
import type { WriteRecord } from "../records/effects/write-record.ts";
import { keys } from "../records/keys.ts";
import type { Application } from "../store/application.ts";
import {
  getAddress,
  isSameAddress,
  isSameEffect,
  isSameStep,
  type PlacedEffect,
  putEffect,
  readPlacedEffects,
} from "../store/placed-effects.ts";
import type { StateReader } from "../store/state-reader.ts";

/** Each use is read for each decision, and a model may repeat a call for ever. */
const USES_KEPT = 64;

export interface Write extends WriteRecord {
  readonly key: string;
}

type Call = Omit<PlacedEffect, "task">;

/** Before each call, a tool with `once` records that it looks for the result of an equal call. */
export const isLookup = (effect: EffectRecord): boolean =>
  kindOf(effect) === "note" && effect.equality !== undefined;

export const getKey = (app: Pick<Application, "sha256">, { place, effect }: Call): string =>
  getStoredKey(effect) ?? app.sha256(encodeEffectKey(place, effect.n, effect.round));

/** Undefined if the effect's write is not stored. */
export function findWrite(
  tx: StateReader,
  { write: key }: Pick<EffectRecord, "write">,
): Write | undefined {
  const record = key === undefined ? undefined : tx.get(keys.write(key));
  return key === undefined || record === undefined ? undefined : { ...record, key };
}

/** What is known of the effect's write, whether that is stored or not. */
export function readWrite(tx: StateReader, effect: EffectRecord): Omit<WriteRecord, "uses"> {
  const write = findWrite(tx, effect);
  if (write !== undefined) return write;
  // If the requests of a failed call were not observed, its repeat gets a new key.
  const hasFailed = effect.outcome?.kind === "threw" && !hasUnknownTry(effect);
  const state = effect.undone ? "undone" : hasFailed ? "refused" : "unsent";
  return { state, ...readLevel10Write(effect) };
}

/** Whether the key must not be sent again, because the provider would replay an outdated result. */
export function isClosed(tx: StateReader, effect: EffectRecord): boolean {
  const { state } = readWrite(tx, effect);
  return state === "undoing" || state === "undone" || state === "freed";
}

/** The calls that use the write now, the oldest first. */
export const listUses = (tx: StateReader, { key, uses }: Write): readonly PlacedEffect[] =>
  readPlacedEffects(tx, uses).filter(({ effect }) => effect.write === key);

/** The calls that have sent the key of this one, including itself. The oldest comes first. */
export function listSenders(tx: StateReader, call: PlacedEffect): readonly PlacedEffect[] {
  const write = findWrite(tx, call.effect);
  if (write === undefined) return [call];
  const senders = listUses(tx, write).filter(({ effect }) => !isLookup(effect));
  // A tool that asks a person has a record for each of its runs. Only the last one counts.
  return senders.filter(
    (use, i) => !hasAsked(use.effect) || !senders.slice(i + 1).some((one) => isRunOf(use, one)),
  );
}

export const findNewestSender = (tx: StateReader, call: PlacedEffect): PlacedEffect =>
  listSenders(tx, call).at(-1) ?? call;

export const isRunOf = (run: Call, call: Call): boolean =>
  run.effect.toolCall !== undefined &&
  run.effect.toolCall === call.effect.toolCall &&
  isSameStep(run.place, call.place);

/** The last call that has left this closed write for another key. */
export function findSuccessor(tx: StateReader, effect: EffectRecord): PlacedEffect | undefined {
  const { key, uses = [] } = findWrite(tx, effect) ?? {};
  return readPlacedEffects(tx, uses).findLast(
    (use) => use.effect.write !== key && !isLookup(use.effect),
  );
}

export function putWrite({ tx }: Application, { key, ...record }: Write): void {
  tx.put(keys.write(key), record);
}

/** Stores changes of the call's write. Returns the call's record, which now names that write. */
export function updateWrite(
  app: Application,
  call: Call,
  change: (write: Write) => Partial<WriteRecord>,
): EffectRecord {
  const key = getKey(app, call);
  const write = findWrite(app.tx, { write: key }) ?? {
    ...readWrite(app.tx, call.effect),
    key,
    uses: [getAddress(call)],
  };
  putWrite(app, { ...write, ...change(write) });
  return { ...call.effect, write: key };
}

/** Returns the record of `call`, which sends the key of `earlier`, or else reuses its result. */
export function addUse(app: Application, call: PlacedEffect, earlier: PlacedEffect): EffectRecord {
  const { effect: newest } = findNewestSender(app.tx, earlier);
  const address = getAddress(call);
  const isReuse = isLookup(call.effect);
  const named = updateWrite(app, earlier, ({ state, uses }) => {
    const others = uses.filter((use) => !isSameAddress(use, address));
    if (isReuse) return { uses: others.toSpliced(-1, 0, address).slice(-USES_KEPT) };
    const newUses = [...others, address].slice(-USES_KEPT);
    return { uses: newUses, state: state === "refused" ? "unsent" : state };
  });
  if (earlier.effect.write === undefined && !isSameEffect(earlier, call))
    putEffect(app, { ...earlier, effect: named });
  const record = { ...call.effect, write: getKey(app, { ...earlier, effect: named }) };
  if (isReuse) return record;
  return keepUnknownTry(mayHaveHappened(newest) ? markUnknown(record) : record, newest);
}

/** Adds what a try without a result has done with its key. Returns the call's record. */
export function recordTry(app: Application, call: Call, done: EffectDone): EffectRecord {
  const { effect } = call;
  const hasThrown = done.outcome.kind === "threw" && effect.preventedBy === undefined;
  // A try whose requests were not observed may have done anything.
  const latest = done.keyUse ?? (hasThrown && effect.write !== undefined ? "used" : undefined);
  const passesKey = (effect.write ?? effect.equality?.rule) !== undefined;
  if (latest === undefined || !passesKey || isClosed(app.tx, effect)) return effect;
  return updateWrite(app, call, ({ state, requests = [] }) => {
    const isUsed = state === "used" || hasUnknownTry(effect);
    const all = [...new Set([...requests, ...(done.writes ?? [])])].slice(0, WRITES_KEPT);
    return {
      state: addTry(isUsed ? "used" : undefined, latest),
      ...(all.length > 0 && { requests: all }),
    };
  });
}

/** An operator has said how the call ended, so no repeat gets its key. */
export function releaseKey(app: Application, effect: EffectRecord): void {
  const write = findWrite(app.tx, effect);
  if (write !== undefined && !isClosed(app.tx, effect)) putWrite(app, { ...write, state: "freed" });
}

/** The call has never sent the key, so the write is as it was before. */
export function removeUse(app: Application, call: Call): void {
  const write = findWrite(app.tx, call.effect);
  const isOther = (use: EffectAddress): boolean => !isSameAddress(use, getAddress(call));
  if (write !== undefined) putWrite(app, { ...write, uses: write.uses.filter(isOther) });
}

/** Call this when an effect is removed or gets another key. A write goes with its last use. */
export function leaveWrite(app: Application, call: Call): void {
  const write = findWrite(app.tx, call.effect);
  if (write === undefined) return;
  const isOtherUse = (use: EffectAddress): boolean =>
    !isSameAddress(use, getAddress(call)) && app.tx.effect(...use)?.write === write.key;
  if (!write.uses.some(isOtherUse)) app.tx.remove(keys.write(write.key));
}

/** Returns the call's record with a key that has never been sent. */
export function renewKey(app: Application, call: Call): EffectRecord {
  leaveWrite(app, call);
  const { write: _, round, ...rest } = call.effect;
  return { ...rest, round: round + 1 };
}
