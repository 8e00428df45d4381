/**
 * Finds or opens the task for a message of a stored chat. Triad has the history, so only the
 * request's last message counts. The head is the last task of the branch that the chat shows.
 *
 * - S1: A message follows the head, or the message in `parentId`. An edit or a regenerate follows
 *   whatever came before the message that it names. A known message id with another text or other
 *   files is an edit, whatever the request calls it.
 * - S2: A message continues the conversation of the task that it follows, if that task is the
 *   conversation's newest. Otherwise the message begins a branch.
 * - S3: While the head has an open question that the sender may answer, a message is the answer, if
 *   its sender has seen that question. Otherwise the response shows it.
 * - S4: The same id with the same content gets the same task. A regenerate never silently repeats a
 *   tool call (chats/regenerated.ts).
 * - S5: A chat that is not stored yet keeps the conversation that Triad already has for it. If
 *   there is none, the history in the request is imported, once.
 * - S6: With `client.streamChat`, the application's route has the history, and its messages decide
 *   which task a new one follows (see ../route).
 */

import { type ChatPlace, type ChatReply, TriadError } from "@triad/protocol";
import { checkSpeakers } from "../../../api/access/chat-rules.ts";
import { skipLaterReports } from "../../../rules/state/conversations/conversation-order.ts";
import { readChatMessage } from "../../../rules/state/features/chats/chat-store.ts";
import { EDITED, isReport } from "../../../rules/state/records/background-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import {
  type AskedQuestion,
  findAnswered,
  listOpenAsked,
  listQuestions,
} from "../../chats/asked-before.ts";
import {
  findBackgroundQuestion,
  isBackgroundId,
  listAllQuestions,
} from "../../chats/background-questions.ts";
import { type ChatRequest, hasHistory, type PlainChatMessage } from "../../chats/chat-request.ts";
import { ChatMessage, type ChatTask, getTaskInput, OVERTAKEN } from "../../chats/chats.ts";
import { findTasksByDigest } from "../../chats/earlier-task.ts";
import {
  filterSystemMessages,
  findUnheardMessages,
  hasSystemMessages,
  wrapImported,
} from "../../chats/history.ts";
import { planRegeneration } from "../../chats/regenerated.ts";
import { wasRedacted } from "../../chats/sent-text.ts";
import { isInstructed } from "../../chats/unfinished-task.ts";
import { listOpenQuestions, type Question } from "../../parts/questions.ts";
import { Session } from "../../session/session.ts";
import type { AnswerMessage } from "../chunks/answer-message.ts";
import { parseAnswerId } from "../chunks/ui-ids.ts";
import type { RoutePosition } from "../route/known-messages.ts";
import { planShape } from "../route/plan-shape.ts";
import { listUiIds } from "../ui-answers.ts";
import {
  readRouteMessage,
  readUiMessage,
  type SentMessage,
  type UiRequest,
} from "../ui-messages.ts";
import { findBranchPoint } from "./branch-point.ts";
import { importMessages, noteReplacedCalls } from "./imported-chat.ts";
import {
  type EarlierChatMessage,
  encodeMessageForm,
  readImportedMessages,
  readUserMessage,
} from "./message-form.ts";
import { chooseOtherVersions } from "./other-versions.ts";
import { type FoundMessage, getAnswerMessage, type StoredChat } from "./stored-chat.ts";

/** The task that handles a request, and which of its assistant messages is to be streamed. */
export type Taken = ChatTask &
  AnswerMessage & { readonly warnings?: readonly string[] | undefined };

/** Where a new task goes in the chat's tree. */
export interface Position {
  readonly after: TaskRecord | undefined;
  /** The earlier messages that the task's conversation lacks. */
  readonly history: readonly EarlierChatMessage[];
  /** Set if a new branch is not an edit, so that it cancels no tasks of other branches. */
  readonly keepsOthers?: boolean;
  /** Set if a route's messages are the history. */
  readonly route?: RoutePosition | undefined;
}

