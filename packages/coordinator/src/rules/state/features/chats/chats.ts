/**
 * A stored chat is a tree of messages: editing one starts a branch. Each message is a task, and
 * each branch a conversation. This adds tasks to the tree, and keeps the chat's position in its
 * user's list.
 *
 * For example, editing B in the chat A, B, C starts a branch with B2 after A. B2 becomes the head:
 * the last message of the branch that is shown.
 *
 * - C1: Every task of a branch is a message of the chat, whoever has opened it.
 * - C2: A branch copies no events and no files. It reads those of the conversations that it comes
 *   from, which stay as long as the chat (chat-retention.ts).
 * - C3: The positions (`place`) of its tasks go on from the task that it follows. So a task's
 *   position is its depth in the tree.
 */

import {
  type AdoptChat,
  type ChangeChat,
  type ChatPlace,
  type CommandResult,
  limits,
  type OpenTask,
  utf8Length,
} from "@triad/protocol";
import { countFactBytes, readStoredFacts } from "../../conversations/facts.ts";
import { listRecentTasks } from "../../conversations/recent-tasks.ts";
import { inheritWatchedTasks } from "../../conversations/watched-tasks.ts";
import type { ChatRecord } from "../../records/chat-records.ts";
import { isBeingDeleted } from "../../records/deletion.ts";
import { keys } from "../../records/keys.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { sumBodyBytes } from "../../store/bodies.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { computeChatExpiry } from "./chat-retention.ts";
import {
  findConversationChat,
  findTaskChat,
  putChat,
  readChat,
  readChatMessage,
} from "./chat-store.ts";

const NO_CHAT = refuseCommand("TRIAD_CHAT_NOT_FOUND", "There is no such chat.");
const NOT_TEMPORARY =
  "This chat is stored already, so it can't become temporary. Give the temporary chat another id.";
const ONLY_TEMPORARY =
  "This chat is temporary, so each of its requests needs `temporary: true` in `runChat`. To keep the chat, give it another id.";

/**
 * Returns why the message can't be added where its sender wants it: the chat has changed since the
 * sender read it, is being removed, or has reached a limit.
 */
export function checkChatPosition(
  tx: StateReader,
  { conversation, sender, isTemporary }: OpenTask,
): CommandResult | undefined {
  const target = tx.conversation(conversation);
  if (target?.chat !== undefined && findConversationChat(tx, target) === undefined)
    return refuseCommand(
      "TRIAD_NOT_READY",
      `conversation ${conversation} is being removed; repeat the request in a moment`,
    );
  // `place` has the chat's key, the head that the sender saw, and for an edit the task to follow.
  const { place } = sender ?? {};
  const chat = place === undefined ? findConversationChat(tx, target) : readChat(tx, place.key);
  if (chat !== undefined && chat.isTemporary !== isTemporary)
    return refuseCommand("TRIAD_BAD_REQUEST", isTemporary ? NOT_TEMPORARY : ONLY_TEMPORARY);
  if (place === undefined) return undefined;
  const source = tx.conversation(tx.task(place.after?.task ?? "")?.conversation ?? "");
  const isOfOtherChat = [target, source].some(
    (one) => one !== undefined && findConversationChat(tx, one)?.key !== place.key,
  );
  if (
    chat?.head !== place.head ||
    isOfOtherChat ||
    (place.after !== undefined && source === undefined)
  )
    return refuseCommand("TRIAD_TASK_CONFLICT", "The chat has changed meanwhile.");
  if (target === undefined && (chat?.branches.length ?? 0) >= limits.CHAT_BRANCHES_MAX)
    return refuseCommand(
      "TRIAD_CHAT_LIMIT",
      `A chat may have ${limits.CHAT_BRANCHES_MAX} branches. Write a new message, or begin a new chat.`,
    );
  // A branch gets its facts by going back through all changes since, so their number is limited.
  const { id = "", factChanges = 0 } = source ?? {};
  const changeBeyondLimit = tx.get(
    keys.factChange(id, Math.max(0, factChanges - limits.CHAT_FACT_CHANGES_MAX)),
  );
  if (changeBeyondLimit !== undefined && changeBeyondLimit.after >= (place.after?.events ?? 0))
    return refuseCommand(
      "TRIAD_CHAT_LIMIT",
      `The facts have changed more than ${limits.CHAT_FACT_CHANGES_MAX} times since this message.`,
    );
  return undefined;
}

