/**
 * Converts between a chat's history and a conversation: reads what a conversation already knows of
 * its chat, and turns the messages that it lacks into the observations of a new task.
 */

import {
  type EarlierMessage,
  type ImportedMessage,
  limits,
  type Observation,
  utf8Length,
} from "@triad/protocol";
import { countTextBytes, joinOldest } from "../../api/requests/value-limits.ts";
import { isReport } from "../../rules/state/records/background-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { endedBeforeAnyAgent } from "../../rules/state/store/guardrail-state.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import type { ChatFile } from "./chat-files.ts";
import type { PlainChatMessage } from "./chat-request.ts";

const toChatEntry = ({ by, text }: Observation): PlainChatMessage => ({ by, text });

/** The tasks of a conversation up to this one, without those that ended before any agent ran. */
function listTasksSeenByAgents(state: StateReader, last: TaskRecord): readonly TaskRecord[] {
  return state
    .conversationTasks(last.conversation)
    .flatMap(({ task }) => state.task(task) ?? [])
    .filter((task) => task.place <= last.place && !endedBeforeAnyAgent(task));
}

/** What was said in a conversation up to the end of this task. */
export async function readHistory(
  { state, readBody }: Pick<AdapterPorts, "state" | "readBody">,
  last: TaskRecord,
): Promise<readonly PlainChatMessage[]> {
  const newestFirst: PlainChatMessage[][] = [];
  let bytes = 0;
  for (const task of listTasksSeenByAgents(state, last).toReversed()) {
    // One task more than fits is read, so that the agent is told that messages are left out.
    if (bytes > limits.VALUE_BYTES_MAX) break;
    const { input = "", observations = [] } = state.input(task.id) ?? {};
    const output = task.output ?? "";
    const chatMessages = [
      // The message of a report is a note, and must not come back as the user's words.
      ...(isReport(task) ? [] : [...observations.map(toChatEntry), { by: "user", text: input }]),
      { by: "assistant", text: typeof output === "string" ? output : await readBody(output) },
    ];
    newestFirst.push(chatMessages);
    bytes += countTextBytes(chatMessages);
  }
  return newestFirst.reverse().flat();
}

/**
 * If a task ended before any agent ran, the history that came with it never reached the
 * conversation. Returns that history.
 */
export function findUnheardMessages(
  state: StateReader,
  task: TaskRecord,
): readonly PlainChatMessage[] {
  if (!endedBeforeAnyAgent(task)) return [];
  const { observations = [], imported = [] } = state.input(task.id) ?? {};
  return [
    ...imported.map(wrapImported),
    ...observations.map(toChatEntry).filter(({ by }) => by !== "system"),
  ];
}

/** Wraps an imported message. Its text is empty, so that it does not also become an observation. */
export function wrapImported(
  imported: ImportedMessage,
): PlainChatMessage & { readonly id: string } {
  const { id, role } = JSON.parse(imported.shown) as { id: string; role: string };
  return { id, by: role, text: "", imported };
}

export const filterSystemMessages = (
  chatMessages: readonly PlainChatMessage[],
): readonly PlainChatMessage[] =>
  chatMessages.filter(({ by, text }) => by === "system" && text.trim() !== "");

/** Whether this chat's system messages are the latest ones that the task's conversation has got. */
export function hasSystemMessages(
  state: StateReader,
  task: TaskRecord,
  chatMessages: readonly PlainChatMessage[],
): boolean {
  const expected = filterSystemMessages(chatMessages);
  const systemMessages = filterSystemMessages(
    listTasksSeenByAgents(state, task).flatMap(({ id }) =>
      (state.input(id)?.observations ?? []).map(toChatEntry),
    ),
  );
  if (expected.length === 0) return systemMessages.length === 0;
  return expected.every(
    ({ text }, at) => systemMessages.at(at - expected.length)?.text.trim() === text.trim(),
  );
}

/** Room for the note about messages that are left out. */
const NOTE_BYTES = 100;

function withFiles(
  { by, text, files = [] }: PlainChatMessage,
  attached: ReadonlySet<string | undefined>,
): Observation {
  const notes = files.map(
    ({ name, hash }) =>
      `[File ${JSON.stringify(name)}, ${attached.has(hash) ? "attached to the newest message" : "left out"}]`,
  );
  return { by, text: files.length === 0 ? text : [text, ...notes].join("\n").trimStart() };
}

/**
 * Converts a chat's history to observations for the agent. If there are more messages than a task
 * may have observations, the oldest are joined. If the history is too long, the oldest messages are
 * left out. The agent gets a note about every omission.
 * @param attached the files that the new task has
 */
export function toObservations(
  history: readonly PlainChatMessage[],
  attached: readonly ChatFile[],
): readonly Observation[] {
  const observations: Observation[] = [];
  const hashes = new Set(attached.map(({ hash }) => hash));
  const all = history.map((one) => withFiles(one, hashes)).filter(({ text }) => text !== "");
  let remainingBytes = limits.VALUE_BYTES_MAX - NOTE_BYTES;
  for (const one of all.toReversed()) {
    remainingBytes -= utf8Length(one.text) + one.by.length + 3;
    if (remainingBytes < 0) break;
    observations.push(one);
  }
  observations.reverse();
  const omittedCount = all.length - observations.length;
  if (omittedCount > 0)
    observations.unshift({
      by: "history",
      text: `[Earlier messages left out, because the chat is too long: ${omittedCount}]`,
    });
  return joinOldest(observations);
}

/**
 * Finds the observations that contain user messages, which guardrails must check. If the oldest
 * messages were joined, each joined observation is listed with the files of all joined messages.
 * @param observations what `toObservations` has made of this history
 * @param attached the files of the new task, in their order
 */
export function locateUserMessages(
  history: readonly PlainChatMessage[],
  observations: readonly Observation[],
  attached: readonly ChatFile[],
): readonly EarlierMessage[] {
  const chatMessages = history.filter(({ text, files = [] }) => text !== "" || files.length > 0);
  return observations.flatMap(({ by, text }, observation) => {
    const isJoined = by === "history" && /^user: /m.test(text);
    if (by !== "user" && !isJoined) return [];
    const position = isJoined
      ? observations.findLastIndex((one) => one.by === "history")
      : observation;
    const end = chatMessages.length - observations.length + position + 1;
    const messageFiles = chatMessages
      .slice(isJoined ? 0 : end - 1, end)
      .flatMap(({ files = [] }) => files);
    return [
      {
        observation,
        files: attached.flatMap((file, n) => (messageFiles.includes(file) ? [n] : [])),
      },
    ];
  });
}
