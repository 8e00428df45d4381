/**
 * Finds the tool calls of one task that a model must be told about (reported-calls.ts). It compares the
 * state of each call with `told`, the state that the conversation last heard of. If a booking was
 * told as "done" and is now "undone", it is reported. A call that the model has never heard of, and
 * that has changed nothing, usually is not.
 *
 * The calls of the task's subagents count too. `origin` says whether the task is the conversation's
 * own, or belongs to another, such as another version of an edited chat.
 */

import type { WatchedTask } from "../records/effect-records.ts";
import type { TaskRecord } from "../records/records.ts";
import { hasDetachedQuestions } from "../store/detached-questions.ts";
import type { StateReader } from "../store/state-reader.ts";
import {
  type CallSearch,
  type FoundCall,
  findAgent,
  hasLastingEffect,
  isAgentCall,
} from "../tasks/call-history/call-search.ts";
import { isInUndo } from "../tasks/call-history/call-states.ts";
import type { CallChanges } from "./call-changes.ts";
import { reportsItsCalls } from "./call-notes.ts";
import { isInHistory } from "./watched-tasks.ts";

export interface Comparison extends CallChanges {
  readonly watched: WatchedTask;
  /** Whether `watched` differs from the stored entry. */
  readonly hasChanged: boolean;
  /** The task has ended, and only a retry could still change one of its calls. */
  readonly isSettled: boolean;
}

/**
 * @param startingStep the step that starts now. Its calls are skipped, because it reports them
 * itself when it ends
 */
export function compareCalls(
  tx: StateReader,
  storedEntry: WatchedTask,
  task: TaskRecord,
  search: CallSearch,
  startingStep: number | undefined,
): Comparison {
  const { settled, isStale, ...watched } = storedEntry;
  const allCalls = search.find(task);
  const changed = allCalls.filter(
    (call) =>
      getOutermostCall(call).step !== startingStep &&
      toReportedState(call) !== storedEntry.told[call.id],
  );
  const needed = new Set(changed.filter((call) => needsReport(tx, storedEntry, call)));
  // A tool that is named as done would otherwise hide that a part of it is undone.
  const isPartOfNeeded = ({ partOf }: FoundCall): boolean =>
    partOf !== undefined && needed.has(partOf);
  const toReport = changed.filter((call) => needed.has(call) || isPartOfNeeded(call));
  // A call that was never reported is not remembered. It is compared again next time, because its
  // caller may be undone later.
  const toRemember = changed.filter(
    (call) => call.id in storedEntry.told || toReport.includes(call),
  );
  const told = Object.fromEntries(toRemember.map((call) => [call.id, toReportedState(call)]));
  return {
    task,
    origin: storedEntry.origin,
    calls: toReport,
    isComplete: search.isComplete,
    watched: { ...watched, told: { ...storedEntry.told, ...told } },
    hasChanged: toRemember.length > 0 || settled !== undefined || isStale !== undefined,
    isSettled:
      task.phase === "ended" &&
      allCalls.every(({ state }) => state !== "undoing") &&
      !hasDetachedQuestions(tx, task.id),
  };
}

/** A model can't tell a running call from a waiting one, but it reads whether the call has begun. */
export function toReportedState({ state, hasBegun }: FoundCall): string {
  if (state !== "running" && state !== "waiting") return state;
  return hasBegun ? "begun" : "asked";
}

/** For a subagent's call: the task's own call that has led to it. Otherwise the call itself. */
const getOutermostCall = (call: FoundCall): FoundCall => call.callers[0] ?? call;

/**
 * Whether the note must name this call, whose state differs from what the conversation was told. A
 * call is named if the model would otherwise believe something false (the call was undone, or an
 * earlier note is outdated), or would not know of a side effect. A call that the history already
 * shows correctly is left out.
 */
function needsReport(
  tx: StateReader,
  { origin, told, isStale }: WatchedTask,
  call: FoundCall,
): boolean {
  const wasReported = call.id in told || isStale === true;
  // A repeat has taken this call over, and is reported in its place.
  if (call.isReplaced) return false;
  if (!wasReported && isInUndo(call.state) && isFromBeforeNotes(tx, call)) return false;
  // For a call of a subagent, only an undo is reported. The subagent's own calls are judged one by
  // one.
  if (isAgentCall(call))
    return isInHistory(origin) && call.callers.length === 0 && call.state === "undone";
  if (isInHistory(origin) && isInUndo(call.state)) return true;
  if (origin === "own") return needsOwnReport(tx, call, wasReported);
  return wasReported || hasLastingEffect(call);
}

/** Like `needsReport`, for a task of this conversation, whose history may show the call already. */
function needsOwnReport(tx: StateReader, call: FoundCall, wasReported: boolean): boolean {
  const outermostCall = getOutermostCall(call);
  if (!reportsItsCalls(tx, findAgent(tx, outermostCall))) return wasReported;
  // A committed step has put its calls into the history itself.
  const isCommitted = outermostCall.step <= outermostCall.task.steps;
  if (outermostCall === call) {
    // A call made by custom step code is reported only to correct an earlier note about it.
    const isOfCustomCode = call.input === undefined;
    return isOfCustomCode ? wasReported : !isCommitted;
  }
  // The answer of a subagent comes with a report of its calls.
  const hasAnswered =
    isAgentCall(outermostCall) &&
    (outermostCall.state === "done" || outermostCall.state === "failed");
  const isInAnswer = isCommitted && hasAnswered;
  return wasReported || (hasLastingEffect(call) && !isInAnswer);
}

/**
 * A step that began before feature level 3 gets no such notes, so that its transcript stays as its
 * release would have written it.
 */
function isFromBeforeNotes(tx: StateReader, call: FoundCall): boolean {
  const { task, step, member } = getOutermostCall(call);
  return task.isIndexed !== true && tx.journal(task.id, step, member)?.sees === undefined;
}
