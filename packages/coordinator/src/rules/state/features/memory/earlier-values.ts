/** Follows a user fact back through the notes of the tasks that have changed it (user-facts.ts). */

import { compareTimes } from "../../accounts/memory-deletions.ts";
import { keys } from "../../records/keys.ts";
import type { ChangeTime, ReplacedFacts, UserFact } from "../../records/user-records.ts";
import type { StateReader } from "../../store/state-reader.ts";

export type StepFilter = (
  place: { readonly task: string; readonly step: number },
  name: string,
) => boolean;

/** A change of a fact, and the note that has the value from before it. */
interface NotedChange {
  readonly task: string;
  readonly noteNumber: number;
  readonly note: ReplacedFacts;
  readonly oldFact: UserFact | null;
}

/** If the search for a value reads more notes than this, it stops at the value that it has reached. */
const SEARCHED_NOTES_MAX = 64;

/** A fact from before level 10 has only the time at which it was stored. */
export const getChangeTime = ({ changed, at }: UserFact): ChangeTime => changed ?? [at, 0];

/** The change that has set `latest`, and then the ones before it. */
export function* readChanges(
  tx: StateReader,
  name: string,
  latest: UserFact | null,
): Generator<NotedChange> {
  let fact = latest;
  // The number of each task's next note. Two tasks may have set the fact in turns.
  const nextNotes = new Map<string, number>();
  for (let reads = 0; fact !== null && reads < SEARCHED_NOTES_MAX; reads++) {
    const { task } = fact;
    const noteNumber = nextNotes.get(task) ?? tx.task(task)?.known?.count ?? 0;
    nextNotes.set(task, noteNumber - 1);
    const note = noteNumber > 0 ? tx.get(keys.userFactNote(task, noteNumber)) : undefined;
    if (note === undefined) return;
    if (!("before" in note)) continue;
    const [, oldFact] = note.before.find(([one]) => one === name) ?? [];
    if (oldFact === undefined) continue;
    // The task has changed the fact again later.
    if (oldFact !== null && compareTimes(getChangeTime(oldFact), getChangeTime(fact)) >= 0)
      continue;
    yield { task, noteNumber, note, oldFact };
    fact = oldFact;
  }
}

/**
 * The task that set a replaced value may have been undone since. Its undo left the newer value alone,
 * so this finds the value that it would have restored.
 */
export function skipUndoneValues(
  tx: StateReader,
  name: string,
  replaced: UserFact | null,
  wasUndone: StepFilter,
): UserFact | null {
  let fact = replaced;
  for (const { task, note, oldFact } of readChanges(tx, name, replaced)) {
    if (!wasUndone({ task, step: note.step }, name)) break;
    fact = oldFact;
  }
  return fact;
}
