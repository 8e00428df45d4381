/**
 * Finds the task that wrote the last assistant message in a chat. If the result is ambiguous, no
 * task is returned, because beginning a new conversation is better than entering somebody else's.
 *
 * - E1: A task matches if it got the same history and wrote that message. It still matches after
 *   its chat has moved on, because users regenerate and edit.
 * - E2: In a chat with an id, the latest matching task is taken. Without an id, exactly one must
 *   match.
 * - E3: If the user is known, all matching tasks are their own. Then tasks with the same system
 *   messages are preferred, and after that tasks with an open question.
 */
import { reaches } from "../../api/access/owners.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { type AskedBefore, findQuestion, isAnsweredWith } from "./asked-before.ts";
import {
  type ChatDigests,
  type ChatNames,
  type ChatRequest,
  isPersonal,
  resolveChatNames,
  type Said,
} from "./chat-request.ts";
import { hasSystemMessages } from "./history.ts";

export interface Earlier {
  readonly task: TaskRecord;
  /** Set if the message was a question. */
  readonly question?: AskedBefore;
}

export interface Search {
  readonly state: StateReader;
  readonly request: ChatRequest;
  readonly digests: ChatDigests;
  /** Whether an earlier try of this request has answered a question of the task. */
  readonly isRepeatedIn: (task: TaskRecord) => boolean;
}

export function findEarlierTask(search: Search, lastAnswer: number): Earlier | undefined {
  const { state, request, digests } = search;
  const { said, caller, inBody, inHeaders } = request;
  const message = said[lastAnswer];
  if (message === undefined) return undefined;
  // In the Responses API, a task has a message for each round.
  const before = said.slice(
    0,
    said.findLastIndex(({ by }, at) => at < lastAnswer && by !== "assistant") + 1,
  );
  const choose = (tasks: readonly TaskRecord[], names: ChatNames): Earlier | undefined =>
    chooseTask(
      search,
      filterMatching(
        state,
        tasks.filter((task) => reaches(caller, { task })),
        message,
      ),
      names,
      before,
    );
  const own = findTasksByDigest(state, digests.chat(before));
  const hasOwnName = inHeaders.chat !== undefined || inHeaders.user !== undefined;
  if (hasOwnName && own.length > 0) return choose(own, resolveChatNames(request));
  // The older digests (`chatByKey`) include neither system messages nor headers, so the system
  // messages are compared here.
  const needsSameSystem = inBody.chat === undefined && !isPersonal(caller, inBody);
  const byKey = findTasksByDigest(state, digests.chatByKey(before)).filter(
    (task) =>
      task.user === inBody.user &&
      !own.some(({ id }) => id === task.id) &&
      (!needsSameSystem || hasSystemMessages(state, task, before)),
  );
  return choose([...byKey, ...own], inBody);
}

/** The oldest first. */
export function findTasksByDigest(state: StateReader, digest: string): readonly TaskRecord[] {
  return (state.request(digest)?.tasks ?? []).flatMap(({ task }) => state.task(task) ?? []);
}

/** Follows E1. */
function filterMatching(
  state: StateReader,
  tasks: readonly TaskRecord[],
  message: Said,
): readonly Earlier[] {
  return tasks.flatMap((task) => {
    if (isAnsweredWith(task, message.text)) return [{ task }];
    const question = findQuestion(state, task, message);
    return question === undefined ? [] : [{ task, question }];
  });
}

function chooseTask(
  { state, request, isRepeatedIn }: Search,
  all: readonly Earlier[],
  names: ChatNames,
  before: readonly Said[],
): Earlier | undefined {
  if (all.length <= 1 || names.chat !== undefined) return all.at(-1); // Follows E2.
  if (!isPersonal(request.caller, names)) return undefined;
  const repeated = all.findLast(({ task }) => isRepeatedIn(task));
  if (repeated !== undefined) return repeated;
  // Follows E3.
  const alike = preferTasks(all, ({ task }) => hasSystemMessages(state, task, before));
  const left = preferTasks(alike, ({ question }) => question?.isOpen === true);
  return left.length === 1 ? left[0] : undefined;
}

function preferTasks(
  all: readonly Earlier[],
  isBetter: (one: Earlier) => boolean,
): readonly Earlier[] {
  const better = all.filter(isBetter);
  return better.length === 0 ? all : better;
}
