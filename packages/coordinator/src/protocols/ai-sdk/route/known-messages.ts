/**
 * Matches the user messages that a route has passed to the tasks that they have opened, and finds
 * the task that a new one follows. Only a changed or repeated last message starts another branch.
 * Any other message continues the chat's conversation and keeps its facts, however the route has
 * changed the history.
 */

import { Pace } from "../../../api/views/pace.ts";
import { skipLaterReports } from "../../../rules/state/conversations/conversation-order.ts";
import { readChatMessage } from "../../../rules/state/features/chats/chat-store.ts";
import { isReport } from "../../../rules/state/records/background-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { isSentAgain } from "../message-digest.ts";
import { decodeMessageForm, readUserMessage } from "../stored/message-form.ts";
import type { StoredChat } from "../stored/stored-chat.ts";
import type { SentMessage } from "../ui-messages.ts";

export interface KnownMessage {
  readonly task: TaskRecord;
  readonly isSame: boolean;
  /** Whether the message was typed as the answer to a question of the task. */
  readonly isReply: boolean;
}

export interface RoutePosition {
  /** For each of the route's messages, by position: its task, if it has one. */
  readonly known: readonly (KnownMessage | undefined)[];
  /** The task that the last message has already opened in an earlier request. */
  readonly repeated: TaskRecord | undefined;
  /** The task that a new one would follow. */
  readonly after: TaskRecord | undefined;
  readonly isEdit: boolean;
  /**
   * Whether the last message directly follows the message and answer of the task `after`. Only then
   * can it answer or steer that task.
   */
  readonly isNext: boolean;
}

/** @param messages the route's messages, of which the last is the user's */
export async function findRoutePosition(
  { state }: AdapterPorts,
  chat: StoredChat,
  messages: readonly SentMessage[],
): Promise<RoutePosition> {
  const positions = new Map(
    messages.flatMap(({ id, role }, at) => (role === "user" ? [[id, at]] : [])),
  );
  const shownBranch = new Map([...chat.path(chat.head())].map((task) => [task.id, task]));
  const otherBranchTasks = chat.otherVersions(chat.head());
  const known: (KnownMessage | undefined)[] = messages.map(() => undefined);
  const pace = new Pace();
  let isEdit = false;
  for (const task of [...shownBranch.values(), ...otherBranchTasks].filter((one) =>
    chat.shows(one),
  )) {
    const { replies = [] } = readChatMessage(state, task.id);
    const replyMessages = replies.map(({ message, form, text }) =>
      decodeMessageForm(message, form, text),
    );
    for (const [n, original] of [readUserMessage(state, task.id), ...replyMessages].entries()) {
      const at = positions.get(original.id) ?? -1;
      const sent = messages[at];
      if (sent === undefined || known[at]?.isSame) continue;
      const isSame = isSentAgain(state, task.id, original, sent);
      if (isSame || known[at] === undefined) known[at] = { task, isSame, isReply: n > 0 };
      isEdit ||= !isSame && at === messages.length - 1;
    }
    if (pace.shouldYield()) await pace.yield();
  }

  const last = known.at(-1);
  if (last !== undefined) {
    const repeated = last.isSame ? last.task : undefined;
    return { known, repeated, after: chat.parentOf(last.task), isEdit, isNext: false };
  }
  // The user may have gone back to another version of the chat.
  const newest = known.findLast((one) => one !== undefined)?.task;
  const after =
    newest === undefined || shownBranch.has(newest.id)
      ? chat.head()
      : skipLaterReports(state, newest);
  const previous = messages.slice(0, -1).findLastIndex(({ role }) => role === "user");
  const isNext =
    previous === -1
      ? messages.length > 1
      : chat.skipReports(known[previous]?.task)?.id === chat.skipReports(after)?.id;
  // Only matching ids decide what a message may answer or cancel. Matching texts only decide what
  // the model reads.
  const visibleTasks = [...shownBranch.values()].filter(
    (task) => chat.shows(task) && !isReport(task),
  );
  const matches =
    newest === undefined ? await matchByContent(state, visibleTasks, messages) : known;
  return { known: matches, repeated: undefined, after, isEdit, isNext };
}

/**
 * Matches messages to tasks by their content, for a route that gives all messages new ids in each
 * request. Without this match, the model would read each call twice: in its message, and in the
 * note about calls that were left out.
 * @param tasks the newest first
 */
async function matchByContent(
  state: AdapterPorts["state"],
  tasks: readonly TaskRecord[],
  messages: readonly SentMessage[],
): Promise<RoutePosition["known"]> {
  const known: (KnownMessage | undefined)[] = messages.map(() => undefined);
  const earlier = [...messages.entries()].slice(0, -1).filter(([, { role }]) => role === "user");
  const pace = new Pace();
  for (const [n, [at, sent]] of earlier.reverse().entries()) {
    const task = tasks[n];
    if (task === undefined) break;
    if (!isSentAgain(state, task.id, readUserMessage(state, task.id), sent)) break;
    known[at] = { task, isSame: true, isReply: false };
    if (pace.shouldYield()) await pace.yield();
  }
  return known;
}
