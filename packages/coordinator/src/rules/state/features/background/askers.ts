/**
 * A background task or a report may ask the user something while no request of the user is open.
 * This lists such tasks with the user's conversation, so that a chat finds their questions without a
 * search (protocols/chats/background-questions.ts). All branches of a stored chat share one list.
 */
import type { EffectIntended } from "@triad/protocol";
import { isForUser } from "../../records/effect-records.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { findRequest, listOrigins } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { listBranches, noteChatWait } from "../chats/chat-store.ts";

/** An opened chat shows the answered questions of this many ended tasks. */
const ENDED_ASKERS_MAX = 16;

const readFirstBranch = (tx: StateReader, conversation: string): ConversationRecord | undefined =>
  tx.conversation(listBranches(tx, conversation)[0] ?? conversation);

export const listAskers = (tx: StateReader, conversation: string): readonly TaskRecord[] =>
  (readFirstBranch(tx, conversation)?.askers ?? []).flatMap((id) => tx.task(id) ?? []);

/**
 * Call this when the task begins to wait. The question of a subagent or of a called actor is one of
 * its outermost caller.
 */
export function noteAsker(app: Application, task: TaskRecord, intent: EffectIntended): void {
  const { tx } = app;
  const asker = listOrigins(tx, task).find(({ parent }) => parent === undefined) ?? task;
  if (asker.background === undefined || !isForUser(intent)) return;
  const request = findRequest(tx, asker);
  const conversation = readFirstBranch(tx, request.conversation);
  if (conversation === undefined) return;

  const others = listAskers(tx, request.conversation).filter(({ id }) => id !== asker.id);
  const ended = others.filter(({ phase }) => phase === "ended").slice(-ENDED_ASKERS_MAX);
  const open = others.filter(({ phase }) => phase !== "ended");
  app.putConversation({ ...conversation, askers: [...ended, ...open, asker].map(({ id }) => id) });
  noteChatWait(app, request);
}
