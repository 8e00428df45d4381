/**
 * A fact has its newest value that is not undone. This holds for the facts of conversations and of
 * users. An undo removes the values of its task, and restores nothing.
 *
 * - V1: Values are ordered by the time at which they were set, and not by their commit.
 * - V2: An undo removes all of a task's values that it can, so only the newest of them is stored.
 *   That keeps the undo of a task with thousands of steps within one command.
 * - V3: Nothing is stored below a value that can't be undone.
 */

import type { UndoableValue } from "../records/fact-records.ts";
import { compareTimes, type FactValue, type WithEarlier } from "../records/fact-records.ts";
import { listCallChain } from "../store/callers.ts";
import type { StateReader } from "../store/state-reader.ts";

export interface FactUpdate<V extends UndoableValue> {
  readonly name: string;
  /** Undefined if nothing needs to be stored. */
  readonly fact: WithEarlier<V> | undefined;
  /** The value that was the newest, if another one is now. Null if the fact had none. */
  readonly replaced?: V | null;
}

/** Newest first. */
export function listValues<V extends UndoableValue>(
  fact: WithEarlier<V> | undefined,
): readonly V[] {
  if (fact === undefined) return [];
  const { earlier = [], ...newest } = fact;
  return [newest as unknown as V, ...earlier];
}

export function addValue<V extends UndoableValue>(
  tx: StateReader,
  name: string,
  fact: WithEarlier<V> | undefined,
  added: V & Required<Pick<FactValue, "changed">>,
): FactUpdate<V> {
  const values = listValues(fact);
  // A retry replays calls with their old times, so the order of a task's commits comes first.
  const isOlder = ({ task, changed = [0, 0] }: V): boolean =>
    task === added.task || compareTimes(changed, added.changed) <= 0;
  const position = values.some(isOlder) ? values.findIndex(isOlder) : values.length; // V1
  const own = values.find(({ task, undo }) => task === added.task && undo !== undefined);
  const value = own?.isMixed && added.undo !== undefined ? { ...added, isMixed: true } : added;
  const all = values.toSpliced(position, 0, value).filter((one) => one !== own); // V2
  return toUpdate(tx, name, values[0], all);
}

/**
 * Removes the values that are undone or no longer needed. Returns the facts that this changes.
 * @param isRemoved selects further values to remove
 */
export function removeValues<V extends UndoableValue>(
  tx: StateReader,
  facts: readonly (readonly [name: string, fact: WithEarlier<V>])[],
  isRemoved: (value: V) => boolean = () => false,
): readonly FactUpdate<V>[] {
  return facts.flatMap(([name, fact]) => {
    if (fact.undo === undefined) return [];
    const values = listValues(fact);
    const kept = values.filter((value) => !isRemoved(value));
    const update = toUpdate(tx, name, values[0], kept);
    const isSame =
      update.fact?.undo !== undefined && listValues(update.fact).length === values.length;
    return isSame ? [] : [update];
  });
}

function toUpdate<V extends UndoableValue>(
  tx: StateReader,
  name: string,
  newest: V | undefined,
  all: readonly V[],
): FactUpdate<V> {
  const values = all.filter((value) => !isUndone(tx, value));
  const kept: V[] = [];
  for (const value of values) {
    const isFinal = !canBeUndone(tx, value);
    const { undo: _undo, isMixed: _isMixed, ...finalValue } = value;
    kept.push(isFinal ? (finalValue as V) : value);
    if (isFinal) break; // V3
  }
  // A removal with nothing below it is the same as no value.
  while (kept.at(-1)?.value === null) kept.pop();
  const [first, ...earlier] = kept;
  return {
    name,
    fact: first && { ...first, ...(earlier.length > 0 && { earlier }) },
    ...(values[0] !== newest && { replaced: newest ?? null }),
  };
}

const isUndone = (tx: StateReader, { task, undo }: UndoableValue): boolean =>
  undo !== undefined && undo <= (tx.task(task)?.undoCount ?? 0);

/** A subagent's work is undone with its caller's, and a failed task may be retried. */
function canBeUndone(tx: StateReader, { task: id, undo }: UndoableValue): boolean {
  const task = undo === undefined ? undefined : tx.task(id);
  if (task === undefined) return false;
  return !listCallChain(tx, task).every(
    ({ status, keepsWork }) => status === "completed" || (status === "cancelled" && keepsWork),
  );
}
