/**
 * Finds what a conversation was before the messages that follow a task. That may be far back, so it
 * is not left to the log.
 */
import type { ChatPlace } from "@triad/protocol";
import { Pace } from "../../../api/views/pace.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";

export async function findBranchPoint(
  state: StateReader,
  { id, conversation, place }: TaskRecord,
): Promise<NonNullable<ChatPlace["after"]>> {
  const pace = new Pace();
  let events = state.conversation(conversation)?.events ?? 0;
  let lastAgent: string | undefined;
  /**
   * Tasks begin in the order of their places. So no later one comes before the beginning of an
   * earlier one.
   */
  let isBefore = false;
  for (let seq = events; seq > 0 && !(isBefore && lastAgent !== undefined); seq--) {
    const event = state.eventRecord(conversation, seq);
    if (event === undefined) break;
    if (event.copyOf !== undefined) continue;
    const task = state.task(event.task);
    if (task?.conversation === conversation && task.place > place)
      [events, lastAgent] = [seq - 1, undefined];
    else if (event.type === "opened") isBefore = true;
    else if ((event.type === "step" || event.type === "round") && task?.refusal !== "input")
      lastAgent ??= event.by;
    if (pace.took(event.text.length)) await pace.rest();
  }
  return { task: id, events, ...(lastAgent === undefined ? {} : { lastAgent }) };
}