function createChat(
  { at }: Application,
  { key, list, id, title }: Omit<AdoptChat, "type" | "task">,
  user: string | undefined,
): ChatRecord {
  const times = { createdAt: at, updatedAt: at, version: 0, dueAt: at };
  return {
    key,
    list,
    id,
    ...(user === undefined ? {} : { user }),
    title,
    archived: false,
    metadata: "{}",
    ...times,
    head: "",
    branches: [],
    open: 0,
  };
}

/**
 * Makes a new task the head of its chat, if it has one. Returns its conversation, which the caller
 * stores.
 */
export function enterChat(
  app: Application,
  before: ConversationRecord,
  { task, sender, user, isTemporary }: OpenTask,
  { background }: Pick<TaskRecord, "background">,
): ConversationRecord {
  const { place } = sender ?? {};
  const chat =
    place === undefined
      ? findConversationChat(app.tx, before)
      : (readChat(app.tx, place.key) ?? {
          ...createChat(app, place, user),
          ...(isTemporary && { isTemporary }),
        });
  if (chat === undefined) return before;
  if (place !== undefined) {
    // `message` is the browser's id for the message, and `form` its JSON without texts and file
    // contents. `notice` is shown before the answer. For `shape`, see shaped-history.ts.
    const { message, form, notice, shape } = place;
    app.tx.put(keys.chatMessage(task), {
      message,
      form,
      ...(shape && { shape }),
      ...(notice === undefined ? {} : { notice }),
    });
  }
  if (before.chat !== undefined) {
    // See C1 above. Only a report does not bring back a branch that the user has left.
    const isShown = background === undefined || app.tx.task(chat.head)?.conversation === before.id;
    if (isShown) putChat(app, { ...chat, head: task });
    return before;
  }
  const branch = {
    conversation: before.id,
    ...(place?.after === undefined ? {} : { after: place.after.task }),
  };
  putChat(app, { ...chat, head: task, branches: [...chat.branches, branch] });
  return {
    ...(place?.after === undefined ? before : createBranch(app, before, place.after)),
    chat: chat.key,
  };
}

function createBranch(
  app: Application,
  empty: ConversationRecord,
  after: NonNullable<ChatPlace["after"]>,
): ConversationRecord {
  const { tx } = app;
  const task = tx.task(after.task);
  const source = task && tx.conversation(task.conversation);
  if (task === undefined || source === undefined)
    throw new Error(`task ${after.task} was not looked at before its branch began`);
  const events = Math.min(after.events, source.events);
  inheritWatchedTasks(app, source, { ...empty, events, opened: task.place });
  const records = readStoredFacts(tx, source, events);
  for (const [name, fact] of records) tx.put(keys.fact(empty.id, name), fact);
  const facts = records.filter(([, { value }]) => value !== null);
  const [lastMessage = task] = listRecentTasks(tx, source, task.place + 1);
  return {
    ...empty,
    events,
    root: tx.event(source.id, events)?.id ?? "",
    sources: [...(source.sources ?? []), [source.id, events]], // See C2 above.
    opened: task.place, // See C3 above.
    factNames: facts.length,
    factBytes: facts.reduce((sum, [name, { value }]) => sum + countFactBytes(name, value), 0),
    lastAgent: after.lastAgent ?? null,
    lastTurn: tx.input(lastMessage.id)?.embedding ?? null,
  };
}

