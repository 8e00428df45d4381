/**
 * Reverts the facts that a branch of a chat has copied from undone work. An undo reverts only the
 * facts of its task's own conversation (undone-work.ts). A branch reverts its copies when the undo
 * is reported to it (reported-calls.ts), so it may have been created before or after the undo.
 */

import type { Fact } from "@triad/protocol";
import { readFactChange, readFacts } from "../../conversations/facts.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import { sortedEntries } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import { createWorkBudget } from "../../store/postponed.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { restoreFacts, wasUndone } from "./undone-work.ts";

/** @param task a task of the branch's history, from one of the conversations that it comes from */
export function revertCopiedFacts(
  app: Application,
  branch: ConversationRecord,
  task: TaskRecord,
): ConversationRecord {
  const undone = sortedEntries(readFacts(app.tx, branch.id)).filter(
    ([name, fact]) => fact.task === task.id && wasUndone(app.tx, fact, name),
  );
  if (undone.length === 0) return branch;
  const step = Math.min(...undone.map(([, fact]) => fact.step));
  const earlierFacts = findEarlierFacts(app.tx, task, new Map(undone));
  return restoreFacts(app, branch, earlierFacts, { task: task.id, step, lostNames: [] });
}

/**
 * Goes back through the changes in the task's conversation. Null deletes a fact: it had no value,
 * or each value within one command's budget was undone too.
 */
function findEarlierFacts(
  tx: StateReader,
  { conversation }: TaskRecord,
  undone: Map<string, Fact>,
): ReadonlyMap<string, Fact | null> {
  const earlier = new Map<string, Fact | null>([...undone.keys()].map((name) => [name, null]));
  const newest = tx.conversation(conversation)?.factChanges ?? 0;
  const end = Math.max(0, newest - createWorkBudget().records);
  for (let changeNumber = newest; changeNumber > end && undone.size > 0; changeNumber--) {
    const change = readFactChange(tx, conversation, changeNumber);
    if (change === undefined) break;
    for (const [name, replaced] of change.before) {
      const fact = undone.get(name);
      if (fact?.task !== change.task || fact.step !== change.step) continue;
      if (replaced !== null && wasUndone(tx, replaced, name)) undone.set(name, replaced);
      else {
        earlier.set(name, replaced);
        undone.delete(name);
      }
    }
  }
  return earlier;
}
