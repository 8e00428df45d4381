/** Effects together with their tasks and addresses, for rules that compare calls across steps. */
import type { EffectAddress, EffectRecord } from "../records/effect-records.ts";
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import type { Application } from "./application.ts";
import type { JournalAddress } from "./journal.ts";
import type { StateReader } from "./state-reader.ts";

/** A recorded call, with its task and the address of its step's journal (`place`). */
export interface PlacedEffect {
  readonly task: TaskRecord;
  readonly place: JournalAddress;
  readonly effect: EffectRecord;
}

export const getAddress = ({ place, effect }: Omit<PlacedEffect, "task">): EffectAddress => [
  place.task,
  place.step,
  place.member,
  effect.n,
];

export const isSameAddress = (a: EffectAddress, b: EffectAddress): boolean =>
  a.every((part, i) => part === b[i]);

export const isSameStep = (a: JournalAddress, b: JournalAddress): boolean =>
  a.task === b.task && a.step === b.step && a.member === b.member;

export const isSameEffect = (a: PlacedEffect, b: PlacedEffect): boolean =>
  isSameStep(a.place, b.place) && a.effect.n === b.effect.n;

/** Leaves out the effects of removed tasks. */
export function readPlacedEffects(
  tx: StateReader,
  addresses: readonly EffectAddress[],
): readonly PlacedEffect[] {
  return addresses.flatMap(([id, step, member, n]) => {
    const task = tx.task(id);
    const effect = tx.effect(id, step, member, n);
    return task && effect ? { task, place: { task: id, step, member }, effect } : [];
  });
}

export function putEffect({ tx }: Application, placed: Omit<PlacedEffect, "task">): void {
  tx.put(keys.effect(...getAddress(placed)), placed.effect);
}
