/**
 * Keeps a model informed of tool calls that its history lacks or shows wrongly. For example, the
 * history says that a room was booked, but the task then failed and the booking was undone. Calls
 * are also missing if their task still waits, or belongs to a message that the user has edited.
 *
 * So a conversation watches such tasks (watched-tasks.ts). For each call, `told` has the state that
 * the conversation last heard of. Before a step starts, one new note reports the differences.
 * Stored events never change, so the provider's prompt cache stays valid.
 *
 * A task is settled once it has ended and all its calls are reported.
 */

import type { WatchedTask } from "../records/effect-records.ts";
import type { ConversationRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import { CallSearch, type FoundCall, READS_MAX } from "../tasks/call-history/call-search.ts";
import { appendChanges } from "./call-changes.ts";
import { appendCalls, appendUnsent, isReportedAsCall, reportsItsCalls } from "./call-notes.ts";
import { type Comparison, compareCalls, toReportedState } from "./compare-calls.ts";
import { readWatched, watchTasks, writeWatched } from "./watched-tasks.ts";

/** The most records to read before one step. Tasks that are left over come first the next time. */
const ALL_READS_MAX = 4 * READS_MAX;

/**
 * Appends one note with all that differs from what the conversation was told.
 * @param current the task that starts or ends now. Its stored record may be older
 */
export function reportCallChanges(
  app: Application,
  before: ConversationRecord,
  current: TaskRecord,
): ConversationRecord {
  const watched = readWatched(app.tx, before.id);
  if (watched.length === 0) return before;
  const { compared, skipped, isCutShort } = compareWatchedTasks(app.tx, watched, current);
  if (compared.length === 0) return before;

  const conversation = appendChanges(app, before, current, compared);
  if (isCutShort || compared.some(({ isSettled, hasChanged }) => isSettled || hasChanged)) {
    const updated = compared.flatMap((comparison) => updateWatchEntry(comparison, conversation));
    writeWatched(app, before.id, [...skipped, ...updated]);
  }
  return conversation;
}

/** Compares the tasks whose calls may have changed. A removed task is in neither list. */
function compareWatchedTasks(
  tx: StateReader,
  watchedTasks: readonly WatchedTask[],
  current: TaskRecord,
): { compared: Comparison[]; skipped: WatchedTask[]; isCutShort: boolean } {
  const compared: Comparison[] = [];
  const skipped: WatchedTask[] = [];
  let reads = 0;
  for (const watched of watchedTasks) {
    const isCurrent = watched.task === current.id;
    // When a task ends, only its own calls are reported. Those of others wait for the next step.
    const othersMustWait = current.phase === "ended" || reads >= ALL_READS_MAX;
    if (!isCurrent && (othersMustWait || watched.settled?.isFinal)) {
      skipped.push(watched);
      continue;
    }
    const task = isCurrent ? current : tx.task(watched.task);
    if (task === undefined) continue;
    // The number of events is unchanged, so the task was not retried.
    const isStillSettled = task.phase === "ended" && task.events === watched.settled?.taskEvents;
    if (isStillSettled) {
      skipped.push(watched);
      continue;
    }
    const search = new CallSearch(tx);
    const startingStep = isCurrent ? task.step?.n : undefined;
    compared.push(compareCalls(tx, watched, task, search, startingStep));
    reads += search.reads;
  }
  return { compared, skipped, isCutShort: reads >= ALL_READS_MAX };
}

/** Returns the task's new entry, or none if it need not be watched any more. */
function updateWatchEntry(
  { watched, task, isSettled }: Comparison,
  { chat, events: eventCount }: ConversationRecord,
): readonly WatchedTask[] {
  if (!isSettled) return [watched];
  // A failed task may be retried, and a subagent's work may still be undone by its caller.
  const isFinal = task.status !== "failed" && task.parent === undefined;
  const told = isFinal ? {} : watched.told;
  // Only a stored chat needs an empty entry, for its later branches.
  if (chat === undefined && Object.keys(told).length === 0) return [];
  return [{ ...watched, told, settled: { seq: eventCount, taskEvents: task.events, isFinal } }];
}

/**
 * Writes the calls of the task's open step into the conversation. A committed round of a tool loop
 * has its calls there already. This is for steps that wait or were stopped, for custom step code,
 * and for ensembles.
 */
export function reportOpenStep(
  app: Application,
  before: ConversationRecord,
  task: TaskRecord,
  end: "waits" | "committed" | "stopped",
): ConversationRecord {
  const { step } = task;
  if (step === null) return before;
  const isCommitted = end === "committed";
  const isWaiting = end === "waits";
  // The calls of a step that is not committed may still change.
  if (!isCommitted) watchTasks(app, before, [task.id], "own");
  if (task.undoing !== undefined) return before;

  const watched = readWatched(app.tx, before.id);
  const told = { ...watched.find((one) => one.task === task.id)?.told };
  const taskAfterStep = isCommitted ? { ...task, steps: step.n } : task;
  const needsReport = (call: FoundCall): boolean =>
    isReportedAsCall(call) && (isCommitted || !(call.id in told));

  let conversation = before;
  for (const { member, agent } of step.members) {
    if (agent === null || !reportsItsCalls(app.tx, agent)) continue;
    const state = isWaiting ? "active" : "stopped";
    const found = new CallSearch(app.tx).findInStep(taskAfterStep, step.n, member, state);
    const calls = found.filter(needsReport);
    if (calls.length > 0) conversation = appendCalls(app, conversation, agent, calls, isWaiting);
    if (end === "stopped") conversation = appendUnsent(app, conversation, found);
    for (const call of calls) told[call.id] = toReportedState(call);
  }

  const hasAppended = conversation !== before;
  if (hasAppended && watched.length > 0) {
    const updated = watched.map((one) => (one.task === task.id ? { ...one, told } : one));
    writeWatched(app, before.id, updated);
  }
  return conversation;
}
