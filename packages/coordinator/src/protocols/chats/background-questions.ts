/**
 * Finds the questions that background tasks and reports have for a chat's user. No chat protocol can
 * push a message, so each answer of the chat ends with those that are open, until they are answered.
 *
 * - Q1: Only a question that is meant for the user appears, and only in that user's answers.
 * - Q2: A question has another id in each answer, because a chat UI finds a call by its id.
 * - Q3: A typed message answers only the question that its sender has seen last, and only if it is a
 *   valid answer. Any other message opens a task, so an open question never blocks the chat.
 */
import { hash } from "node:crypto";
import { TriadError } from "@triad/protocol";
import { parseChatText } from "../../leader/questions/answer-check.ts";
import { loadQuestion } from "../../leader/questions/whole-question.ts";
import { listAskers } from "../../rules/state/features/background/askers.ts";
import { hasRoute } from "../../rules/state/features/chats/chat-store.ts";
import { isReport } from "../../rules/state/records/background-records.ts";
import { type EffectRecord, isForUser } from "../../rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { formatQuestion, toQuestion } from "../parts/questions.ts";
import type { PartPorts } from "../parts/task-parts.ts";
import type { Session } from "../session/session.ts";
import { type AskedQuestion, listQuestions, normalizeText } from "./asked-before.ts";
import { omitSystemMessages, type PlainChatMessage } from "./chat-request.ts";

export interface BackgroundQuestion {
  readonly question: AskedQuestion;
  readonly effect: EffectRecord;
  /** Infinity while the question is open. */
  readonly closedAt: number;
}

/** The whole response to a typed answer. The result of the task comes later, in its report. */
export const PASSED_ON = "Your answer was passed on.";

const ID_PREFIX = "background_";

/** An id that model providers accept too, because a route may send its saved calls to one. */
export const createBackgroundId = (name: string): string =>
  ID_PREFIX + hash("sha256", name).slice(0, 16);
export const isBackgroundId = (id: string | undefined): boolean =>
  id?.startsWith(ID_PREFIX) === true;

/** The questions that were still open when this task ended, or that came later. The oldest first. */
export function listBackgroundQuestions(
  state: StateReader,
  task: TaskRecord,
): readonly BackgroundQuestion[] {
  const { endedAt } = task;
  if (endedAt === null || task.isForChatAgent) return [];
  // Such a chat has a message for each report, with that report's own questions.
  const showsReports = task.chat !== undefined && !hasRoute(state, task);
  const found = new Map<string, BackgroundQuestion>();
  for (const asker of listAskers(state, task.conversation)) {
    const askerEndedAt = asker.endedAt ?? Number.POSITIVE_INFINITY;
    const comesLater =
      showsReports && asker.conversation === task.conversation && asker.place > task.place;
    if (asker.id === task.id || comesLater || asker.user !== task.user || askerEndedAt < endedAt)
      continue;
    for (const [asked, effect] of listQuestions(state, asker)) {
      const closedAt = effect.outcome === null ? askerEndedAt : (effect.endedAt ?? 0);
      if (!isForUser(effect) || closedAt < endedAt) continue;
      const id = createBackgroundId(`${task.id} ${asked.id}`);
      const isOpen = asked.isOpen && asker.undoing === undefined;
      found.set(id, { question: { ...asked, id, isOpen }, effect, closedAt });
    }
  }
  const getTime = ({ effect }: BackgroundQuestion): number => effect.startedAt ?? 0;
  return [...found.values()].reverse().sort((a, b) => getTime(a) - getTime(b));
}

/** The task's own questions, and then the background questions after its answer. The oldest first. */
export const listAllQuestions = (
  state: StateReader,
  task: TaskRecord,
): readonly AskedQuestion[] => [
  ...[...listQuestions(state, task)].map(([question]) => question).reverse(),
  ...listBackgroundQuestions(state, task).map(({ question }) => question),
];

/** Like `listBackgroundQuestions`, with the texts that are stored outside the log. */
export function loadBackgroundQuestions(
  { state, readBody }: Pick<PartPorts, "state" | "readBody">,
  task: TaskRecord,
): Promise<readonly BackgroundQuestion[]> {
  const load = async (stored: BackgroundQuestion): Promise<BackgroundQuestion> => {
    const { question } = stored;
    const effect = await loadQuestion(stored.effect, readBody);
    const { text } = toQuestion({ ...question, step: question.asked }, effect);
    return { ...stored, effect, question: { ...question, text } };
  };
  return Promise.all(listBackgroundQuestions(state, task).map(load));
}

/**
 * The question at the end of the task's answer that the last of these messages answers (Q3). If the
 * request has no earlier messages, only what Triad has sent in response to a message counts as seen.
 * A page may have loaded a later question since, so the message then answers neither.
 */
export async function findBackgroundQuestion(
  session: Session,
  user: string | undefined,
  task: TaskRecord,
  messages: readonly PlainChatMessage[],
): Promise<AskedQuestion | undefined> {
  const [sent, shown] = omitSystemMessages(messages).toReversed();
  const questions = await loadBackgroundQuestions(session.ports, task);
  const wasSent = ({ effect }: BackgroundQuestion): boolean =>
    !isReport(task) && (effect.startedAt ?? 0) <= (task.endedAt ?? 0);
  const last =
    shown === undefined
      ? questions.slice(-1).find(wasSent)
      : questions.findLast(({ question }) => endsWithQuestion(shown, question));
  if (last === undefined || sent === undefined || sent.files !== undefined) return undefined;
  const { question, effect } = last;
  return question.isOpen && session.mayAnswer(question, user) && isValidAnswer(effect, sent.text)
    ? question
    : undefined;
}

function endsWithQuestion({ by, text, asks }: PlainChatMessage, question: AskedQuestion): boolean {
  if (by !== "assistant") return false;
  if (asks !== undefined) return asks.at(-1) === question.id;
  return normalizeText(text).endsWith(normalizeText(formatQuestion(question)));
}

function isValidAnswer(effect: EffectRecord, text: string): boolean {
  try {
    parseChatText(effect, text);
    return true;
  } catch (error) {
    if (error instanceof TriadError && error.code === "TRIAD_ANSWER_INVALID") return false;
    throw error;
  }
}