/** The most ids of open questions that are stored with a typed answer. */
const STORED_QUESTION_IDS_MAX = 16;
const NO_REPORT_EDIT =
  "This answer follows the result of a background task, so there is no message to send again.";
const UNSEEN = "Your message was not passed on, because this question needs an answer first:";
const NO_EDIT =
  "An answer to a question can't be taken back. Edit the message before it, or write a new one.";

/** The disconnect handler (`ChatTask.left`) of a request that needs none. */
export const nothingLeft = async (): Promise<void> => undefined;

/**
 * One try to find the task. route/route-message.ts extends it for the messages of a route (S6). In
 * the names here, a `reply` is a user's message that answers a task's question instead of opening a
 * task.
 */
export class StoredMessage {
  readonly ports: AdapterPorts;
  readonly chat: StoredChat;
  /** The parsed request of the chat UI. */
  readonly asked: UiRequest;
  protected readonly caller: ChatRequest["caller"];
  /** The last task of the branch that the chat shows. */
  protected readonly head: TaskRecord | undefined;
  /**
   * The tasks whose questions the message may answer, the newest first: that of the user's last
   * message, and the reports after it.
   */
  protected readonly asking: readonly TaskRecord[];
  /** The request's last message, in the AI SDK's format. */
  protected readonly sent: SentMessage;
  /** The message that an edit or a regenerate names. */
  private readonly replacedMessage: FoundMessage | undefined;
  /** The task that this very message has opened before. */
  private readonly previousTask: TaskRecord | undefined;
  /** The same message, reduced to its text and files. */
  private readonly plainMessage: PlainChatMessage;

  constructor(
    ports: AdapterPorts,
    caller: ChatRequest["caller"],
    chat: StoredChat,
    asked: UiRequest,
  ) {
    const { again: isRegenerate, messageId, messages } = asked;
    const last = messages.at(-1);
    this.ports = ports;
    this.caller = caller;
    this.chat = chat;
    this.asked = asked;
    this.head = chat.head();
    this.asking = chat.sinceLastMessage();
    const storedMessage =
      asked.route === undefined ? this.findLast(last?.id ?? messageId) : undefined;
    const isSame =
      storedMessage !== undefined && (last === undefined || chat.isUnchanged(storedMessage, last));
    const replaced = isRegenerate || messageId === undefined ? undefined : chat.find(messageId);
    this.replacedMessage = replaced ?? (isRegenerate || !isSame ? storedMessage : undefined);
    if (
      isReport(this.replacedMessage?.task) ||
      (isSame && isReport(storedMessage.task) && !storedMessage.reply)
    )
      throw new TriadError("TRIAD_BAD_REQUEST", NO_REPORT_EDIT);
    this.previousTask =
      isSame && storedMessage.reply === undefined ? storedMessage.task : undefined;
    // For a known message, the stored version is used. The browser's copy may be redacted, or have
    // its files at URLs that Triad does not fetch.
    const sent =
      isSame && (storedMessage.reply === undefined || last === undefined)
        ? readUserMessage(ports.state, storedMessage.task.id)
        : last;
    if (sent === undefined)
      throw new TriadError("TRIAD_BAD_REQUEST", "The chat has no such message.");
    this.sent = sent;
    const read = asked.route === undefined ? readUiMessage : readRouteMessage;
    this.plainMessage = { ...read(sent), name: sent.id };
  }

  /** A regenerate need not name a message. */
  private findLast(id: string | undefined): FoundMessage | undefined {
    const { chat, head } = this;
    if (id !== undefined) return chat.find(id);
    return head !== undefined && chat.shows(head) ? { task: head } : undefined;
  }

