/** Follows a user fact back through the notes of the tasks that have changed it (user-facts.ts). */

import { keys } from "../../records/keys.ts";
import type { ReplacedFacts, UserFact } from "../../records/user-records.ts";
import type { StateReader } from "../../store/state-reader.ts";

export type StepFilter = (place: { readonly task: string; readonly step: number }) => boolean;

/** A change of a fact, and the note that has the value from before it. */
export interface NotedChange {
  readonly task: string;
  readonly noteNumber: number;
  readonly note: ReplacedFacts;
  readonly oldFact: UserFact | null;
}

/** If the search for a value reads more notes than this, it stops at the value that it has reached. */
const SEARCHED_NOTES_MAX = 64;

/**
 * The change that has set `latest`, and then the ones before it.
 * @param nextNotes the number of each task's next note. Two tasks may have set the fact in turns
 */
export function* readChanges(
  tx: StateReader,
  name: string,
  latest: UserFact | null,
  nextNotes: Map<string, number> = new Map(),
): Generator<NotedChange> {
  let fact = latest;
  for (let reads = 0; fact !== null && reads < SEARCHED_NOTES_MAX; reads++) {
    const { task } = fact;
    const noteNumber = nextNotes.get(task) ?? tx.task(task)?.known?.count ?? 0;
    nextNotes.set(task, noteNumber - 1);
    const note = noteNumber > 0 ? tx.get(keys.userFactNote(task, noteNumber)) : undefined;
    if (note === undefined) return;
    if (!("before" in note)) continue;
    const change = note.before.find(([one]) => one === name);
    if (change === undefined) continue;
    fact = change[1];
    yield { task, noteNumber, note, oldFact: fact };
  }
}

/**
 * The task that set a replaced value may have been undone since. Its undo left the newer value alone,
 * so this finds the value that it would have restored.
 */
export function skipUndoneValues(
  tx: StateReader,
  name: string,
  undone: Omit<NotedChange, "note">,
  wasUndone: StepFilter,
): UserFact | null {
  let fact = undone.oldFact;
  const nextNotes = new Map([[undone.task, undone.noteNumber - 1]]);
  for (const { task, note, oldFact } of readChanges(tx, name, fact, nextNotes)) {
    if (!wasUndone({ task, step: note.step })) break;
    fact = oldFact;
  }
  return fact;
}
