/**
 * Finds the task that wrote the last assistant message in a chat. If the result is ambiguous, no
 * task is returned, because beginning a new conversation is better than entering somebody else's.
 *
 * - E1: A task matches if it got the same history and wrote that message. It still matches after
 *   its chat has moved on, because users regenerate and edit.
 * - E2: In a chat with an id, the latest matching task is taken. Without an id, exactly one must
 *   match. If too many tasks have the same history to compare them all, none is taken.
 * - E3: If the user is known, all matching tasks are their own. Then tasks with the same system
 *   messages are preferred, and after that tasks with an open question.
 */
import { reaches } from "../../api/access/owners.ts";
import { listAskers } from "../../rules/state/features/background/askers.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { type AskedQuestion, findQuestion, isAnsweredWith, normalizeText } from "./asked-before.ts";
import { PASSED_ON } from "./background-questions.ts";
import {
  type ChatDigests,
  type ChatNames,
  type ChatRequest,
  isPersonal,
  type PlainChatMessage,
  resolveChatNames,
} from "./chat-request.ts";
import { hasSystemMessages } from "./history.ts";

export interface Earlier {
  readonly task: TaskRecord;
  /** Set if the message was a question. */
  readonly question?: AskedQuestion;
}

export interface Search {
  readonly state: StateReader;
  readonly request: ChatRequest;
  readonly digests: ChatDigests;
  /** Whether an earlier try of this request has answered a question of the task. */
  readonly isRepeatedIn: (task: TaskRecord) => boolean;
}

/** How many tasks are compared besides the newest ones of the request's record. */
export const OLDER_TASKS_MAX = 1_000;

export function findEarlierTask(search: Search, lastAnswer: number): Earlier | undefined {
  const { state, request, digests } = search;
  const { said: messages, caller, inBody, inHeaders } = request;
  const message = messages[lastAnswer];
  if (message === undefined) return undefined;
  // In the Responses API, a task has a message for each round.
  const history = messages.slice(
    0,
    messages.findLastIndex(({ by }, at) => at < lastAnswer && by !== "assistant") + 1,
  );
  const choose = (tasks: readonly TaskRecord[], names: ChatNames): Earlier | undefined =>
    chooseTask(
      search,
      filterMatching(
        state,
        tasks.filter((task) => reaches(caller, { task, state })),
        message,
      ),
      names,
      history,
    );
  const findTasks = resolveChatNames(request).chat === undefined ? findAllTasks : findTasksByDigest;
  const currentMatches = findTasks(state, digests.chat(history));
  if (currentMatches === undefined) return undefined; // Follows E2.
  const isNamedInHeaders = inHeaders.chat !== undefined || inHeaders.user !== undefined;
  if (isNamedInHeaders && currentMatches.length > 0)
    return choose(currentMatches, resolveChatNames(request));
  // The older digests (`chatByKey`) include neither system messages nor headers, so the system
  // messages are compared here.
  const needsSameSystem = inBody.chat === undefined && !isPersonal(caller, inBody);
  const legacyMatches = findTasksByDigest(state, digests.chatByKey(history)).filter(
    (task) =>
      task.user === inBody.user &&
      !currentMatches.some(({ id }) => id === task.id) &&
      (!needsSameSystem || hasSystemMessages(state, task, history)),
  );
  return choose([...legacyMatches, ...currentMatches], inBody);
}

/** The oldest first. */
export function findTasksByDigest(state: StateReader, digest: string): readonly TaskRecord[] {
  return (state.request(digest)?.tasks ?? []).flatMap(({ task }) => state.task(task) ?? []);
}

/** Also finds the tasks for which the request's record has no room. Undefined if they are too many. */
function findAllTasks(state: StateReader, digest: string): readonly TaskRecord[] | undefined {
  const older = state.first(keys.olderRequest(digest, ""), OLDER_TASKS_MAX + 1);
  if (older.size > OLDER_TASKS_MAX) return undefined;
  const newest = findTasksByDigest(state, digest);
  const olderTasks = [...older.values()].flatMap(({ task }) =>
    newest.some(({ id }) => id === task) ? [] : (state.task(task) ?? []),
  );
  return [...olderTasks, ...newest];
}

/** Follows E1. */
function filterMatching(
  state: StateReader,
  tasks: readonly TaskRecord[],
  message: PlainChatMessage,
): readonly Earlier[] {
  return tasks.flatMap((task) => {
    if (isAnsweredWith(task, message.text)) return [{ task }];
    const question = findQuestion(state, task, message);
    if (question !== undefined) return [{ task, question }];
    return hasBackgroundText(state, task, message.text) ? [{ task }] : [];
  });
}

/** Whether the text is the task's answer with background questions, or the response to their answer. */
function hasBackgroundText(state: StateReader, task: TaskRecord, text: string): boolean {
  const { phase, conversation, output } = task;
  if (phase !== "ended" || listAskers(state, conversation).length === 0) return false;
  if (text.startsWith(PASSED_ON)) return true;
  return typeof output === "string" && normalizeText(text).includes(normalizeText(output));
}

function chooseTask(
  { state, request, isRepeatedIn }: Search,
  candidates: readonly Earlier[],
  names: ChatNames,
  history: readonly PlainChatMessage[],
): Earlier | undefined {
  if (candidates.length <= 1 || names.chat !== undefined) return candidates.at(-1); // Follows E2.
  if (!isPersonal(request.caller, names)) return undefined;
  const repeated = candidates.findLast(({ task }) => isRepeatedIn(task));
  if (repeated !== undefined) return repeated;
  // Follows E3.
  const withSameSystem = preferTasks(candidates, ({ task }) =>
    hasSystemMessages(state, task, history),
  );
  const remaining = preferTasks(withSameSystem, ({ question }) => question?.isOpen === true);
  return remaining.length === 1 ? remaining[0] : undefined;
}

function preferTasks(
  all: readonly Earlier[],
  isBetter: (one: Earlier) => boolean,
): readonly Earlier[] {
  const better = all.filter(isBetter);
  return better.length === 0 ? all : better;
}
