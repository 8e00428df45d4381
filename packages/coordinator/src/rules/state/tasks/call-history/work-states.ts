/**
 * Tells whether a task's tool calls will stay or be undone. Its status is not enough for that. A
 * task that a newer message has taken over is `cancelled`, but its booking stays. A subagent's task
 * is `completed`, but its booking is undone if its caller fails.
 */

import type { ParentRecord, TaskRecord } from "../../records/records.ts";
import { isCompletedMessage, listCallChain } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";

/**
 * `active`: it goes on. `stopped`: it does nothing more, and its work stays as it is. `undoing`:
 * its calls with an `undo` are being undone, or will be.
 */
export type WorkState = "active" | "stopped" | "undoing";

export function findWorkState(tx: StateReader, task: TaskRecord): WorkState {
  const caller = task.parent && tx.task(task.parent.task);
  return caller === undefined
    ? getOwnState(task)
    : getCalledState(task, caller, findWorkState(tx, caller));
}

/** Whether the task relies on its calls: it goes on, or it and its callers have ended without an undo. */
export function needsItsWork(tx: StateReader, task: TaskRecord): boolean {
  const keepsItsCalls = ({ phase, status, keepsWork }: TaskRecord): boolean =>
    phase !== "ended" || status === "completed" || keepsWork === true;
  return findWorkState(tx, task) !== "undoing" && listCallChain(tx, task).every(keepsItsCalls);
}

function getOwnState({ undoing, phase }: TaskRecord): WorkState {
  if (undoing !== undefined) return "undoing";
  return phase === "ended" ? "stopped" : "active";
}

/**
 * The work state of a subagent's task. It learns of its caller's end only later, so its own record
 * is not enough.
 */
export function getCalledState(
  called: TaskRecord,
  caller: TaskRecord,
  callerState: WorkState,
): WorkState {
  if (isCompletedMessage(called)) return "stopped";
  if (callerState === "undoing") return "undoing";
  const ownState = getOwnState(called);
  const { step } = called.parent as ParentRecord;
  if (ownState !== "active" || (callerState === "active" && caller.step?.n === step))
    return ownState;
  return keepsCalledWork(caller, step) ? "stopped" : "undoing";
}

/**
 * Whether the agents that this step has called are stopped without an undo. An ensemble that has
 * decided keeps the work of all its members, because the answer may rely on it.
 */
export function keepsCalledWork(caller: TaskRecord, step: number): boolean {
  if (caller.undoing !== undefined) return false;
  return caller.keepsWork === true || (caller.strategy.kind === "ensemble" && step <= caller.steps);
}
