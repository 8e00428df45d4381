/** How a call ends for its reader, if it has no result of its own. */
import type { ResultPart } from "@triad/protocol";
import type { EffectRecord, TaskRecord } from "../../rules/state/records/records.ts";
import type { Call } from "../../rules/state/tasks/call-history/call-states.ts";

export const STOPPED_CALL = "The call was stopped. Its outcome is unknown.";

export type CallEnd = Pick<ResultPart, "output" | "error" | "refused">;

/** Whether nothing more comes of this record: its step is committed, or its task has stopped. */
export function isOver(
  task: TaskRecord | undefined,
  step: number,
  { undoes }: Pick<EffectRecord, "undoes"> = {},
): boolean {
  if (task === undefined || task.phase === "ended") return true;
  return undoes === undefined && (task.undoing !== undefined || (step > 0 && step <= task.steps));
}

/** For a call of a step that is over. It has neither the tool's result nor its error. */
export function describeEnd({ state, effect }: Call): CallEnd {
  if (state === "refused") return { refused: true };
  if (state === "failed") return { error: "The call has no result." };
  const hasReturned =
    state === "done" || (state !== "unknown" && effect.outcome?.kind === "returned");
  return hasReturned ? { output: null } : { error: STOPPED_CALL };
}
