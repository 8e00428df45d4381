/**
 * Finds the agents that have written the inputs of subagents. Such an input is stored as a message
 * of `user`, because that is its role for the model.
 */
import type { ConversationView, TranscriptEvent } from "@triad/protocol";
import type { ParentRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { Pace } from "./pace.ts";

export async function showCallers(
  state: StateReader,
  conversation: string,
  events: readonly TranscriptEvent[],
): Promise<Pick<ConversationView, "callers">> {
  const callers: Record<string, string> = {};
  const pace = new Pace();
  for (const { seq, type, by, task: id, text } of events) {
    if (by !== "user") continue;
    if (pace.shouldYield()) await pace.yield();
    const task = state.task(id);
    if (task?.parent === undefined) continue;
    // A subagent also inherits the inputs of the subagents above it.
    const isInput =
      type === "opened" || (task.conversation !== conversation && state.input(id)?.input === text);
    if (isInput) callers[seq] = findAgent(state, task.parent);
  }
  return Object.keys(callers).length === 0 ? {} : { callers };
}

function findAgent(state: StateReader, { task, step, member }: ParentRecord): string {
  const committed = state.step(task, step);
  const caller = state.task(task);
  const members = committed ? committed.members : (caller?.step ?? caller?.failedStep)?.members;
  // Retention may have removed the caller's task.
  return members?.find((one) => one.member === member)?.agent ?? committed?.agent ?? "an agent";
}
