/**
 * Writes a note into a conversation when the state of earlier tool calls has changed, for example
 * when a booking was undone. Otherwise the model would still take it for done. The note has one
 * text for people and one for the model. compare-calls.ts decides which calls it names.
 */

import type { WatchedTask } from "../records/effect-records.ts";
import type { ConversationRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import { readToolResult } from "../tasks/call-history/call-results.ts";
import {
  describeCallState,
  type FoundCall,
  findAgent,
  isAgentCall,
  summarizeCalls,
} from "../tasks/call-history/call-search.ts";
import { isInUndo } from "../tasks/call-history/call-states.ts";
import { isExternalCall } from "../tasks/undo/undoable.ts";
import { CALLS_SHOWN, formatCall, isPrivateCall, toToolCall } from "./call-notes.ts";
import { appendNote, createNoteMessage, formatList, truncateText } from "./notes.ts";

export interface CallChanges {
  readonly task: TaskRecord;
  /** How the task relates to the conversation, such as `otherVersion` after an edit of the chat. */
  readonly origin: WatchedTask["origin"];
  readonly calls: readonly FoundCall[];
  /** False if the search has left out older calls. */
  readonly isComplete: boolean;
}

const TEXT_LENGTH_MAX = 400;
const STEPS_READ_MAX = 64;
const OF_OTHER_VERSIONS =
  "The user has edited this chat. These calls were made for another version of it:";
const OF_EARLIER_TASKS = "You have made these calls for earlier requests that have not completed:";
const OF_THIS_BRANCH = "This is the state of earlier calls now:";

export function appendChanges(
  app: Application,
  conversation: ConversationRecord,
  current: TaskRecord,
  all: readonly CallChanges[],
): ConversationRecord {
  const { tx } = app;
  const changes = all
    .filter(({ calls }) => calls.length > 0)
    .sort((a, b) => a.task.openedAt - b.task.openedAt);
  const newest = changes.at(-1)?.task;
  if (newest === undefined) return conversation;

  // Some calls are shown only by name and state: those of subagents, and those that used a user's
  // memory, because other users may join the chat.
  const detailed = changes
    .flatMap(({ calls }) => calls)
    .filter((call) => call.callers.length === 0)
    .filter((call) => current.parent !== undefined || !isPrivateCall(tx, call))
    .slice(-CALLS_SHOWN);
  const sections = new Map<string, FoundCall[]>();
  for (const change of changes)
    for (const call of change.calls) {
      const heading = chooseHeading(change, call);
      sections.set(heading, [...(sections.get(heading) ?? []), call]);
    }
  const isComplete = changes.every((change) => change.isComplete);
  const format = (
    describe: (call: FoundCall) => string,
    isImplied?: (call: FoundCall) => boolean,
  ): string =>
    Array.from(sections, ([heading, calls]) => {
      const lines = calls.filter((call) => detailed.includes(call)).map(describe);
      const others = calls.filter((call) => !detailed.includes(call) && !isImplied?.(call));
      const summary = summarizeCalls(others, isComplete);
      return formatList(heading, summary === "" ? lines : [...lines, summary]);
    }).join("\n");

  // The note is attributed to the earlier task, so that it stays if a guardrail refuses the current
  // message.
  const author = current.parent === undefined ? newest : current;
  const last = changes.at(-1)?.calls.findLast((call) => call.task.id === author.id);
  // People read that the call of a subagent was undone, and need no list of its parts.
  const isPartOfUndoneCall = ({ state, callers: [caller] }: FoundCall): boolean =>
    state === "undone" && caller?.state === "undone" && detailed.includes(caller);
  return appendNote(app, conversation, {
    task: author.id,
    step: author.conversation === conversation.id ? chooseStep(tx, last) : 0,
    text: format((call) => describeForPeople(tx, call), isPartOfUndoneCall),
    messages: [createNoteMessage(format((call) => describeForModel(tx, call)))],
  });
}

/**
 * The step under which the note appears: that of its last call. An undo also takes back the later
 * steps that did nothing outside, so its note appears under the last of those.
 */
function chooseStep(tx: StateReader, last: FoundCall | undefined): number {
  if (last?.state !== "undone") return last?.step ?? 1;
  const { id, steps } = last.task;
  for (let step = steps + 1; step > Math.max(last.step, steps + 1 - STEPS_READ_MAX); step--)
    if (!tx.effects(id, step, 0).some(isExternalCall)) return step;
  return last.step;
}

function chooseHeading({ task, origin }: CallChanges, { state }: FoundCall): string {
  if (origin === "otherVersion") return OF_OTHER_VERSIONS;
  if (origin === "earlierRequest") return OF_EARLIER_TASKS;
  // During an undo, `undoing` has the status with which the task will end.
  const { status } = task.undoing ?? task;
  const hasEndedEarly = status === "cancelled" || status === "failed" || status === "expired";
  if (!isInUndo(state) || !hasEndedEarly) return OF_THIS_BRANCH;
  const cause = `The task ${status === "cancelled" ? "was cancelled" : status}`;
  return state === "undone"
    ? `${cause}, so these calls are undone. What was said about them is no longer true.`
    : `${cause}. The undo of these calls has not ended yet.`;
}

function describeForPeople(tx: StateReader, call: FoundCall): string {
  if (call.state !== "undone") return describeForModel(tx, call);
  return `${formatCall(findAgent(tx, call) || "an agent", call)}. This was undone.`;
}

/**
 * Uses prose instead of call syntax, because some models would imitate that syntax in their
 * answers.
 */
function describeForModel(tx: StateReader, call: FoundCall): string {
  if (call.state === "undone") {
    const { toolName, input } = toToolCall(tx, call);
    const extent = isAgentCall(call) ? " Only its calls that are named as done still stand." : "";
    return `The use of ${toolName} above, with ${JSON.stringify(input)}. This was undone.${extent}`;
  }
  const input =
    call.input === undefined ? "" : `, with ${truncateText(call.input, TEXT_LENGTH_MAX)}`;
  const line = `The use of ${call.name}${input}: ${describeCallState(call)}.`;
  const result = readToolResult(call);
  return result ? `${line} Result: ${truncateText(result, TEXT_LENGTH_MAX)}` : line;
}
