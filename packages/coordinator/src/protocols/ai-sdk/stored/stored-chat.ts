/**
 * Finds a stored chat by its id and its user, and navigates its tree of messages. Each branch of
 * the tree is a conversation, and the head is the last task of the branch that the chat shows. The
 * rules that write the tree are in rules/state/features/chats/chats.ts.
 */

import { type ChatReply, chatTitleOf, encodeCanonical, TriadError } from "@triad/protocol";
import type { Caller } from "../../../api/access/guard.ts";
import { reaches } from "../../../api/access/owners.ts";
import { listOtherVersions } from "../../../rules/state/features/chats/chat-branches.ts";
import {
  findTaskChat,
  readChat,
  readChatMessage,
  readTaskAt,
} from "../../../rules/state/features/chats/chat-store.ts";
import { isReport } from "../../../rules/state/records/background-records.ts";
import type { ChatRecord } from "../../../rules/state/records/chat-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { identifyOwner } from "../../chats/chat-request.ts";
import type { AnswerMessage } from "../chunks/answer-message.ts";
import { createAnswerId, createMark, parseAnswerId } from "../chunks/ui-ids.ts";
import { isSentAgain } from "../message-digest.ts";
import type { SentMessage } from "../ui-messages.ts";
import {
  decodeMessageForm,
  getUserMessageId,
  readImportedMessages,
  readMessageStart,
  readUserMessage,
} from "./message-form.ts";

type Ports = Pick<AdapterPorts, "state" | "sha256">;

/** How many of the chat's last messages are searched for an open question. Reports don't count. */
const LATEST_MESSAGES_MAX = 64;
const TRIES_MAX = 16;

export interface FoundMessage {
  readonly task: TaskRecord;
  /** The message is this typed answer, or the agent's message after it. */
  readonly reply?: ChatReply;
  /** Set if the message was imported as history with the task: its position in that history. */
  readonly earlier?: number;
}

/**
 * The digest that identifies a user's list of chats. A signed-in operator who names another user
 * gets a different digest, and so does not see that user's chats.
 */
export function hashChatOwner(
  { sha256 }: Ports,
  caller: Caller,
  user: string | undefined = caller.name,
): string {
  const owner = user !== undefined && user === caller.name ? [caller.space] : identifyOwner(caller);
  return sha256(encodeCanonical(["chats", owner, user?.toWellFormed() ?? ""]));
}

/**
 * Describes the assistant message after a typed answer or, without `reply`, the task's first one.
 */
export function getAnswerMessage(
  { sha256 }: Ports,
  task: string,
  reply: ChatReply | undefined,
): AnswerMessage {
  if (reply === undefined) return { task, mark: "" };
  return {
    task,
    mark: createMark(sha256(encodeCanonical([task, reply.message]))),
    answered: reply.question,
    complaint: reply.complaint,
    ...readMessageStart(reply),
  };
}

/** Runs `addMessage` again if it fails because another message was added to the chat first. */
export async function retryOnConflict<T>(
  { reads }: AdapterPorts,
  addMessage: () => Promise<T>,
): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await addMessage();
    } catch (error) {
      const isConflict = error instanceof TriadError && error.code === "TRIAD_TASK_CONFLICT";
      if (!isConflict || tries === TRIES_MAX) {
        throw error;
      }
    }
    await reads.current();
  }
}

export class StoredChat {
  readonly id: string;
  readonly key: string;
  readonly user: string | undefined;
  private readonly ownerDigest: string;
  private readonly ports: Ports;
  private readonly caller: Caller;

  constructor(ports: Ports, caller: Caller, user: string | undefined, id: string) {
    this.ports = ports;
    this.caller = caller;
    this.id = id;
    this.user = user;
    this.ownerDigest = hashChatOwner(ports, caller, user);
    this.key = ports.sha256(encodeCanonical([this.ownerDigest, id.toWellFormed()]));
  }

  record(): ChatRecord | undefined {
    return readChat(this.ports.state, this.key);
  }

  /** Returns the chat's record, which must exist. @throws TriadError TRIAD_CHAT_NOT_FOUND */
  found(): ChatRecord {
    const chat = this.record();
    if (chat === undefined) throw new TriadError("TRIAD_CHAT_NOT_FOUND", "There is no such chat.");
    return chat;
  }

  /** The fields from which the chat's record is created, if this text is its first message. */
  names(text: string): Pick<ChatRecord, "key" | "list" | "id" | "title"> {
    return { key: this.key, list: this.ownerDigest, id: this.id, title: chatTitleOf(text) };
  }

  head(): TaskRecord | undefined {
    const head = this.record()?.head;
    return head === undefined ? undefined : this.ports.state.task(head);
  }

  /** Undefined if it is a task of another chat. */
  task(id: string): TaskRecord | undefined {
    const task = this.ports.state.task(id);
    return findTaskChat(this.ports.state, task)?.key === this.key ? task : undefined;
  }

  /** The task before this one. `place` is a task's depth in the tree. */
  parentOf({ conversation, place }: TaskRecord): TaskRecord | undefined {
    const { state } = this.ports;
    const before = readTaskAt(state, conversation, place - 1);
    if (before !== undefined) return before;
    const after = this.record()?.branches.find(
      (branch) => branch.conversation === conversation,
    )?.after;
    return after === undefined ? undefined : state.task(after);
  }