  /**
   * Finds or opens the task, by the rules above. The cases in which the message is already known
   * come first, so that a retry never answers or opens anything twice: a recorded reply, a
   * regenerate, and a message that has a task. Only a new message may answer an open question, or
   * else opens a task.
   */
  async take(): Promise<Taken> {
    const { asked, replacedMessage: named, previousTask: repeated, head, asking, sent } = this;
    const { state } = this.ports;
    const earlierTasks = findTasksByDigest(state, this.request().sender.chat).filter(
      ({ id }) => this.chat.task(id) !== undefined,
    );
    for (const task of [named?.task ?? [], asking, earlierTasks].flat()) {
      const reply = readChatMessage(state, task.id).replies?.find(
        ({ message }) => message === sent.id,
      );
      if (reply !== undefined) return this.repeatReply(task, reply);
    }
    if (named?.reply !== undefined) throw new TriadError("TRIAD_BAD_REQUEST", NO_EDIT);
    if (asked.again && repeated !== undefined) return this.regenerate(repeated, earlierTasks);
    const existingTask = earlierTasks.at(-1);
    if (existingTask !== undefined) return this.repeat(existingTask, earlierTasks); // Follows S4.
    const position = this.choosePosition();
    const mayBeAnswer = named === undefined && position.after?.id === head?.id && !asked.hasClicked;
    const found = mayBeAnswer ? await this.findQuestion() : undefined;
    return found === undefined ? this.open(position) : this.reply(...found); // Follows S3.
  }

  /**
   * @param digestSalt goes into the request's digest, so that a message that is run again gets a new
   *   task. It identifies the earlier tasks or the request
   */
  protected request(
    digestSalt = "",
    place?: ChatPlace,
    otherVersions?: ChatRequest["otherVersions"],
  ): ChatMessage {
    const { caller, chat, plainMessage: said, asked } = this;
    const body = [said.text, said.files?.map(({ hash }) => hash), digestSalt];
    const names = { inBody: {}, inHeaders: { chat: chat.id, user: chat.user } };
    return new ChatMessage(this.ports, {
      caller,
      body,
      said: [said],
      agent: asked.agent,
      facts: asked.facts,
      ...names,
      idempotencyKey: said.name,
      repeats: true,
      hasPage: true,
      place,
      otherVersions,
      hasSeen: (task, question) => this.hasSeen(task, question),
    });
  }

  /**
   * Applies rule S1. An unknown `parentId` names a message that was rejected and that only the
   * browser has, so the new message follows the head.
   */
  private choosePosition(): Position {
    const { replacedMessage: named, head, chat } = this;
    const { parentId } = this.asked;
    if (head === undefined) return { after: undefined, history: this.readFirstHistory() };
    if (named !== undefined) return this.findPositionBefore(named);
    if (parentId === null) return { after: undefined, history: [] };
    const parent = parentId === undefined ? undefined : chat.find(parentId);
    if (parent === undefined) return { after: head, history: [] };
    if (parent.earlier !== undefined)
      return this.findPositionBefore({ ...parent, earlier: parent.earlier + 1 });
    if (
      parent.reply?.message !==
      readChatMessage(this.ports.state, parent.task.id).replies?.at(-1)?.message
    )
      throw new TriadError("TRIAD_BAD_REQUEST", NO_EDIT);
    return { after: skipLaterReports(this.ports.state, parent.task), history: [] };
  }

  /** Returns the history to import (rule S5). The server's `oldMessages` win over the browser's. */
  private readFirstHistory(): readonly EarlierChatMessage[] {
    const { messages, oldMessages, messageId, parentId } = this.asked;
    const sent = messages.slice(0, -1).map((one) => ({ ...readUiMessage(one), id: one.id }));
    if (oldMessages === undefined) return sent;
    // The first request may already be an edit or a regenerate.
    const end = oldMessages.findIndex(
      ({ id }, at) =>
        id === this.sent.id || id === messageId || (oldMessages[at - 1]?.id ?? null) === parentId,
    );
    const retainedMessages = end < 0 ? oldMessages : oldMessages.slice(0, end);
    checkSpeakers(
      this.caller,
      retainedMessages.map(({ role }) => ({ by: role })),
    );
    const replaced = importMessages(oldMessages.slice(retainedMessages.length), {
      isForNote: true,
    });
    const imported = [...importMessages(retainedMessages), ...noteReplacedCalls(replaced)];
    return [...imported.map(wrapImported), ...sent.filter(({ by }) => by === "system")];
  }

