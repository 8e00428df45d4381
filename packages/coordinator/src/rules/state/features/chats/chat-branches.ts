/**
 * Editing a message branches a stored chat, so its tasks form a tree. This tells the tasks on one
 * path from those of the other versions. If B in the chat A, B, C is edited to B2, the path to B2
 * is A, B2. B and C are another version.
 *
 * Each branch is a conversation. A task's `place` is its depth in the tree.
 */
import type { Exchange } from "@triad/protocol";
import type { ChatRecord } from "../../records/chat-records.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { findConversationChat, readTaskAt } from "./chat-store.ts";

/** Maps each branch on the path to `last` to the position of its last task on that path. */
export function tracePath(
  tx: StateReader,
  { branches }: ChatRecord,
  last: TaskRecord | undefined,
): ReadonlyMap<string, number> {
  const positions = new Map<string, number>();
  for (let task = last; task !== undefined; ) {
    const { conversation, place } = task;
    positions.set(conversation, place);
    const after = branches.find((branch) => branch.conversation === conversation)?.after;
    task = after === undefined ? undefined : tx.task(after);
  }
  return positions;
}

/** The tasks that are not on the path to `last`. The newest branch and task come first. */
export function* listOtherVersions(
  tx: StateReader,
  chat: ChatRecord,
  last: TaskRecord | undefined,
): Generator<TaskRecord> {
  const path = tracePath(tx, chat, last);
  for (const { conversation } of chat.branches.toReversed()) {
    const lastOnPath = path.get(conversation) ?? 0;
    for (
      let position = tx.conversation(conversation)?.opened ?? 0;
      position > lastOnPath;
      position--
    ) {
      const task = readTaskAt(tx, conversation, position);
      if (task === undefined) break;
      yield task;
    }
  }
}

/** Whether the remembered message is in a version of its chat that is not shown. */
export function isEditedAway(tx: StateReader, { conversation, task }: Exchange): boolean {
  const chat = findConversationChat(tx, tx.conversation(conversation));
  if (chat === undefined || chat.branches.length === 1) return false;
  const lastOnPath = tracePath(tx, chat, tx.task(chat.head)).get(conversation) ?? 0;
  return (tx.task(task)?.place ?? 0) > lastOnPath;
}
