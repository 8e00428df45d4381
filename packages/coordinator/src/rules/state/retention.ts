/**
 * Removes what log time makes obsolete, oldest first: ended tasks, their idempotency keys, and conversations with their last task. A Tick is proposed
 * for this and removes many records. Any other command removes a few, but more than it creates: an entry has hundreds of commands, and everything
 * waits while it is applied.
 */

import { type Body, type CommandResult, limits, spaceOf, type TranscriptEvent } from "@triad/protocol";
import { type Application, ok } from "./application.ts";
import { voidOthers } from "./assignment.ts";
import { sweepExpiries } from "./expiries.ts";
import { expireFile, expireUpload, releaseFiles } from "./files.ts";
import { removeJournals } from "./journal.ts";
import { type DueKind, keys } from "./keys.ts";
import { forgetRequests } from "./known-requests.ts";
import { forgetTold } from "./outbox.ts";
import type { ConversationRecord, DueRecord, MetaRecord, PartialRecord, StepRecord, TaskRecord } from "./records.ts";
import type { OutcomeRecord } from "./score-records.ts";
import { dropStaged, isStagedDue } from "./staging.ts";
import type { StateReader } from "./state-reader.ts";
import { removeSteps } from "./step-pages.ts";
import { countTask } from "./task-counts.ts";
import { removeTaskEvents } from "./task-events.ts";
import { removeNotes } from "./user-facts.ts";
import { expireUser } from "./user-memory.ts";
import { isVersionDue } from "./version-choice.ts";

/** Adds a task to the ended ones of the cluster, and to those of its space. */
export function listEnd({ tx }: Application, id: string, at: number): void {
  tx.put(keys.due("task", at, id), { at, id });
  if (spaceOf(id) !== "") tx.put(keys.spaceEnd(spaceOf(id), at, id), { at, id });
}

export function unlistEnd({ tx }: Application, id: string, at: number): void {
  tx.remove(keys.due("task", at, id));
  if (spaceOf(id) !== "") tx.remove(keys.spaceEnd(spaceOf(id), at, id));
}

/** Schedules an ended task for removal, and its key for when that is old enough as well. */
export function scheduleRemoval(app: Application, task: TaskRecord): void {
  const { tx } = app;
  listEnd(app, task.id, app.at);
  const meta = tx.meta();
  tx.put(keys.meta, { ...meta, oldestTask: meta.oldestTask ?? app.at });
  if (task.key !== null) scheduleKeyRemoval(app, task.key, task.openedAt);
}

/** @param at when the key was first used */
export function scheduleKeyRemoval({ tx }: Application, key: string, at: number): void {
  tx.put(keys.due("key", at, key), { at, id: key });
  const meta = tx.meta();
  tx.put(keys.meta, { ...meta, oldestKey: meta.oldestKey === null || at < meta.oldestKey ? at : meta.oldestKey });
}

export function pauseRetention({ tx, at }: Application): CommandResult {
  tx.put(keys.meta, { ...tx.meta(), pausedUntil: at + limits.RETENTION_PAUSE_MS });
  return ok;
}

const isPaused = ({ pausedUntil = 0 }: MetaRecord, at: number): boolean => at < pausedUntil;

/** Tasks that ended up to this time are due. Those that were deleted on request have the time 0 (forget.ts). */
function lastEndDue(tx: StateReader, at: number): number {
  return isPaused(tx.meta(), at) ? 0 : Math.max(0, at - tx.config().retentionMs);
}

/** Whether a command at log time `at` would remove something, so that a Tick is worth an entry. */
export function anythingDue(app: { readonly tx: StateReader }, at: number): boolean {
  const meta = app.tx.meta();
  const config = app.tx.config();
  return (
    (meta.oldestTask !== null && meta.oldestTask <= lastEndDue(app.tx, at)) ||
    (meta.oldestKey !== null && meta.oldestKey + config.keyTtlMs <= at) ||
    (meta.nextExpiry !== undefined && meta.nextExpiry <= at && !isPaused(meta, at)) ||
    isStagedDue(meta, at) ||
    isVersionDue(meta.emptyVersion, at)
  );
}

/** Removes what is due, at most `budget` records. Called at the start of every command. */
export function removeDue(app: Application, budget: number): void {
  if (!anythingDue(app, app.at)) return;
  if (isStagedDue(app.tx.meta(), app.at)) dropStaged(app);
  const config = app.tx.config();
  const removedKeys = sweep(app, "key", app.at - config.keyTtlMs, budget, (key) => app.tx.remove(keys.idempotency(key)));
  // Skipped when the leader only rehearses a command. The last task also removes its conversation, which may take seconds. A leader that did this
  // before each append would be deposed every time, and so would its successor.
  if (!app.rehearsal) sweep(app, "task", lastEndDue(app.tx, app.at), budget - removedKeys, (id) => removeTask(app, id));
  if (!app.rehearsal && !isPaused(app.tx.meta(), app.at))
    sweepExpiries(app, budget, { upload: expireUpload, file: expireFile, user: expireUser });
}

