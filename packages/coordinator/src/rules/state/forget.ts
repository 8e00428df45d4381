/**
 * Removes a conversation on request, with all its tasks and those that they called: these contain texts of the conversation too.
 *
 * F1: Large conversations would stop everything for seconds. So their tasks only become due now, as if their retention had passed, and are removed like all others.
 */
import type { CommandResult, ForgetConversation } from "@triad/protocol";
import { type Application, ok, refused } from "./application.ts";
import { keys } from "./keys.ts";
import type { EffectRecord, TaskRecord } from "./records.ts";
import { listEnd, unlistEnd } from "./retention.ts";
import type { StateReader } from "./state-reader.ts";
import { forgetTraces, hasTraces } from "./user-memory.ts";

export function forgetConversation(app: Application, { conversation: id }: ForgetConversation): CommandResult {
  const { tx } = app;
  // A user's memory may have outlived the conversation.
  if (tx.conversation(id) === undefined && !hasTraces(tx, id)) return refused("TRIAD_CONVERSATION_NOT_FOUND", `no conversation ${id}`);
  const tasks = tasksAround(tx, id);
  const open = tasks.find(({ phase }) => phase !== "ended");
  if (open !== undefined) {
    return refused("TRIAD_CONVERSATION_BUSY", `task ${open.id} of this conversation has not ended; cancel it first`, { task: open.id });
  }
  // The rehearsal only needs the answer.
  if (app.rehearsal) return ok;
  forgetTraces(app, id);
  for (const task of tasks) {
    unlistEnd(app, task.id, task.endedAt ?? 0);
    listEnd(app, task.id, 0); // Follows F1.
    app.putTask({ ...task, endedAt: 0 });
  }
  tx.put(keys.meta, { ...tx.meta(), oldestTask: 0 });
  return ok;
}

/** The tasks of a conversation, and of all conversations that their calls opened. */
function tasksAround(tx: StateReader, first: string): readonly TaskRecord[] {
  const conversations = new Set([first]);
  const tasks: TaskRecord[] = [];
  // A set may grow while it is iterated. Added conversations are visited too.
  for (const conversation of conversations) {
    for (const { task: id } of tx.conversationTasks(conversation)) {
      const task = tx.task(id);
      if (task === undefined) continue;
      tasks.push(task);
      for (const effect of tx.list(keys.allEffects(id)).values()) {
        const called = tx.task((effect as EffectRecord).call ?? "");
        if (called !== undefined) conversations.add(called.conversation);
      }
    }
  }
  return tasks;
}
