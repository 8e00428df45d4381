/**
 * Finds the task of a chat's previous message when the chat lacks that task's complete answer,
 * because the user wrote again before it came, stopped it, or it failed. The chat must stay in that
 * task's conversation: an agent with instructions has tool calls there, which the client's history
 * does not contain.
 *
 * - F1: The chat must have an id. Without an answer to compare, nothing else tells two chats with
 *   the same messages apart.
 * - F2: A steered task keeps writing until its round ends, so the chat may later show more of its
 *   text. The steering task is therefore also found by the user's messages alone.
 * - F3: If the task has completed, the chat must show a prefix of its text. Any other text is an
 *   edit, which discards the answer.
 */
import { lastAgent } from "../../api/views/tasks/last-agent.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { followTaskParts, type PartPorts } from "../parts/task-parts.ts";
import { type ChatDigests, type ChatRequest, resolveChatNames } from "./chat-request.ts";
import { findTasksByDigest } from "./earlier-task.ts";

/** Whether an agent with instructions works on the task, or did. */
export function isInstructed(state: StateReader, task: TaskRecord): boolean {
  if (task.rounds !== undefined || task.steers === true) return true;
  return state.agent(lastAgent(state, task) ?? task.to ?? "")?.manifest.instructed !== undefined;
}

/** @param previous the position of the user's previous message */
export async function findUnfinishedTask(
  ports: PartPorts,
  request: ChatRequest,
  digests: ChatDigests,
  previous: number,
): Promise<TaskRecord | undefined> {
  const { state } = ports;
  if (previous < 0 || resolveChatNames(request).chat === undefined) return undefined; // Follows F1.
  const history = request.said.slice(0, previous + 1);
  const task = findTasksByDigest(state, digests.chat(history)).at(-1);
  if (task === undefined) return findTasksByDigest(state, digests.asked(history)).at(-1); // Follows F2.
  if (!isInstructed(state, task)) return undefined;
  if (task.status !== "completed" || task.steers === true) return task;
  const displayedTexts = request.said
    .slice(previous + 1)
    .flatMap(({ by, text }) => (by === "assistant" ? [text] : []));
  // Follows F3.
  return removeWhitespace(await readTaskText(ports, task)).startsWith(
    removeWhitespace(displayedTexts.join("")),
  )
    ? task
    : undefined;
}

const removeWhitespace = (text: string): string => text.replaceAll(/\s+/g, "");

/** Returns all the text that a task has streamed. The task must have ended. */
async function readTaskText(ports: PartPorts, { id }: TaskRecord): Promise<string> {
  let text = "";
  for await (const part of followTaskParts(id, ports, new AbortController().signal))
    if (part.type === "text") text += part.text;
  return text;
}