  /** From this task back to the chat's first one. */
  *path(last: TaskRecord | undefined): Generator<TaskRecord> {
    for (let task = last; task !== undefined; task = this.parentOf(task)) yield task;
  }

  /** The newest task on the path to `last` that a user's message has opened. */
  skipReports(last: TaskRecord | undefined): TaskRecord | undefined {
    for (const task of this.path(last)) if (!isReport(task)) return task;
    return undefined;
  }

  /** The task of the user's last message and the reports after it, the newest first. */
  sinceLastMessage(): readonly TaskRecord[] {
    return this.listLastTasks(1);
  }

  /** The last tasks of the shown branch, the oldest first. */
  latest(): readonly TaskRecord[] {
    return this.listLastTasks(LATEST_MESSAGES_MAX)
      .filter((task) => this.shows(task))
      .reverse();
  }

  private listLastTasks(messages: number): readonly TaskRecord[] {
    const tasks: TaskRecord[] = [];
    let left = messages;
    for (const task of this.path(this.head())) {
      tasks.push(task);
      if (!isReport(task) && --left === 0) break;
    }
    return tasks;
  }

  /**
   * Whether the caller may see this task. An operator may have added another user's task to one of
   * the chat's conversations.
   */
  shows(task: TaskRecord): boolean {
    return reaches(this.caller, { task, state: this.ports.state });
  }

  /** The tasks that are not on the path to `last`, the newest first. */
  *otherVersions(last: TaskRecord | undefined): Generator<TaskRecord> {
    const record = this.record();
    if (record === undefined) return;
    for (const task of listOtherVersions(this.ports.state, record, last))
      if (this.shows(task)) yield task;
  }

  /** The ids of the tasks that are not on the path to `last` and have not ended. */
  listOpenOnOtherBranches(last: TaskRecord | undefined): readonly string[] {
    if (this.record()?.open === 0) return [];
    return [...this.otherVersions(last)]
      .filter(({ phase }) => phase !== "ended")
      .map(({ id }) => id);
  }

  /** The tasks of all branches, the newest first. */
  *tasks(): Generator<TaskRecord> {
    const { state } = this.ports;
    for (const { conversation } of this.record()?.branches.toReversed() ?? []) {
      for (
        let task = this.leafOf(conversation);
        task !== undefined;
        task = readTaskAt(state, conversation, task.place - 1)
      )
        yield task;
    }
  }

  /**
   * Returns the last task of each branch that has a version of this task's message, including the
   * task's own branch, the oldest first. Empty if there is only one version.
   */
  versionsOf(task: TaskRecord, { branches }: ChatRecord): readonly TaskRecord[] {
    const parent = this.parentOf(task);
    const continuesAfterParent = (conversation: string): boolean =>
      conversation === parent?.conversation &&
      readTaskAt(this.ports.state, conversation, parent.place + 1) !== undefined;
    const forks = branches.filter(
      ({ conversation, after }) => after === parent?.id || continuesAfterParent(conversation),
    );
    return forks.length < 2
      ? []
      : forks.flatMap(({ conversation }) => this.leafOf(conversation) ?? []);
  }

  /** Finds a message by its id. An edit may reuse an id, so the shown branch is searched first. */
  find(id: string): FoundMessage | undefined {
    const taskId = parseAnswerId(id);
    const namedTask = taskId === undefined ? undefined : this.task(taskId);
    for (const tasks of namedTask === undefined
      ? [this.path(this.head()), this.tasks()]
      : [[namedTask]]) {
      for (const task of tasks) {
        const found = this.findIn(task, id);
        if (found !== undefined && this.shows(task)) return found;
      }
    }
    return undefined;
  }

  /**
   * Whether the user's message is as it first arrived. Always false for imported history, because
   * too little of it may be stored to compare it.
   */
  isUnchanged({ task, reply, earlier }: FoundMessage, sent: SentMessage): boolean {
    const { state } = this.ports;
    if (earlier !== undefined) return false;
    const original =
      reply === undefined
        ? readUserMessage(state, task.id)
        : decodeMessageForm(reply.message, reply.form, reply.text);
    return isSentAgain(state, task.id, original, sent);
  }

  private findIn(task: TaskRecord, id: string): FoundMessage | undefined {
    const { state } = this.ports;
    const { replies = [] } = readChatMessage(state, task.id);
    if (
      id === getUserMessageId(state, task.id) ||
      id === createAnswerId({ task: task.id, mark: "" })
    )
      return { task };
    const reply = replies.find(
      (one) =>
        id === one.message || id === createAnswerId(getAnswerMessage(this.ports, task.id, one)),
    );
    if (reply !== undefined) return { task, reply };
    const earlier =
      task.place === 1
        ? readImportedMessages(state, task.id).findIndex((one) => one.id === id)
        : -1;
    return earlier < 0 ? undefined : { task, earlier };
  }

  /** The newest task of a branch. */
  leafOf(conversation: string): TaskRecord | undefined {
    const { state } = this.ports;
    return readTaskAt(state, conversation, state.conversation(conversation)?.opened ?? 0);
  }
}