function sweep(app: Application, kind: DueKind, upTo: number, budget: number, remove: (id: string) => void): number {
  let removed = 0;
  let oldest: number | null = null;
  // One more than the budget, because the first remaining record tells when the next removal is due.
  for (const [key, record] of app.tx.first(keys.dues(kind), budget + 1)) {
    const due = record as DueRecord;
    if (removed >= budget || due.at > upTo) {
      oldest = due.at;
      break;
    }
    app.tx.remove(key);
    remove(due.id);
    removed++;
  }
  const meta = app.tx.meta();
  app.tx.put(keys.meta, kind === "task" ? { ...meta, oldestTask: oldest } : { ...meta, oldestKey: oldest });
  return removed;
}

function removeAll(app: Application, prefix: string): void {
  for (const key of app.tx.list(prefix).keys()) app.tx.remove(key);
}

export function removePartials(app: Application, task: string): void {
  for (const [key, record] of app.tx.list(keys.allPartials(task))) {
    app.release((record as PartialRecord).output);
    app.tx.remove(key);
  }
}

/** The texts in a step's record, including those of its members. */
export function bodiesOfStep({
  output = null,
  members,
}: {
  readonly output?: Body | null;
  readonly members?: StepRecord["members"];
}): readonly (Body | null)[] {
  return [output, ...(members ?? []).map((member) => member.output)];
}

// Numbered records are removed by their numbers. Listing them would search through everything written recently.

/** Removes the task's committed steps from `first` on. */
export function removeStepsFrom(app: Application, { id, steps }: TaskRecord, first: number): void {
  for (const step of removeSteps(app.tx, id, first, steps)) for (const body of bodiesOfStep(step)) app.release(body);
}

function removeEvents(app: Application, { id, events }: ConversationRecord): void {
  for (let seq = 1; seq <= events; seq++) {
    const key = keys.event(id, seq);
    app.release((app.tx.get(key) as TranscriptEvent | undefined)?.body);
    app.tx.remove(key);
  }
}

/** Removes the tasks that compute these scores, also those that still run. */
export function removeScorings(app: Application, { scores }: OutcomeRecord): void {
  for (const { task: id } of scores) {
    const task = id === undefined ? undefined : app.tx.task(id);
    if (task === undefined) continue;
    if (task.phase !== "ended") {
      if (task.step !== null) voidOthers(app, task.step, -1);
      countTask(app, task, -1);
      app.tx.remove(keys.open(task.id));
    }
    removeTask(app, task.id);
  }
}

function removeTask(app: Application, id: string): void {
  const { tx } = app;
  const task = tx.task(id);
  if (task === undefined) return;
  const outcome = tx.outcome(id);
  if (outcome !== undefined) {
    removeScorings(app, outcome);
    tx.remove(keys.outcome(id));
  }
  tx.remove(keys.task(id));
  unlistEnd(app, id, task.endedAt ?? 0);
  tx.remove(keys.input(id));
  if (task.budget !== undefined) tx.remove(keys.spent(id));
  removeStepsFrom(app, task, 1);
  removeTaskEvents(tx, id, task.events);
  removeJournals(app, task);
  forgetRequests(app, task);
  forgetTold(tx, id);
  removeNotes(app, task);
  if (task.key !== null && tx.idempotency(task.key)?.task === id) {
    // The key must not outlive its task.
    tx.remove(keys.idempotency(task.key));
    tx.remove(keys.due("key", task.openedAt, task.key));
  }
  const conversation = tx.conversation(task.conversation);
  if (conversation === undefined) return;
  tx.remove(keys.conversationTask(conversation.id, task.place));
  if (conversation.tasks > 1) {
    app.putConversation({ ...conversation, tasks: conversation.tasks - 1 });
    return;
  }
  tx.remove(keys.conversation(conversation.id));
  if (tx.conversationTrial(conversation.id) !== undefined) tx.remove(keys.conversationTrial(conversation.id));
  removeEvents(app, conversation);
  releaseFiles(app, conversation.id, task.endedAt === 0);
  for (let k = 1; k <= (conversation.factChanges ?? 0); k++) tx.remove(keys.factChange(conversation.id, k));
  for (const prefix of [keys.facts, keys.contexts]) removeAll(app, prefix(conversation.id));
}
