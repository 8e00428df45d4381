/**
 * An index of the recent calls of the same tool with the same input. By it, a second `refund({
 * order: 7 })` finds the first without reading every step. equal-calls.ts decides what follows from
 * that.
 *
 * Each user has their own lists in a conversation. A called task uses those of its outermost
 * caller, `root`.
 */
import { toNameKey } from "../accounts/person.ts";
import type { EffectAddress, EqualCallsRecord } from "../records/effect-records.ts";
import { keys } from "../records/keys.ts";
import type { EffectRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { JournalAddress } from "../store/journal.ts";
import type { StateReader } from "../store/state-reader.ts";

const CALLS_KEPT = 16;

export interface PlacedEffect {
  readonly task: TaskRecord;
  readonly place: JournalAddress;
  readonly effect: EffectRecord;
}

const getKey = ({ user = "" }: TaskRecord, name: string): string =>
  keys.equalCalls(toNameKey(user), name);

export const isSameStep = (a: JournalAddress, b: JournalAddress): boolean =>
  a.task === b.task && a.step === b.step && a.member === b.member;

export const isSameEffect = (a: PlacedEffect, b: PlacedEffect): boolean =>
  isSameStep(a.place, b.place) && a.effect.n === b.effect.n;

export const getAddress = ({ place, effect }: PlacedEffect): EffectAddress => [
  place.task,
  place.step,
  place.member,
  effect.n,
];

export function putEffect({ tx }: Application, placed: PlacedEffect): void {
  tx.put(keys.effect(...getAddress(placed)), placed.effect);
}

/** The oldest first. */
export function readList(
  tx: StateReader,
  root: TaskRecord,
  name: string,
  conversation: string = root.conversation,
): readonly PlacedEffect[] {
  const record = tx.get(getKey(root, name) + conversation) as EqualCallsRecord | undefined;
  return (record?.calls ?? []).flatMap(([id, step, member, n]) => {
    const task = tx.task(id);
    const effect = tx.effect(id, step, member, n);
    return task && effect ? { task, place: { task: id, step, member }, effect } : [];
  });
}

export function writeList(
  { tx }: Application,
  root: TaskRecord,
  name: string,
  effects: readonly PlacedEffect[],
): void {
  const list = getKey(root, name);
  tx.put(list + root.conversation, { calls: effects.slice(-CALLS_KEPT).map(getAddress) });
  tx.put(keys.listing(root.conversation, list), { list });
}
