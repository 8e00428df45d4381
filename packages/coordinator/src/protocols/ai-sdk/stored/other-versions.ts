/**
 * An edit or a regenerate leaves other versions of a chat behind. This file chooses which of their
 * tasks a new message cancels (`replaced`), and which tasks the model is told about (`reported`)
 * because they are still running or have already acted.
 */
import { limits, type RequestSender } from "@triad/protocol";
import { Pace } from "../../../api/views/pace.ts";
import { readChatMessage } from "../../../rules/state/features/chats/chat-store.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import { hasActed } from "../../chats/regenerated.ts";

/** After the edit of a typed reply, a route's history also has the task's calls that were undone. */
const mayNeedNote = (state: StateReader, task: TaskRecord): boolean =>
  task.phase !== "ended" ||
  hasActed(state, task) ||
  readChatMessage(state, task.id).replies !== undefined;

/**
 * @param others the newest first
 * @param isReplaced whether the new message cancels this task
 */
export async function chooseOtherVersions(
  state: StateReader,
  others: Iterable<TaskRecord>,
  isReplaced: (task: TaskRecord) => boolean,
): Promise<RequestSender["otherVersions"]> {
  const replaced: string[] = [];
  const reported: string[] = [];
  const pace = new Pace();
  for (const task of others) {
    if (isReplaced(task) && replaced.length < limits.OTHER_VERSIONS_MAX) replaced.push(task.id);
    const hasRoom = reported.length < limits.OTHER_VERSIONS_MAX;
    if (hasRoom && mayNeedNote(state, task)) reported.push(task.id);
    if (pace.shouldYield()) await pace.yield();
  }
  return replaced.length + reported.length === 0 ? undefined : { replaced, reported };
}
