/**
 * Most chat protocols send the whole history with each request, and have no notion of a task. This
 * file finds the task for such a request: a new one in the right conversation, or an existing one
 * that waits for an answer.
 *
 * - C1: A chat continues a conversation only if its previous task is known (earlier-task.ts) and is
 *   the newest of that conversation. Otherwise the history is copied into a new conversation. That
 *   loses the facts, but keeps out other users' chats and messages that the user has edited away.
 * - C2: A retried request gets the same task, at every coordinator
 *   (rules/state/conversations/requests.ts).
 * - C3: No message is dropped. A message that can no longer answer a question opens a task, and
 *   agents are told about system messages that have changed.
 * - C4: A message steers the previous task, if an agent with instructions is still working on it
 *   (unfinished-task.ts).
 * - C5: In a chat with an id, the same message after the same history asks for another answer. That
 *   never silently repeats a tool call (regenerated.ts).
 * - C6: A new conversation of a chat with an id inherits the idempotency keys of the earlier ones.
 *   So a client that shortens its history does not cause a payment to be made twice.
 * - C7: A message answers only a question that its sender has seen.
 */

import { type RequestSender, TriadError } from "@triad/protocol";
import { SEEN_QUESTIONS_MAX } from "@triad/protocol/internal";
import { checkSpeakers } from "../../api/access/chat-rules.ts";
import type { SubmitRequest } from "../../api/requests/api.ts";
import { listChatQuestions } from "../../leader/questions/chat-answer.ts";
import { skipLaterReports } from "../../rules/state/conversations/conversation-order.ts";
import { isReport } from "../../rules/state/records/background-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { listAnswerIds, type Question, toQuestion } from "../parts/questions.ts";
import { Session } from "../session/session.ts";
import {
  type AskedQuestion,
  findAnswered,
  findAnsweredInChat,
  findClosedQuestion,
  findQuestion,
  gotAnswer,
  isLastQuestionOver,
  listOpenAsked,
  listShownQuestions,
} from "./asked-before.ts";
import { findBackgroundQuestion, listBackgroundQuestions } from "./background-questions.ts";
import { storeFiles } from "./chat-files.ts";
import {
  ChatDigests,
  type ChatRequest,
  hasHistory,
  type PlainChatMessage,
  resolveChatNames,
} from "./chat-request.ts";
import { type Earlier, findEarlierTask, findTasksByDigest } from "./earlier-task.ts";
import {
  filterSystemMessages,
  findUnheardMessages,
  hasSystemMessages,
  locateUserMessages,
  readHistory,
  toObservations,
} from "./history.ts";
import { isOwnTask, recordTaskOpener } from "./own-task.ts";
import { planRegeneration } from "./regenerated.ts";
import { isTaskInput } from "./sent-text.ts";
import { findUnfinishedTask, isInstructed } from "./unfinished-task.ts";

export interface ChatTask {
  readonly task: string;
  /**
   * The question that the request has answered. Only what comes after its answer belongs to this
   * request.
   */
  readonly answered?: string | undefined;
  /** Why the answer was rejected. The question is asked again, with this message. */
  readonly complaint?: string | undefined;
  /** A note that the user must see before the answer. */
  readonly notice?: string | undefined;
  /** Call this if the connection breaks before the answer is complete. */
  readonly left: () => Promise<void>;
}

/** The prefix of the id of every answer that came as a chat message. */
const FROM_CHAT = "chat ";
/** An answer's id has this many hex digits from each of its two digests. */
const ID_HEX_DIGITS = 32;
const TEXT_ONLY = "Answer this question in words, and send your file again afterwards:";
export const OVERTAKEN = "Your message answers a question that is over. This one is open now:";

/** @throws TriadError if the request is rejected */
export async function takeChat(ports: AdapterPorts, request: ChatRequest): Promise<ChatTask> {
  await ports.reads.current();
  return new ChatMessage(ports, request).take();
}

/**
 * Finds or opens the task for one request. A stored chat finds the task itself, and uses only
 * `sender`, `answer` and `submit` (ai-sdk/stored/stored-message.ts).
 */
