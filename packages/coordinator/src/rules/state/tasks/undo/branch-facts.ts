/**
 * Reverts the facts that a branch of a chat has copied from undone work. An undo reverts only the
 * facts of its task's own conversation (undone-work.ts). A branch reverts its copies when the undo
 * is reported to it (reported-calls.ts), so it may have been created before or after the undo.
 */

import { readFacts } from "../../conversations/facts.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import { sortedEntries } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import { findEarlierFacts } from "./earlier-facts.ts";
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
  const earlierFacts = findEarlierFacts(app.tx, task.conversation, new Map(undone), (fact, name) =>
    wasUndone(app.tx, fact, name),
  );
  return restoreFacts(app, branch, earlierFacts, { task: task.id, step, lostNames: [] });
}
