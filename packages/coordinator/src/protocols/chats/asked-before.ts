/**
 * Finds out which question or output of a task a chat client is showing. Many clients send back
 * only the text of the last assistant message, so that text is compared with what the task has
 * asked and answered.
 */
import { bodyHead, isSleep, TriadError } from "@triad/protocol";
import { parseChatText } from "../../leader/questions/answer-check.ts";
import type { EffectRecord } from "../../rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { sha256 } from "../../sha256.ts";
import { type Question, toQuestion } from "../parts/questions.ts";
import { WAITS_FOR_REVIEWER } from "../parts/reviewer-questions.ts";
import type { PlainChatMessage } from "./chat-request.ts";

export interface AskedQuestion extends Question {
  readonly isOpen: boolean;
}

/** How many characters are compared of a long output or question that is stored in chunks. */
const COMPARED_LENGTH = 1_000;

/**
 * Makes texts comparable, because clients trim messages. A stream also shows more than the output,
 * so callers test for a substring.
 */
export const normalizeText = (text: string): string => text.replaceAll(/\s+/g, " ").trim();

/** Whether the message ends with the task's output, or has the beginning of a long one. */
export function isAnsweredWith({ phase, output }: TaskRecord, message: string): boolean {
  if (phase !== "ended" || output === null) return false;
  if (typeof output === "string") return normalizeText(message).endsWith(normalizeText(output));
  return normalizeText(message).includes(
    normalizeText(bodyHead(output.head)).slice(0, COMPARED_LENGTH),
  );
}

/** Whether the question's recorded answer equals the answer that this text would give. */
export function gotAnswer(
  state: StateReader,
  { task, asked: step, member, n }: Question,
  text: string,
): boolean {
  const effect = state.effect(task, step, member, n);
  try {
    if (effect?.outcome?.kind !== "returned") return false;
    const { value, body } = effect.outcome;
    const parsedAnswer = parseChatText(effect, text);
    return body === undefined
      ? value === parsedAnswer
      : body.ref === sha256(Buffer.from(parsedAnswer));
  } catch (error) {
    if (error instanceof TriadError && error.code === "TRIAD_ANSWER_INVALID") return false;
    throw error;
  }
}

/** The questions of the task and of its subagents, the latest first. */
export function* listQuestions(
  state: StateReader,
  { id, events }: TaskRecord,
): Generator<[AskedQuestion, EffectRecord]> {
  for (let n = events; n > 0; n--) {
    const event = state.taskEvent(id, n);
    if (event?.event !== "waiting" || event.effect === undefined) continue;
    const asker = { task: id, step: event.step, ...event.called, member: event.member };
    const effect = state.effect(asker.task, asker.step, asker.member, event.effect);
    // A sleep has a `waiting` event too. It is skipped, because a message that was taken as its
    // answer would be lost.
    if (effect === undefined || isSleep(effect)) continue;
    const question = toQuestion(asker, effect);
    // The record stays `asked` if its step ends without an answer.
    const isOpen = effect.state === "asked" && state.task(asker.task)?.step?.n === asker.step;
    // For a reviewer's question, a chat only sees the text WAITS_FOR_REVIEWER, and can't answer.
    if (question.answeredBy === "staff")
      yield [{ ...question, text: WAITS_FOR_REVIEWER, isOpen: false }, effect];
    else yield [{ ...question, isOpen }, effect];
  }
}

/**
 * The latest question of the task or of one of its subagents. An open question is preferred.
 * @param message must name the question by its id, or contain its text. If absent, any question
 *   counts
 */
export function findQuestion(
  state: StateReader,
  task: TaskRecord,
  message?: PlainChatMessage,
): AskedQuestion | undefined {
  let latestClosed: AskedQuestion | undefined;
  for (const question of listShownQuestions(state, task, message)) {
    if (question.isOpen) return question;
    if (message === undefined && question.answeredBy === "staff") continue;
    latestClosed ??= question;
  }
  return latestClosed;
}

/** The latest of the message's questions that a user has answered, or that has ended otherwise. */
export function findClosedQuestion(
  state: StateReader,
  task: TaskRecord,
  message: PlainChatMessage | undefined,
): AskedQuestion | undefined {
  for (const question of listShownQuestions(state, task, message))
    if (!question.isOpen && question.answeredBy !== "staff") return question;
  return undefined;
}

/**
 * Whether the message's last question has closed while an earlier one is open. A reply is meant for
 * the last one. A message with ids (`asks`) also keeps the questions that the chat has answered.
 */
export function isLastQuestionOver(
  state: StateReader,
  task: TaskRecord,
  message: PlainChatMessage | undefined,
): boolean {
  if (message === undefined || message.asks !== undefined) return false;
  const shown = [...listShownQuestions(state, task, message)].filter(
    ({ answeredBy }) => answeredBy !== "staff",
  );
  const open = shown.filter(({ isOpen }) => isOpen);
  // A closed question only seems to be shown if an open one contains its text.
  const last = shown.find(
    ({ isOpen, text }) =>
      isOpen || !open.some((one) => normalizeText(one.text).includes(normalizeText(text))),
  );
  return open.length > 0 && last?.isOpen === false;
}

/** The latest first. Ids (`asks`) decide if the protocol has them, and otherwise the text. */
export function* listShownQuestions(
  state: StateReader,
  task: TaskRecord,
  message: PlainChatMessage | undefined,
): Generator<AskedQuestion> {
  const messageText = message === undefined ? undefined : normalizeText(message.text);
  for (const [question, effect] of listQuestions(state, task)) {
    const text =
      effect.question === null && question.answeredBy !== "staff"
        ? effect.name
        : question.text.slice(0, effect.questionBody && COMPARED_LENGTH);
    if (message?.asks?.includes(question.id) ?? messageText?.includes(normalizeText(text)) ?? true)
      yield question;
  }
}

/** The task's open questions, the latest first. */
export const listOpenAsked = (state: StateReader, task: TaskRecord): readonly AskedQuestion[] =>
  [...listQuestions(state, task)].flatMap(([question]) => (question.isOpen ? question : []));

/**
 * Of the questions that were open before a message, returns the one that the message has answered.
 */
export function findAnswered(
  state: StateReader,
  openBefore: readonly AskedQuestion[],
): AskedQuestion | undefined {
  return openBefore.findLast(({ task, asked: step, member, n }) => {
    const effect = state.effect(task, step, member, n);
    return effect?.answer?.inChat === true && effect.state !== "asked";
  });
}

/** Of the task's questions with `inChat`, returns the one that was answered last. */
export function findAnsweredInChat(
  state: StateReader,
  task: TaskRecord,
): AskedQuestion | undefined {
  return [...listQuestions(state, task)]
    .filter(([, { answer, outcome }]) => answer?.inChat === true && outcome !== null)
    .sort(([, a], [, b]) => (b.endedAt ?? 0) - (a.endedAt ?? 0))[0]?.[0];
}