export class ChatMessage {
  private readonly ports: AdapterPorts;
  private readonly request: ChatRequest;
  private readonly session: Session;
  private readonly digests: ChatDigests;
  /**
   * The hashes under which the task is recorded. `digest` covers the whole request, and identifies
   * a retry (rule C2). `chat` covers the chat's messages, so that a later request can find the task
   * from its history. `repeats` says that the request may be a retry.
   */
  readonly sender: RequestSender;
  /** The last task of the same message or chat. A new one inherits its idempotency keys. */
  private keySourceTaskId: string | undefined;
  /** The position of the agent's last message, or -1. */
  private readonly lastAnswerIndex: number;
  /**
   * The id under which this message is recorded if it answers a question. `ofChat` identifies the
   * chat up to this message, and `whole` adds the digest of the request.
   */
  private readonly answerId: { readonly ofChat: string; readonly whole: string };

  constructor(ports: AdapterPorts, request: ChatRequest) {
    const { caller, said: messages, after, repeats, idempotencyKey } = request;
    checkSpeakers(caller, messages);
    this.ports = ports;
    this.request = request;
    this.session = new Session(ports, caller);
    this.digests = new ChatDigests(request, ports.sha256);
    this.lastAnswerIndex = messages.findLastIndex(({ by }) => by === "assistant");
    const legacyDigest = this.digests.wholeByKey();
    const digest =
      ports.state.request(legacyDigest) !== undefined ? legacyDigest : this.digests.whole();
    const chat = this.digests.chat(messages, after);
    this.sender = {
      digest,
      chat,
      ...(repeats || idempotencyKey !== undefined ? { repeats: true as const } : {}),
    };
    const ofChat = `${FROM_CHAT}${chat.slice(0, ID_HEX_DIGITS)}`;
    this.answerId = { ofChat, whole: `${ofChat}${digest.slice(0, ID_HEX_DIGITS)}` };
  }

  /** Finds or opens the task, by the rules above. */
  async take(): Promise<ChatTask> {
    const { state } = this.ports;
    const tries = this.listTasksOfSameMessage();
    const { task, notice } = planRegeneration(state, tries);
    this.keySourceTaskId = tries.at(-1)?.id;
    if (task === undefined) return { ...(await this.handleNewMessage()), notice };
    // A client that lost its connection has not seen the answer yet, so it gets no notice.
    const isReconnect =
      state
        .request(this.sender.digest)
        ?.tasks.some((one) => one.task === task && one.isLeft === true) === true;
    await this.session.note(this.sender.digest, task);
    return { ...this.toChatTask(task), notice: isReconnect ? undefined : notice };
  }

  /**
   * The earlier tasks of this same message (rule C5). None if the client sends an idempotency key,
   * because the key alone then decides which requests are the same.
   */
  private listTasksOfSameMessage(): readonly TaskRecord[] {
    const { ports, request, sender } = this;
    const isRetry = request.repeats && ports.state.request(sender.digest) !== undefined;
    if (
      resolveChatNames(request).chat === undefined ||
      request.idempotencyKey !== undefined ||
      isRetry
    )
      return [];
    // The digest also leads to a task whose question this message has answered.
    const wasOpenedByMessage = (task: TaskRecord): boolean =>
      isTaskInput(ports.state, task.id, getTaskInput(request.said)) && !this.hasAnswered(task);
    return findTasksByDigest(ports.state, sender.chat).filter(wasOpenedByMessage);
  }

  private async handleNewMessage(): Promise<ChatTask> {
    const { ports, request, digests, sender, answerId } = this;
    const { state } = ports;
    if (request.after !== undefined) return this.continueAfterResponse(request.after);
    const isRepeatedIn = (task: TaskRecord): boolean =>
      sender.repeats === true && listAnswerIds(state, task).includes(answerId.whole);
    const earlier = findEarlierTask(
      { state, request, digests, isRepeatedIn },
      this.lastAnswerIndex,
    );
    return (
      (earlier && (await this.answerInBackground(earlier.task))) ??
      (await this.continueUnfinished(earlier)) ??
      this.answerOrOpen(earlier)
    );
  }

  /** Returns undefined unless the message answers a background question after the task's answer. */
  private async answerInBackground(task: TaskRecord): Promise<ChatTask | undefined> {
    const { request, session } = this;
    const question =
      this.findAnsweredInBackground(task) ??
      (await findBackgroundQuestion(session, resolveChatNames(request).user, task, request.said));
    return question && this.answer(task, question);
  }

  /** The background question that an earlier try of this message has answered. */
  private findAnsweredInBackground(task: TaskRecord): AskedQuestion | undefined {
    const { state } = this.ports;
    return listBackgroundQuestions(state, task).findLast(
      ({ question }) => !question.isOpen && this.isAmong(state.task(question.task)?.resolutions),
    )?.question;
  }

