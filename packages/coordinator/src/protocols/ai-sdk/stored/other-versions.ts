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
import { getRequestDefaults } from "../../../rules/state/store/task-defaults.ts";
import { hasActed } from "../../chats/regenerated.ts";

interface Choice {
  /** The conversation of the chat's latest task, if it has one. */
  readonly conversation: string | undefined;
  /** Whether the new message cancels this task. */
  isReplaced(task: TaskRecord): boolean;
}

/** After the edit of a typed reply, a route's history also has the task's calls that were undone. */
const mayNeedNote = (state: StateReader, task: TaskRecord): boolean =>
  task.phase !== "ended" ||
  hasActed(state, task) ||
  readChatMessage(state, task.id).replies !== undefined;

/** @param others the newest first */
export async function chooseOtherVersions(
  state: StateReader,
  others: Iterable<TaskRecord>,
  { conversation, isReplaced }: Choice,
): Promise<RequestSender["otherVersions"]> {
  if (!getRequestDefaults(state, conversation).editReplacesTasks) return undefined;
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
