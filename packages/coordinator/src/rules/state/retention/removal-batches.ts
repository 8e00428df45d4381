/**
 * Deletes the records that are left of a removed task (removal.ts), one batch in each command.
 * `budget` says how many records the command may still touch.
 *
 * These records are numbered, and the `RemovalRecord` counts each kind. With `events: 900`, event
 * 900 goes first, then 899, until the budget is spent. The next command goes on from the new count.
 * Listing the records instead would search through everything written recently.
 *
 * A task is forgotten if somebody has asked for its deletion. Otherwise it has expired.
 */

import { CHECK_STEP, spaceOf } from "@triad/protocol";
import { unlistConversation } from "../accounts/owners.ts";
import { expireTask } from "../features/chats/chat-retention.ts";
import { releaseFiles } from "../features/files/files.ts";
import { leaveWrite } from "../ledger/writes.ts";
import type { EffectRecord } from "../records/effect-records.ts";
import { keys } from "../records/keys.ts";
import type {
  ConversationRemains,
  RemovalRecord,
  TaskRemains,
  WorkBudget,
} from "../records/long-task-records.ts";
import { countStepsBeforePage } from "../records/step-pages.ts";
import { removeLastEvents } from "../records/task-events.ts";
import type { Application } from "../store/application.ts";
import { resumeRetention } from "../store/ended-tasks.ts";
import { removeEffects } from "../store/journal.ts";
import { removeSignals } from "../store/signal-store.ts";
import { removeIndex } from "../store/step-index.ts";
import { removeStepsFrom } from "../store/step-outputs.ts";
import { forgetCalled } from "./forget.ts";

/** The batch size for effects, a conversation's files, and its entries in users' indexes. */
const BATCH_SIZE = 32;
/** What one such file or entry counts for in a command's budget. */
const RECORDS_PER_RELEASE = 4;

/** Removes the next batch of records. Returns what is left, if anything is. */
export function continueRemoval(
  app: Application,
  removal: RemovalRecord,
  budget: WorkBudget,
): RemovalRecord | undefined {
  if (removal.isTemporary) app.tx.put(keys.erasure, { seq: app.seq });
  const task = removeTaskRecords(app, removal, budget);
  if (task.journals + task.steps + task.events + task.notes > 0) return { ...removal, task };

  // A conversation goes with its last task.
  if (removal.conversation === undefined) return undefined;
  const conversation = removeConversationRecords(app, removal.conversation, budget);
  if (conversation.events + conversation.factChanges + (conversation.history?.events ?? 0) > 0)
    return { ...removal, task, conversation };

  const isDone = releaseConversation(app, conversation.id, removal.isForgotten, budget);
  return isDone ? undefined : { ...removal, task, conversation };
}

/**
 * Removes records from the last one down, while the budget lasts. Returns how many are left.
 * @param removeLast removes the record with this number or a part of it, and returns how many are left
 */
function countDown(
  count: number,
  budget: WorkBudget,
  removeLast: (last: number) => number,
): number {
  let remainingCount = count;
  while (remainingCount > 0 && budget.records > 0) {
    remainingCount = removeLast(remainingCount);
    budget.records--;
  }
  return remainingCount;
}

function removeTaskRecords(
  app: Application,
  removal: RemovalRecord,
  budget: WorkBudget,
): TaskRemains {
  const { task } = removal;
  const { id } = task;
  const journals = countDown(task.journals, budget, (step) => {
    if (!removeStepJournals(app, removal, step, budget)) return step;
    removeIndex(app.tx, id, step);
    return step - 1;
  });
  // Several steps are stored in one page, and go together.
  const steps = countDown(task.steps, budget, (last) => {
    const stepsLeft = countStepsBeforePage(last);
    removeStepsFrom(app, { id, steps: last }, stepsLeft + 1);
    return stepsLeft;
  });
  const events = countDown(task.events, budget, (last) => removeLastEvents(app.tx, id, last));
  const notes = countDown(task.notes, budget, (noteNumber) => {
    app.tx.remove(keys.userFactNote(id, noteNumber));
    return noteNumber - 1;
  });
  return { ...task, journals, steps, events, notes };
}

/**
 * Each agent in the step (a member) has a journal, which records its calls and waits (effects).
 * Removes a batch of each, and returns whether all are gone.
 */
function removeStepJournals(
  app: Application,
  removal: RemovalRecord,
  step: number,
  budget: WorkBudget,
): boolean {
  const { id, members } = removal.task;
  // The countdown ends at 1, so the journal of the input guardrails (step 0) goes with it.
  const steps = step === 1 ? [step, CHECK_STEP] : [step];
  for (let member = 0; member < members; member++) {
    const effects = steps.flatMap((n) => {
      const place = { task: id, step: n, member };
      const removed = removeEffects(app, place, BATCH_SIZE);
      for (const effect of removed) leaveWrite(app, { place, effect });
      return removed;
    });
    budget.records -= effects.length;
    removeDependents(app, removal, effects, budget);
    if (steps.some((n) => app.tx.journal(id, n, member) !== undefined)) return false;
  }
  return true;
}

/**
 * A forgotten task takes along the signals that it has waited for, and its subagents' tasks. If a
 * stored chat has kept the task, it has kept those of its subagents too, and they expire now.
 */
function removeDependents(
  app: Application,
  removal: RemovalRecord,
  effects: readonly EffectRecord[],
  budget: WorkBudget,
): void {
  const { task, isForgotten, isOfChat, keepsSignals } = removal;
  if (isForgotten && !keepsSignals) {
    for (const { signal } of effects)
      if (signal !== undefined) budget.records -= removeSignals(app, spaceOf(task.id), signal.name);
  }
  for (const { call: calledTaskId } of effects) {
    if (calledTaskId === undefined) continue;
    if (isForgotten) forgetCalled(app, calledTaskId, removal, budget);
    else if (app.tx.task(calledTaskId)?.parent?.isMessage) resumeRetention(app, calledTaskId);
    else if (isOfChat === true) expireTask(app, calledTaskId);
  }
}

function removeConversationRecords(
  app: Application,
  remains: ConversationRemains,
  budget: WorkBudget,
): ConversationRemains {
  const { id, inherited = 0, trimmedChanges = 0, history } = remains;
  const removeEvents = (chain: string, count: number, skipped: number): number =>
    countDown(count, budget, (last) => {
      app.release(app.tx.event(chain, skipped + last)?.body);
      app.tx.remove(keys.event(chain, skipped + last));
      return last - 1;
    });
  const events = removeEvents(id, remains.events, inherited);
  const sharedHistoryField = history && {
    history: { ...history, events: removeEvents(history.id, history.events, 0) },
  };
  const factChanges = countDown(remains.factChanges, budget, (change) => {
    app.tx.remove(keys.factChange(id, trimmedChanges + change));
    return change - 1;
  });
  return { ...remains, ...sharedHistoryField, events, factChanges };
}

/** Releases its files, and then its entries in users' indexes. Returns whether all are gone. */
function releaseConversation(
  app: Application,
  id: string,
  isForgotten: boolean,
  budget: WorkBudget,
): boolean {
  while (budget.records > 0) {
    let released = releaseFiles(app, id, isForgotten, BATCH_SIZE);
    // The index entries go last, so that a user's deletion finds the conversation as long as any of
    // it is left.
    if (released < BATCH_SIZE) released += unlistConversation(app, id, BATCH_SIZE);
    budget.records -= RECORDS_PER_RELEASE * released;
    if (released < BATCH_SIZE) return true;
  }
  return false;
}
