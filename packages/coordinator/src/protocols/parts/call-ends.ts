/**
 * Decides what result a reader is shown for a tool call that has no recorded result, for example
 * because its task was cancelled.
 */
import type { ResultPart } from "@triad/protocol";
import type { EffectRecord } from "../../rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { Call } from "../../rules/state/tasks/call-history/call-states.ts";

export const STOPPED_CALL = "The call was stopped. Its outcome is unknown.";

export type CallEnd = Pick<ResultPart, "output" | "error" | "refused">;

/**
 * Whether this effect can no longer change, because its step is committed or its task has stopped.
 */
export function isOver(task: TaskRecord | undefined, step: number, effect?: EffectRecord): boolean {
  if (task === undefined || task.phase === "ended") return true;
  // A part of an undo may still run in a committed step. Other effects are over once the task is
  // being undone. `task.steps` counts the committed steps.
  if (isPartOfUndo(task, effect)) return false;
  return task.undoing !== undefined || (step > 0 && step <= task.steps);
}

/** The effect undoes another, or it is a call of which the undo must know whether it has happened. */
export function isPartOfUndo(task: TaskRecord | undefined, effect?: EffectRecord): boolean {
  if (effect?.undoes !== undefined) return true;
  return task?.undoing !== undefined && effect?.undo === true && effect.state === "asked";
}

/**
 * The result to show for a call that is over. It includes neither the tool's output nor its error.
 */
export function describeEnd({ state, effect }: Call): CallEnd {
  if (state === "refused") return { refused: true };
  if (state === "failed") return { error: "The call has no result." };
  const hasReturned =
    state === "done" || (state !== "unknown" && effect.outcome?.kind === "returned");
  return hasReturned ? { output: null } : { error: STOPPED_CALL };
}