/** A task of a chat, or a background task that follows from one, is open now (1) or has ended (−1). */
export function countInChat(app: Application, task: TaskRecord, change: 1 | -1): void {
  const chat = findCountingChat(app.tx, task);
  if (chat === undefined) return;
  const isAbandoned = change === -1 && task.error?.code === "TRIAD_CHAT_EXPIRED";
  const times = isAbandoned
    ? { dueAt: app.at }
    : { updatedAt: app.at, dueAt: computeChatExpiry(app, chat) };
  putChat(app, { ...chat, open: chat.open + change, ...times });
}

/** Undefined once that chat is being removed, even if a new chat has its id. */
function findCountingChat(tx: StateReader, task: TaskRecord): ChatRecord | undefined {
  const key = task.chat ?? task.background?.chat;
  const chat = key === undefined ? undefined : readChat(tx, key);
  if (chat === undefined) return undefined;
  const isOwn =
    task.chat === undefined
      ? chat.createdAt <= task.openedAt
      : chat.branches.some(({ conversation }) => conversation === task.conversation);
  return isOwn ? chat : undefined;
}

/** Turns an existing conversation into a stored chat with one branch. */
export function adoptChat(app: Application, command: AdoptChat): CommandResult {
  const { tx } = app;
  if (readChat(tx, command.key) !== undefined) return { outcome: "duplicate" };
  const task = tx.task(command.task);
  const conversation = task && tx.conversation(task.conversation);
  if (
    task === undefined ||
    conversation === undefined ||
    conversation.chat !== undefined ||
    isBeingDeleted(task)
  )
    return { outcome: "ended", task: command.task };
  const chat = {
    ...createChat(app, command, task.user),
    head: task.id,
    branches: [{ conversation: conversation.id }],
  };
  putChat(app, { ...chat, dueAt: computeChatExpiry(app, chat) });
  app.putConversation({ ...conversation, chat: chat.key });
  return ok;
}

export function changeChat(app: Application, command: ChangeChat): CommandResult {
  const { tx } = app;
  const chat = readChat(tx, command.chat);
  if (chat === undefined) return NO_CHAT;
  const {
    title,
    archived = chat.archived,
    metadata = chat.metadata,
    head = chat.head,
    shownAgain,
    reply,
  } = command;
  const namedTasks = [command.head, shownAgain?.task, reply?.task].filter(
    (task) => task !== undefined,
  );
  if (namedTasks.some((task) => findTaskChat(tx, tx.task(task))?.key !== chat.key))
    return refuseCommand("TRIAD_BAD_REQUEST", "The chat has no such message.");
  // The browser gets the task's answer again as one message, so its typed replies are dropped.
  if (shownAgain !== undefined) {
    const { task, ...notice } = shownAgain;
    const { replies = [], notice: _notice, ...rest } = readChatMessage(tx, task);
    app.release(...replies.map(({ body }) => body));
    tx.put(keys.chatMessage(task), { ...rest, ...notice });
  }
  // A reply is what the user has typed in answer to a question of the task.
  if (reply !== undefined) {
    const { task, ...newReply } = reply;
    const { replies: earlier = [], ...rest } = readChatMessage(tx, task);
    const replyIndex = earlier.findIndex(({ message }) => message === newReply.message);
    const replies = replyIndex < 0 ? [...earlier, newReply] : earlier.with(replyIndex, newReply);
    if (utf8Length(JSON.stringify(replies)) > limits.CHAT_REPLIES_BYTES_MAX)
      return refuseCommand(
        "TRIAD_CHAT_LIMIT",
        `The typed answers to the questions of one task may have ${limits.CHAT_REPLIES_BYTES_MAX} bytes.`,
      );
    if (sumBodyBytes(replies.map(({ body }) => body)) > limits.BODY_BYTES_MAX)
      return refuseCommand(
        "TRIAD_CHAT_LIMIT",
        `The long typed answers to the questions of one task may have ${limits.BODY_BYTES_MAX} bytes.`,
      );
    app.retain(newReply.body);
    app.release(earlier[replyIndex]?.body);
    tx.put(keys.chatMessage(task), { ...rest, replies });
  }
  putChat(app, {
    ...chat,
    archived,
    metadata,
    head,
    ...(title === undefined ? {} : { title, titledBy: "person" }),
  });
  return ok;
}