  /**
   * The position for a message that replaces this one. A branch from the chat's beginning inherits
   * nothing, so the imported history is imported again, up to the index `earlier` if the replaced
   * message is part of it.
   */
  private findPositionBefore({ task, earlier }: FoundMessage): Position {
    const after = this.chat.parentOf(task);
    if (after !== undefined) return { after, history: [] };
    const history = readImportedMessages(this.ports.state, task.id);
    const retainedMessages = history.slice(0, earlier);
    const replaced = history
      .slice(retainedMessages.length)
      .flatMap(({ imported }) => imported ?? []);
    return {
      after,
      history: [...retainedMessages, ...noteReplacedCalls(replaced).map(wrapImported)],
    };
  }

  /**
   * Returns the existing task of a known message. If the user has edited a message back to an
   * earlier text, the chat shows that text's branch again. If the first edit cancelled that
   * branch's task, a new task runs.
   */
  protected async repeat(task: TaskRecord, earlierTasks: readonly TaskRecord[]): Promise<Taken> {
    const { notice } = readChatMessage(this.ports.state, task.id);
    const isEdit = this.replacedMessage !== undefined && this.head?.id !== task.id;
    if (isEdit) {
      if (task.status === "cancelled" || task.undoing !== undefined)
        return this.open(this.choosePosition(), earlierTasks.map(({ id }) => id).join());
      for (const id of this.chat.listOpenOnOtherBranches(task)) {
        const error = isReport(this.ports.state.task(id)) ? EDITED : undefined;
        await this.ports.commands.cancel(id, this.caller.who, error);
      }
    }
    return isEdit
      ? this.showAgain(task.id, notice)
      : { task: task.id, mark: "", notice, left: nothingLeft };
  }

  /**
   * Runs the message again in a new branch, unless this request is a retry or `planRegeneration`
   * chooses to show an existing answer (rule S4).
   */
  private async regenerate(task: TaskRecord, earlierTasks: readonly TaskRecord[]): Promise<Taken> {
    const { state } = this.ports;
    const { tryDigest } = this.asked;
    const [existingTask] = tryDigest
      ? findTasksByDigest(state, this.request(tryDigest).sender.digest)
      : [];
    if (existingTask !== undefined) {
      const { notice } = readChatMessage(state, existingTask.id);
      return { task: existingTask.id, mark: "", notice, left: nothingLeft };
    }

    const tries = [...earlierTasks.filter(({ id }) => id !== task.id), task];
    const { task: reusedTask, notice } = planRegeneration(state, tries);
    if (reusedTask !== undefined)
      return this.showAgain(reusedTask, notice ?? readChatMessage(state, reusedTask).notice);
    return this.open(
      this.findPositionBefore({ task }),
      tryDigest ?? tries.map(({ id }) => id).join(),
      notice,
    );
  }

  /**
   * Makes an existing task the chat's head, so that its answer is shown without running it again.
   */
  protected async showAgain(task: string, notice: string | undefined): Promise<Taken> {
    const shownAgain = { task, ...(notice === undefined ? {} : { notice }) };
    await this.ports.commands.write({
      type: "ChangeChat",
      chat: this.chat.key,
      head: task,
      shownAgain,
    });
    return { task, mark: "", notice, left: nothingLeft };
  }

