/**
 * Finds the approvals and tool results in the messages that the browser (the `page`) has sent, and
 * passes each to its question. They are matched only by the ids of open questions, so a browser can
 * neither invent a call nor change one.
 */
import { cutWithMark, type Json, limits, TriadError } from "@triad/protocol";
import { isUniqueCallId } from "@triad/protocol/internal";
import { approvesTool } from "../../leader/questions/waiting-view.ts";
import { waitsForOutsideEvent } from "../../rules/state/conversations/conversation-order.ts";
import { hasRoute } from "../../rules/state/features/chats/chat-store.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import {
  isBackgroundId,
  listAllQuestions,
  listBackgroundQuestions,
} from "../chats/background-questions.ts";
import { isApproval, listOpenQuestions, type Question } from "../parts/questions.ts";
import type { Session } from "../session/session.ts";
import type { AnswerMessage } from "./chunks/answer-message.ts";
import { createPortableId, readMark, removeMark } from "./chunks/ui-ids.ts";
import { type GivenAnswer, readAnswers, type SentMessage, type UiRequest } from "./ui-messages.ts";

interface Match {
  readonly task: string;
  readonly question: Question;
  readonly given: GivenAnswer;
}

export class UiAnswers {
  private readonly session: Session;
  private readonly user: string | undefined;
  private readonly tasks: readonly TaskRecord[];
  private readonly request: UiRequest;

  /** @param tasks the chat's latest tasks, the oldest first */
  constructor(
    session: Session,
    user: string | undefined,
    tasks: readonly TaskRecord[],
    request: UiRequest,
  ) {
    this.session = session;
    this.user = user;
    this.tasks = tasks;
    this.request = request;
  }

  /**
   * Handles a request that has no new message, and only answers questions of `continued`.
   * @throws TriadError if one of these answers is rejected
   */
  async continueMessage(continued: SentMessage): Promise<AnswerMessage> {
    const { state } = this.session.ports;
    const matches = this.match([continued], (task) => listAnswerable(state, task));
    for (const match of matches) {
      const rejection = await this.submitAnswer(match);
      if (rejection !== undefined) throw new TriadError("TRIAD_ANSWER_INVALID", rejection);
    }
    await this.passAll();
    const listAll = (task: TaskRecord): readonly Question[] => listAllQuestions(state, task);
    // An earlier request, or somebody else, may have answered them all.
    const first = matches[0] ?? this.match([continued], listAll).at(-1);
    if (first !== undefined)
      return {
        task: first.task,
        answered: first.question.id,
        mark: readMark(first.given.id),
        continued,
      };
    const latest = this.tasks.at(-1);
    if (latest !== undefined && this.request.route === undefined)
      return { task: latest.id, answered: "", mark: "", continued };
    throw new TriadError(
      "TRIAD_TASK_NOT_FOUND",
      "The question of this chat is not known. It may have been removed.",
    );
  }

  /**
   * Passes on the answers in all messages. The browser resends its earlier messages with every
   * request, so a rejected answer in them does not fail the request. Its question stays open.
   * @returns whether any question was answered
   */
  async passAll(): Promise<boolean> {
    const { session, user } = this;
    const { state } = session.ports;
    let hasAnswered = false;
    for (const match of this.match(this.request.messages, (task) => listAnswerable(state, task))) {
      const isUsable = match.given.kind !== "error" || isBrowserCall(state, match.question);
      if (
        isUsable &&
        session.mayAnswer(match.question, user) &&
        (await this.submitAnswer(match)) === undefined
      )
        hasAnswered = true;
    }
    return hasAnswered;
  }

  /**
   * Declines the open approvals, and fails the open calls of browser tools. As in the AI SDK, a new
   * message to a route replaces them. A typed message never approves a call.
   */
  async declineCalls(isMeant: (question: Question) => boolean): Promise<void> {
    const { session, user } = this;
    const { state } = session.ports;
    for (const question of this.tasks.flatMap((task) => listOpenQuestions(state, task))) {
      if (!isAboutCall(state, question) || !session.mayAnswer(question, user)) continue;
      if (!isMeant(question)) continue;
      const value = isBrowserCall(state, question)
        ? { error: "The page has not answered this call." }
        : "no";
      await session.answer(question, value, session.digest(question.id), user, true);
    }
  }

  /**
   * Cancels each task that waits for a browser tool whose call is no longer in the messages, as
   * after "New chat". No model is asked, and nothing is undone. A task that also has a question for
   * another user keeps waiting, but a question for a reviewer ends with it.
   * @returns whether a task was cancelled
   */
  async endDroppedWaits(): Promise<boolean> {
    const { commands } = this.session.ports;
    const dropped = this.tasks.filter((task) => this.isDropped(task));
    for (const { id } of dropped) {
      await commands.write({
        type: "EndTask",
        task: id,
        status: "cancelled",
        error: {
          code: "TRIAD_INTERRUPTED",
          message: "the page no longer has the call that it was to run",
        },
        keepsWork: true,
        assign: [],
      });
    }
    return dropped.length > 0;
  }

