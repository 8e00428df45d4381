/**
 * A task keeps the facts of its user that it has replaced, so that an undo can bring them back. What was deleted on request must not come back. So the task is
 * listed under the user, and under the conversations that those facts came from, and a deletion removes them from its notes.
 */
import type { Application } from "./application.ts";
import { keys } from "./keys.ts";
import type { StateReader } from "./state-reader.ts";
import type { HolderRecord, KnownRecord } from "./user-records.ts";

/** Whose facts they are: those of a person, or those that a conversation has set. */
export type Source = { readonly person: string } | { readonly conversation: string };

const nameOf = (source: Source): string => ("person" in source ? `user/${source.person}` : `conversation/${source.conversation}`);

/** Lists the task as a holder of what this note has, or ends that. */
export function listHolder({ tx }: Application, task: string, person: string, note: KnownRecord, holds: boolean): void {
  for (const [, fact] of "before" in note ? note.before : []) {
    if (fact === null) continue;
    for (const source of fact.conversation === "" ? [{ person }] : [{ person }, { conversation: fact.conversation }]) {
      if (holds) tx.put(keys.holder(nameOf(source), task), { task, person });
      else tx.remove(keys.holder(nameOf(source), task));
    }
  }
}

export const hasHolders = (tx: StateReader, source: Source): boolean => tx.first(keys.holders(nameOf(source)), 1).size > 0;

export function forgetReplaced(app: Application, source: Source): void {
  const { tx } = app;
  for (const holder of [...tx.list(keys.holders(nameOf(source))).values()]) {
    const { task, person } = holder as HolderRecord;
    const count = tx.task(task)?.known?.count ?? 0;
    const notes = Array.from({ length: count }, (_, k) => tx.get(keys.known(task, k + 1)) as KnownRecord);
    for (const note of notes) listHolder(app, task, person, note, false);
    for (const [k, note] of notes.entries()) {
      if (!("before" in note)) continue;
      const before = note.before.map(([name, fact, isRemoved]) => {
        const isGone = "person" in source || fact?.conversation === source.conversation;
        return [name, isGone ? null : fact, isRemoved] as const;
      });
      tx.put(keys.known(task, k + 1), { ...note, before });
      listHolder(app, task, person, { ...note, before }, true);
    }
  }
}