  /** Opens a task, in the same conversation or in a new branch (rule S2). */
  protected async open(
    { after, history: missingHistory, route, keepsOthers = false }: Position,
    digestSalt?: string,
    notice?: string,
  ): Promise<Taken> {
    const { state } = this.ports;
    const { chat, head, sent, plainMessage: said } = this;
    // `opened` is the position (`place`) of the conversation's newest task.
    const continuesBranch =
      after !== undefined && state.conversation(after.conversation)?.opened === after.place;
    const branchPoint =
      after === undefined || continuesBranch ? undefined : await findBranchPoint(state, after);
    const upTo = (branchPoint ?? (after && state.conversation(after.conversation)))?.events ?? 0;
    const plan = route && (await planShape(this.ports, chat, this.asked.messages, route, upTo));
    const history = plan?.imported.map(wrapImported) ?? missingHistory;
    const firstUserMessage = history.find(({ by }) => by === "user") ?? said;
    const position: ChatPlace = {
      ...chat.names(firstUserMessage.imported?.events[0]?.text ?? getTaskInput([firstUserMessage])),
      message: sent.id,
      form: encodeMessageForm(sent, said, history),
      ...(head === undefined ? {} : { head: head.id }),
      ...(notice === undefined ? {} : { notice }),
      ...(branchPoint && { after: branchPoint }),
      ...(plan && { shape: plan.shape }),
    };
    // If an agent with instructions is still working on the previous message, the new one steers
    // that work instead of waiting behind it.
    const steers =
      continuesBranch &&
      route?.isNext !== false &&
      after.phase !== "ended" &&
      isInstructed(state, after);
    const target = continuesBranch
      ? { conversation: after.conversation, ...(steers ? { whenBusy: "steer" as const } : {}) }
      : {};
    const latest = chat.record()?.open === 0 ? [] : chat.latest();
    const openQuestionsByTask = new Map(
      latest
        .filter((one) => this.questionOf(one) !== undefined)
        .map((one) => [one.id, listOpenAsked(state, one)]),
    );
    const otherVersions = await chooseOtherVersions(
      state,
      chat.otherVersions(after),
      ({ phase }) => !continuesBranch && !keepsOthers && phase !== "ended",
    );
    const task = await this.request(digestSalt, position, otherVersions).submit(
      target,
      after === undefined || plan ? history : [...this.listContextAfter(after), ...history],
      continuesBranch ? after.id : undefined,
    );
    // The conversation may have taken the message as the answer to an `inChat` question of an
    // earlier task. `task` is then that earlier task.
    const openBefore = openQuestionsByTask.get(task) ?? [];
    const question = findAnswered(state, openBefore) ?? openBefore[0];
    if (question === undefined)
      return { task, mark: "", notice, warnings: plan?.warnings, left: nothingLeft };
    return this.recordReply(task, this.buildReply(question));
  }

  /**
   * Returns what agents must be told before the new message: the system messages, which a server
   * may send with each request, if they have changed, and earlier messages that no agent has read.
   */
  private listContextAfter(after: TaskRecord): readonly PlainChatMessage[] {
    const { state } = this.ports;
    const system = filterSystemMessages(this.asked.said);
    return [
      ...(system.length === 0 || hasSystemMessages(state, after, system) ? [] : system),
      ...findUnheardMessages(state, after),
    ];
  }

  /**
   * The question that the message is taken to answer. A report's unseen question holds up no message,
   * because the next answer ends with it.
   */
  protected async findQuestion(): Promise<readonly [TaskRecord, AskedQuestion] | undefined> {
    const { asking, asked, chat } = this;
    const session = new Session(this.ports, this.caller);
    for (const task of asking.filter((one) => chat.shows(one))) {
      const own = this.questionOf(task);
      if (own !== undefined && (!isReport(task) || this.hasSeen(task, own))) return [task, own];
      const question = await findBackgroundQuestion(session, chat.user, task, asked.said);
      if (question !== undefined) return [task, question];
    }
    return undefined;
  }