  private isDropped(task: TaskRecord): boolean {
    const { session, user, request: asked } = this;
    const { state } = session.ports;
    const open = listOpenQuestions(state, task);
    if (
      !open.some((question) => isBrowserCall(state, question)) ||
      !waitsForOutsideEvent(state, task)
    ) {
      return false;
    }
    const sentCallIds = new Set(
      asked.messages.flatMap(({ parts }) => parts.map((part) => removeMark(part.toolCallId ?? ""))),
    );
    return open.every(
      (question) =>
        isAboutCall(state, question) &&
        session.mayAnswer(question, user) &&
        !listUiIds(state, task, question).some((id) => sentCallIds.has(id)),
    );
  }

  private match(
    messages: readonly SentMessage[],
    list: (task: TaskRecord) => readonly Question[],
  ): readonly Match[] {
    const answers = new Map(messages.flatMap(readAnswers).map((one) => [removeMark(one.id), one]));
    if (answers.size === 0) return [];
    return this.tasks.flatMap((task) =>
      list(task).flatMap((question) => {
        const [given] = listUiIds(this.session.ports.state, task, question).flatMap(
          (id) => answers.get(id) ?? [],
        );
        return given === undefined ? [] : [{ task: task.id, question, given }];
      }),
    );
  }

  /** Passes one answer on. Returns the reason if the answer is rejected. */
  private submitAnswer({ question, given }: Match): Promise<string | undefined> {
    const { session, user } = this;
    const value = toAnswerValue(session.ports.state, question, given);
    const expectsMessage = this.request.continued === undefined && !isBackgroundId(question.id);
    return session.answer(question, value, session.digest(question.id), user, expectsMessage);
  }
}

/** The open questions in the task's answer. */
const listAnswerable = (state: StateReader, task: TaskRecord): readonly Question[] => [
  ...listOpenQuestions(state, task),
  ...listBackgroundQuestions(state, task).flatMap(({ question }) =>
    question.isOpen ? question : [],
  ),
];

/** Whether the chat UI shows the question as a part of its call, and not as the tool `ask`. */
export function isAboutCall(state: StateReader, question: Question): boolean {
  const { task, asked: step, member, n } = question;
  const { toolCall } = state.effect(task, step, member, n) ?? {};
  return toolCall !== undefined && (isApproval(state, question) || isBrowserCall(state, question));
}

/** The ids by which the chat UI may know a question. */
export const listUiIds = (
  state: StateReader,
  task: TaskRecord,
  question: Question,
): readonly string[] => [
  question.id,
  createPortableId(task.id, question.id),
  findSharedId(state, task, question),
];

/**
 * With `client.streamChat`, the UI knows a browser tool's call by the id that the model gave it.
 */
function findSharedId(state: StateReader, task: TaskRecord, question: Question): string {
  const { kind, toolCall = "" } =
    state.effect(question.task, question.asked, question.member, question.n) ?? {};
  return kind === "browser" && hasRoute(state, task) && isUniqueCallId(toolCall)
    ? toolCall
    : question.id;
}

const isBrowserCall = (state: StateReader, { task, asked: step, member, n }: Question): boolean =>
  state.effect(task, step, member, n)?.kind === "browser";

/**
 * Converts what the browser has sent to the question's answer. A tool's result is wrapped in an
 * object, to tell it from a typed message, which can answer the same call.
 * @throws TriadError TRIAD_BAD_REQUEST
 */
function toAnswerValue(state: StateReader, question: Question, answer: GivenAnswer): Json {
  if (answer.kind === "click") {
    const reason = cutWithMark(answer.reason.trim(), limits.REASON_LENGTH_MAX);
    if (answer.isApproved) return "yes";
    return reason !== "" && mayPassReason(state, question) ? { no: reason } : "no";
  }
  if (isBrowserCall(state, question))
    return answer.kind === "error" ? { error: answer.error } : { output: answer.output };
  if (answer.kind === "error")
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      "A question needs an answer. Only a tool that runs in the browser can end with an error.",
    );
  // With `client.streamChat`, approvals are answered with buttons. If a tool output arrives for one
  // anyway, it is turned into a string, so that it can't change the call's arguments.
  const isText = removeMark(answer.id) !== question.id && isApproval(state, question);
  return isText ? JSON.stringify(answer.output) : answer.output;
}

/**
 * Whether the reason for a denial may be passed on. A model reads the reason, and the team's input
 * guardrails check it only for a tool's approval.
 */
function mayPassReason(state: StateReader, { task, asked: step, member, n }: Question): boolean {
  const effect = state.effect(task, step, member, n);
  return effect !== undefined && approvesTool(effect);
}
