/** Who gets a new message without the router. An agent with `handoffs` keeps the conversation. Otherwise the team's `entry` gets it. */
import { neededSkills } from "./candidates.ts";
import type { ConversationRecord, TaskRecord } from "./records.ts";
import type { StateReader } from "./state-reader.ts";

/** Whether the task asks for no skills and no ensemble. */
export function isForAnybody({ requires, strategy }: TaskRecord): boolean {
  return strategy.kind === "single" && neededSkills(requires ?? {}).length === 0;
}

/** Null: the router chooses. */
export function firstAgent(tx: StateReader, task: TaskRecord, { lastAgent }: ConversationRecord): string | null {
  if (!isForAnybody(task)) return null;
  if (lastAgent !== null && tx.agent(lastAgent)?.manifest.handoffs !== undefined) return lastAgent;
  return tx.team()?.entry ?? null;
}