  protected hasSeen(task: TaskRecord, question: Question): boolean {
    const { state } = this.ports;
    const { said, parentId } = this.asked;
    if (!hasHistory(said)) {
      if (parentId === undefined) return !isReport(task);
      return (this.chat.task(parseAnswerId(parentId ?? "") ?? "")?.place ?? 0) >= task.place;
    }
    const ids = listUiIds(state, task, question);
    if (said.some(({ asks }) => asks?.some((id) => ids.includes(id)))) return true;
    // A route may remove all calls from its messages, but it keeps the text that came with one.
    const { question: repeated, complaint } = readChatMessage(state, task.id).replies?.at(-1) ?? {};
    const shown = said.findLast(({ by }) => by === "assistant")?.text ?? "";
    return repeated === question.id && complaint !== undefined && shown.includes(complaint);
  }

  /** Finds an open question of the task that the sender may answer. */
  protected questionOf(task: TaskRecord): AskedQuestion | undefined {
    if (task.phase === "ended" || !this.chat.shows(task)) return undefined;
    const session = new Session(this.ports, this.caller);
    return [...listQuestions(this.ports.state, task)].find(
      ([question]) => question.isOpen && session.mayAnswer(question, this.chat.user),
    )?.[0];
  }

  private buildReply({ id: question }: AskedQuestion): ChatReply {
    const { sent, plainMessage: said } = this;
    const { state } = this.ports;
    const open = (this.head === undefined ? [] : listOpenQuestions(state, this.head))
      .slice(0, STORED_QUESTION_IDS_MAX)
      .map(({ id }) => id);
    return {
      message: sent.id,
      form: encodeMessageForm(sent, said, [], { open, at: state.meta().at }),
      text: said.text,
      question,
    };
  }

  /** Answers the question with this message, or shows it if the sender has not seen it. */
  protected async reply(task: TaskRecord, question: AskedQuestion): Promise<Taken> {
    const reply = this.buildReply(question);
    if (isBackgroundId(question.id) || this.hasSeen(task, question))
      return this.passReply(task, question, reply);
    // With `asks`, the chat UI still shows an earlier question, which somebody else has answered.
    const { asks } = this.asked.said.findLast(({ by }) => by === "assistant") ?? {};
    return this.recordReply(task.id, { ...reply, complaint: asks ? OVERTAKEN : UNSEEN });
  }

  /** The message is recorded first, so that a retry finds it and never opens a task. */
  private async passReply(
    task: TaskRecord,
    question: AskedQuestion,
    reply: ChatReply,
  ): Promise<Taken> {
    const result = await this.recordReply(task.id, reply);
    const { complaint } = await this.request().answer(task, question);
    return complaint === undefined ? result : this.recordReply(task.id, { ...reply, complaint });
  }

  /**
   * Handles a reply that is sent again. It must be unchanged and the task's latest. If an earlier
   * try recorded it but did not get to answer the question, the question is answered now.
   */
  protected async repeatReply(task: TaskRecord, reply: ChatReply): Promise<Taken> {
    const { state } = this.ports;
    const { text } = this.plainMessage;
    if (
      (reply.text !== text && !wasRedacted(state, task.id, text)) ||
      readChatMessage(state, task.id).replies?.at(-1)?.message !== reply.message
    )
      throw new TriadError("TRIAD_BAD_REQUEST", NO_EDIT);
    if (this.replacedMessage !== undefined)
      await this.ports.commands.write({ type: "ChangeChat", chat: this.chat.key, head: task.id });
    const question = listAllQuestions(state, task).find(({ id }) => id === reply.question);
    if (question?.isOpen && reply.complaint === undefined)
      return this.passReply(task, question, this.buildReply(question));
    return { ...getAnswerMessage(this.ports, task.id, reply), left: nothingLeft };
  }

  private async recordReply(task: string, reply: ChatReply): Promise<Taken> {
    await this.ports.commands.write({
      type: "ChangeChat",
      chat: this.chat.key,
      reply: { task, ...reply },
    });
    return { ...getAnswerMessage(this.ports, task, reply), left: nothingLeft };
  }
}
