/**
 * Finds the point at which a new branch of a chat begins: how many events the conversation had
 * before the messages that follow a task, and which agent spoke last. The search may go far back,
 * so it runs here, in slices, and not while a log entry is applied.
 */
import type { ChatPlace } from "@triad/protocol";
import { Pace } from "../../../api/views/pace.ts";
import { isReport } from "../../../rules/state/records/background-records.ts";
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
   * Tasks begin in the order of their positions (`place`). So once the search has passed the
   * `opened` event of this or an earlier task, no event of a later task can come before it.
   */
  let hasPassedOpening = false;
  for (let seq = events; seq > 0 && !(hasPassedOpening && lastAgent !== undefined); seq--) {
    const event = state.eventRecord(conversation, seq);
    if (event === undefined) break;
    if (event.copyOf !== undefined) continue;
    const task = state.task(event.task);
    if (task?.conversation === conversation && task.place > place)
      [events, lastAgent] = [seq - 1, undefined];
    else if (event.type === "opened") hasPassedOpening = true;
    else if (["step", "round"].includes(event.type) && task?.refusal !== "input" && !isReport(task))
      lastAgent ??= event.by;
    if (pace.shouldYield(event.text.length)) await pace.yield();
  }
  return { task: id, events, ...(lastAgent === undefined ? {} : { lastAgent }) };
}