  /**
   * Continues the conversation of a previous message whose answer the chat lacks. Returns undefined
   * if the chat has that answer, or if the previous message's task is not known.
   */
  private async continueUnfinished(earlier: Earlier | undefined): Promise<ChatTask | undefined> {
    const { ports, request, digests } = this;
    const previousUserIndex = request.said.slice(0, -1).findLastIndex(({ by }) => by === "user");
    if (
      earlier !== undefined &&
      (previousUserIndex < this.lastAnswerIndex || this.isAnswer(earlier))
    )
      return undefined;
    const unfinished = await findUnfinishedTask(ports, request, digests, previousUserIndex);
    if (unfinished === undefined) return undefined;
    const question = findQuestion(ports.state, unfinished);
    const openBefore = listOpenAsked(ports.state, unfinished);
    const task = await this.continueConversation(
      unfinished,
      Math.max(previousUserIndex, this.lastAnswerIndex),
    );
    // The conversation has taken the message as the answer to a question with `inChat`.
    if (task === unfinished.id && question !== undefined)
      return toAnsweredTask(unfinished, findAnswered(ports.state, openBefore) ?? question);
    return task === undefined ? undefined : this.toContinuedTask(task, unfinished);
  }

  /**
   * Whether this message is the answer to the question that the chat shows: the question is still
   * open, or this message or an equal text has already answered it. A chat never answers a
   * reviewer's question.
   */
  private isAnswer({ task, question }: Earlier): boolean {
    return (
      question !== undefined &&
      question.answeredBy !== "staff" &&
      (question.isOpen ||
        this.hasAnswered(task) ||
        gotAnswer(this.ports.state, question, this.answerText()))
    );
  }

  private async answerOrOpen(earlier: Earlier | undefined): Promise<ChatTask> {
    if (earlier?.question === undefined) return this.open(earlier?.task);
    const { state } = this.ports;
    const { task, question } = earlier;
    const shown = this.request.said[this.lastAnswerIndex];
    // If this message is sent again, another question of the same assistant message may be open.
    const answered = this.hasAnswered(task) ? findClosedQuestion(state, task, shown) : undefined;
    // A "yes" to a question that somebody else has answered must not approve another one.
    if (answered === undefined && isLastQuestionOver(state, task, shown)) {
      await this.session.note(this.sender.chat, task.id);
      return { ...toAnsweredTask(task, question), complaint: OVERTAKEN };
    }
    if (this.isAnswer(earlier)) return this.answer(task, answered ?? question);
    if (question.answeredBy === "staff") return this.open(task);
    // Rule C3: the question is closed, so the message opens a task. If the chat had given another
    // answer, this message edits that answer, and must begin a new conversation.
    const isEdit = listAnswerIds(state, task).some((id) => id.startsWith(FROM_CHAT));
    // Follows C4.
    const steers = resolveChatNames(this.request).chat !== undefined && isInstructed(state, task);
    return this.open((task.phase === "ended" || steers) && !isEdit ? task : undefined);
  }

  /** Handles a request that has no history, and only names the response that it follows. */
  private async continueAfterResponse({
    task: id,
    answers,
  }: NonNullable<ChatRequest["after"]>): Promise<ChatTask> {
    const { state } = this.ports;
    const { request } = this;
    const task = state.task(id);
    if (
      task === undefined ||
      !isOwnTask(this.ports, request.caller, resolveChatNames(request).user, task)
    )
      throw new TriadError("TRIAD_TASK_NOT_FOUND", `no task ${id}`);
    const answered = await this.answerInBackground(task);
    if (answered !== undefined) return answered;
    const question = findQuestion(state, task);
    if (question !== undefined && this.hasAnswered(task)) return this.answer(task, question);
    if (question?.isOpen !== true) return this.open(task, () => readHistory(this.ports, task));
    // A "yes" to an earlier question must not approve this one.
    const isOvertaken = answers !== undefined && answers < listAnswerIds(state, task).length;
    return isOvertaken
      ? { ...toAnsweredTask(task, question), complaint: OVERTAKEN }
      : this.answer(task, question);
  }

  private hasAnswered(task: TaskRecord): boolean {
    return (
      this.isAmong(listAnswerIds(this.ports.state, task)) ||
      this.findAnsweredInBackground(task) !== undefined
    );
  }

  private isAmong(answerIds: readonly string[] = []): boolean {
    return answerIds.some((id) => id.startsWith(this.answerId.ofChat));
  }

