/**
 * Finds the agents that have written the inputs of subagents and background tasks. Such an
 * input is stored as a message of `user`, because that is its role for the model.
 */
import type { ConversationView, TranscriptEvent } from "@triad/protocol";
import type { ParentRecord, TaskRecord } from "../../rules/state/records/records.ts";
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
    if (task === undefined || (task.parent ?? task.background) === undefined) continue;
    // A subagent also inherits the inputs of the subagents above it.
    const isInput =
      type === "opened" || (task.conversation !== conversation && state.input(id)?.input === text);
    if (isInput) callers[seq] = findWriter(state, task) ?? "an agent";
  }
  return Object.keys(callers).length === 0 ? {} : { callers };
}

/** Undefined if the records don't say which agent it was. */
function findWriter(state: StateReader, { parent, background }: TaskRecord): string | undefined {
  if (background?.kind !== "started") return parent && findAgent(state, parent);
  // A start records the step of its owner, but neither that of a subagent nor an ensemble's member.
  const { caller, owner, step } = background;
  const isOwners = caller === owner && state.task(owner)?.strategy.kind === "single";
  return isOwners ? findAgent(state, { task: owner, step, member: 0 }) : undefined;
}

function findAgent(
  state: StateReader,
  { task, step, member }: Pick<ParentRecord, "task" | "step" | "member">,
): string | undefined {
  const committed = state.step(task, step);
  const caller = state.task(task);
  const members = committed ? committed.members : (caller?.step ?? caller?.failedStep)?.members;
  // Retention may have removed the caller's task.
  return members?.find((one) => one.member === member)?.agent ?? committed?.agent;
}
