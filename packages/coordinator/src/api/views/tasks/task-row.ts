/** Builds the one-line view of a task for lists and live updates. */
import type { Body, FailedCallView, TaskRow } from "@triad/protocol";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { FailedCall } from "../../../rules/state/records/report-records.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import { lastAgent } from "./last-agent.ts";
import { inputOf, readWaitingFor, taskSummary } from "./task-summary.ts";

/** The input is cut to this many UTF-16 units, as much as fits a line. */
const INPUT_SHOWN_LENGTH = 160;

/** Returns the beginning of a text as one line, never ending in half a surrogate pair. */
export function beginning(text: string, length: number = INPUT_SHOWN_LENGTH): string {
  const line = text.slice(0, length + 1).replaceAll(/\s+/gu, " ");
  if (line.length <= length && text.length <= length) return line;
  return `${line.slice(0, length - 1).replace(/[\uD800-\uDBFF]$/u, "")}…`;
}

export const readHead = (body: Body): string => (typeof body === "string" ? body : body.head);

export const showFailedCalls = (calls: readonly FailedCall[]): readonly FailedCallView[] =>
  calls.map(({ failedInput: _, ...call }) => call);

export function taskRow(state: StateReader, task: TaskRecord): TaskRow {
  const [waitingFor, ...alsoWaitingFor] = readWaitingFor(state, task) ?? [];
  return {
    ...taskSummary(state, task),
    task: task.id,
    conversation: task.conversation,
    queued: task.phase === "queued",
    input: beginning(inputOf(state, task)),
    ...(task.output !== null && { answer: beginning(readHead(task.output)) }),
    ...(task.failedCalls && { failedCalls: showFailedCalls(task.failedCalls) }),
    ...(task.failedBelow && { failedBelow: showFailedCalls(task.failedBelow) }),
    firstAgent: task.firstAgent,
    lastAgent: lastAgent(state, task),
    steps: task.steps,
    handoffs: task.handoffs,
    ...(waitingFor === undefined ? {} : { waitingFor }),
    ...(alsoWaitingFor.length === 0 ? {} : { alsoWaitingFor }),
  };
}