  /** The ids of the conversation's `inChat` questions that this message may answer (rule C7). */
  private listSeenQuestions(conversation: string): readonly string[] {
    const { hasSeen = (task, question) => this.hasShown(task, question) } = this.request;
    return [...listChatQuestions(this.ports.state, conversation)]
      .map(({ task, address, effect }) => ({ task, question: toQuestion(address, effect) }))
      .filter(({ task, question }) => hasSeen(task, question))
      .slice(0, SEEN_QUESTIONS_MAX)
      .map(({ question }) => question.id);
  }

  /** Such a chat has no message for a report. It gets a report's question as a background question. */
  private hasShown(task: TaskRecord, { id }: Question): boolean {
    const { said, hasPage } = this.request;
    if (isReport(task)) return false;
    const isIn = (message: PlainChatMessage): boolean =>
      hasPage
        ? message.asks?.includes(id) === true
        : [...listShownQuestions(this.ports.state, task, message)].some((one) => one.id === id);
    return !hasHistory(said) || said.some((one) => one.by === "assistant" && isIn(one));
  }

  /**
   * Joins the user's messages since the question. There may be several, or the same one twice after
   * an error. Earlier messages with a file are skipped, because they were rejected.
   */
  private answerText(): string {
    const since = this.request.said.slice(this.lastAnswerIndex + 1);
    const texts = since.flatMap(({ by, text, files }, at) =>
      by === "user" && text !== "" && (files === undefined || at === since.length - 1)
        ? [text]
        : [],
    );
    return [...new Set(texts)].join("\n");
  }

  /**
   * Submits this message as the question's answer, unless the question is closed or this is a
   * retry.
   */
  async answer(task: TaskRecord, question: AskedQuestion): Promise<ChatTask> {
    await this.session.note(this.sender.chat, task.id);
    if (!question.isOpen || this.hasAnswered(task)) return toAnsweredTask(task, question);
    if (this.request.said.at(-1)?.files !== undefined) return this.answerWithFiles(task, question);
    const complaint = await this.session.answer(
      question,
      this.answerText(),
      this.answerId.whole,
      resolveChatNames(this.request).user,
    );
    return { ...toAnsweredTask(task, question), complaint };
  }

  /**
   * An answer can't hold files, but a conversation can. So the message is submitted to the
   * conversation, which takes it as the answer if the question has `inChat`.
   */
  private async answerWithFiles(task: TaskRecord, question: AskedQuestion): Promise<ChatTask> {
    const { task: asker, asked: step, member, n } = question;
    if (this.ports.state.effect(asker, step, member, n)?.answer?.inChat !== true)
      return { ...toAnsweredTask(task, question), complaint: TEXT_ONLY };
    const openBefore = listOpenAsked(this.ports.state, task);
    const taskId = await this.submit({ conversation: task.conversation }, [], task.id, false);
    if (taskId !== task.id) return this.toChatTask(taskId);
    return toAnsweredTask(task, findAnswered(this.ports.state, openBefore) ?? question);
  }

  /** @param unsent what was said before the messages of the request */
  private async open(
    earlier: TaskRecord | undefined,
    unsent: () => Promise<readonly PlainChatMessage[]> = async () => [],
  ): Promise<ChatTask> {
    const task = await this.continueConversation(earlier, this.lastAnswerIndex);
    if (task !== undefined && earlier !== undefined) return this.toContinuedTask(task, earlier);
    return this.toChatTask(await this.beginConversation(await unsent()));
  }

  /** The conversation may have given the message to a task that asks with `inChat`. */
  private toContinuedTask(id: string, earlier: TaskRecord): ChatTask {
    const task = this.ports.state.task(id);
    if (task === undefined || task.place > earlier.place) return this.toChatTask(id);
    const question = findAnsweredInChat(this.ports.state, task);
    return question === undefined ? this.toChatTask(id) : toAnsweredTask(task, question);
  }

  /** Opens a task in a new conversation, which inherits the chat's idempotency keys (rule C6). */
  private async beginConversation(unsent: readonly PlainChatMessage[]): Promise<string> {
    const id = this.digests.id();
    const latest = id === undefined ? undefined : findTasksByDigest(this.ports.state, id).at(-1);
    this.keySourceTaskId = latest?.id ?? this.keySourceTaskId;
    const task = await this.submit({}, [...unsent, ...this.request.said.slice(0, -1)]);
    if (id !== undefined) await this.session.note(id, task);
    return task;
  }

  private toChatTask(task: string): ChatTask {
    return { task, left: () => this.session.left(this.sender.digest, task) };
  }

  /**
   * Opens a task in the conversation of `earlier` (rule C1). Returns undefined if that conversation
   * already has a newer task.
   * @param lastKnownIndex the position of the last message that the conversation has
   */
  private async continueConversation(
    earlier: TaskRecord | undefined,
    lastKnownIndex: number,
  ): Promise<string | undefined> {
    const { state } = this.ports;
    const { said: messages } = this.request;
    if (earlier === undefined) return undefined;
    const last = skipLaterReports(state, earlier);
    if (state.conversation(last.conversation)?.opened !== last.place) return undefined;
    const system = filterSystemMessages(messages.slice(0, lastKnownIndex + 1));
    // Follows C3.
    const changedSystemMessages =
      system.length === 0 || hasSystemMessages(state, earlier, system) ? [] : system;
    const history = [
      ...changedSystemMessages,
      ...findUnheardMessages(state, earlier),
      ...messages.slice(lastKnownIndex + 1, -1),
    ];
    const steers = earlier.phase !== "ended" && isInstructed(state, earlier); // Follows C4.
    try {
      const task = await this.submit(
        { conversation: earlier.conversation, ...(steers ? { whenBusy: "steer" } : {}) },
        history,
        last.id,
      );
      if (steers) await this.session.note(this.digests.asked(messages), task);
      return task;
    } catch (error) {
      // Another request has continued the same chat at this moment.
      if (error instanceof TriadError && error.code === "TRIAD_TASK_CONFLICT") return undefined;
      throw error;
    }
  }

  /**
   * Stores the message's files and submits it. Returns the id of the new task, or of an existing
   * task if the conversation takes the message as the answer to that task's question.
   * @param history the earlier messages that the conversation lacks
   * @param follows the task that must still be the conversation's newest
   * @throws TriadError TRIAD_TASK_CONFLICT if another task has followed it first
   */
  async submit(
    target: Pick<SubmitRequest, "conversation" | "whenBusy">,
    history: readonly PlainChatMessage[],
    follows?: string,
    namesAgent = true,
  ): Promise<string> {
    const { said: messages, agent, caller } = this.request;
    const { user = caller.name } = resolveChatNames(this.request);
    const input = getTaskInput(messages);
    const newFiles = messages.at(-1)?.files ?? [];
    const historyFiles = history.flatMap(({ by, files = [] }) => (by === "user" ? files : []));
    const files = await storeFiles(this.ports, caller, caller.user ?? user, newFiles, historyFiles);
    const attached = [...historyFiles, ...newFiles].filter((file) => files.has(file));
    const observations = toObservations(history, attached);
    const submitRequest = {
      input,
      ...target,
      observations,
      ...(files.size === 0 ? {} : { files: attached.flatMap((file) => files.get(file) ?? []) }),
      ...(agent === undefined || !namesAgent ? {} : { to: agent }),
      ...(user === undefined ? {} : { user }),
    };
    const { place, otherVersions } = this.request;
    const sender = {
      ...this.sender,
      ...(follows === undefined ? {} : { follows }),
      ...(target.conversation && { seenQuestions: this.listSeenQuestions(target.conversation) }),
      ...(place === undefined ? {} : { place }),
      ...(otherVersions && { otherVersions }),
      ...(this.keySourceTaskId !== undefined && { regenerates: this.keySourceTaskId }),
    };
    const task = await this.session.open(submitRequest, sender, {
      history: locateUserMessages(history, observations, attached),
      isChat: true,
      hasPage: this.request.hasPage === true,
      imported: history.flatMap(({ imported }) => imported ?? []),
      serverFacts: this.request.facts,
    });
    if (task !== follows) await recordTaskOpener(this.ports, caller, task);
    return task;
  }
}

/**
 * A task needs a text as its input. For a message without text, the names of its files are used.
 */
export function getTaskInput(chatMessages: readonly PlainChatMessage[]): string {
  const { text = "", files = [] } = chatMessages.at(-1) ?? {};
  return text.trim() === "" ? files.map(({ name }) => name).join(", ") : text;
}

/**
 * The result for a message that has answered a question. Repeating an answer changes nothing, so a
 * broken connection need not be recorded.
 */
const toAnsweredTask = (task: TaskRecord, question: AskedQuestion): ChatTask => ({
  task: task.id,
  answered: question.id,
  left: async () => undefined,
});
