/**
 * Removes a task's records, and its conversation with its last task. A task may have a hundred
 * thousand records, and a long command would block the cluster. So `beginRemoval` makes the task
 * unreachable, and each call of `continueRemoval` deletes as much as one command's budget allows.
 * An `endedAt` of FORGOTTEN_AT marks a task that is deleted on request (forgotten).
 *
 * - M1: The records of the task and the conversation go first, so nothing leads to the others any
 *   more.
 * - M2: The others go in pieces, each from its last number down. What is left is a record of the
 *   state, so any leader goes on with it.
 * - M3: Until the end, neither id can be used again, because new records would have the keys of old
 *   ones.
 */
import { type Body, CHECK_STEP, spaceOf } from "@triad/protocol";
import { noteWriter, unlistConversation } from "../accounts/owners.ts";
import { toPersonKey } from "../accounts/person.ts";
import { EXPIRED, expireOldestTask, expireTask } from "../conversations/chat-retention.ts";
import { readChatMessage } from "../conversations/chat-store.ts";
import { releaseFiles } from "../conversations/files.ts";
import { forgetRequests } from "../conversations/known-requests.ts";
import { removeHolder } from "../conversations/replaced-facts.ts";
import { removeNote } from "../conversations/user-facts.ts";
import { keys } from "../records/keys.ts";
import type {
  ConversationRemains,
  RemovalRecord,
  TaskRemains,
  WorkBudget,
} from "../records/long-task-records.ts";
import type { PartialRecord, StepRecord, TaskRecord } from "../records/records.ts";
import { countStepsBeforePage, removeSteps } from "../records/step-pages.ts";
import { removeLastEvents } from "../records/task-events.ts";
import type { Application } from "../store/application.ts";
import { removeEndedTask } from "../store/ended-tasks.ts";
import { removeJournal } from "../store/journal.ts";
import { removeTaskSnapshots } from "../store/outbox.ts";
import { removeSignals } from "../store/signal-store.ts";
import { removeIndex } from "../store/step-index.ts";
import { abortOtherMembers, NO_MEMBER } from "../tasks/assignment.ts";
import { countMembers } from "../tasks/members.ts";
import { countTask } from "../tasks/task-counts.ts";
import { FORGOTTEN_AT, forgetCalled, pickForgetScope } from "./forget.ts";

/** The batch size for a conversation's files, and for its entries in users' indexes. */
const AT_ONCE = 32;
/** What one such file or entry counts for in a command's budget. */
const RECORDS_PER_RELEASE = 4;

/** Removes the answers that members of an ensemble have given for an undecided step. */
export function removePartials(app: Application, task: string): void {
  for (const [key, record] of app.tx.list(keys.allPartials(task))) {
    app.release((record as PartialRecord).output);
    app.tx.remove(key);
  }
}

/** The texts in a step's record, including those of its members. */
export function listStepBodies({
  output = null,
  members,
}: {
  readonly output?: Body | null;
  readonly members?: StepRecord["members"];
}): readonly (Body | null)[] {
  return [output, ...(members ?? []).map((member) => member.output)];
}

// Numbered records are removed by their numbers. Listing them would search through everything
// written recently.

/** Removes the task's committed steps from `first` on. */
export function removeStepsFrom(
  app: Application,
  { id, steps }: Pick<TaskRecord, "id" | "steps">,
  first: number,
): void {
  for (const step of removeSteps(app.tx, id, first, steps))
    for (const body of listStepBodies(step)) app.release(body);
}

/** Removes the tasks that compute these scores, also those that still run. */
export function removeScorings(
  app: Application,
  scores: readonly { readonly task?: string | undefined }[],
): void {
  for (const { task: id } of scores) {
    const task = id === undefined ? undefined : app.tx.task(id);
    if (task === undefined) continue;
    if (task.phase !== "ended") {
      if (task.step !== null) abortOtherMembers(app, task.step, NO_MEMBER);
      countTask(app, task, -1);
      app.tx.remove(keys.open(task.id));
    }
    // A score has one step, so it goes at once.
    continueRemoval(app, beginRemoval(app, task), { records: Number.POSITIVE_INFINITY });
  }
}

/**
 * Removes the records through which the task can be found (M1). Returns the counts of the others.
 */
export function beginRemoval(app: Application, task: TaskRecord): RemovalRecord {
  const { tx } = app;
  const { id, events } = task;
  const steps = Math.max(task.steps, task.stepsMax ?? 0);
  const outcome = tx.outcome(id);
  if (outcome !== undefined) {
    removeScorings(app, outcome.scores);
    tx.remove(keys.outcome(id));
  }
  tx.remove(keys.task(id));
  removeEndedTask(app, id, task.endedAt ?? 0);
  tx.remove(keys.input(id));
  if (task.budget !== undefined) tx.remove(keys.spent(id));
  forgetRequests(app, task);
  removeTaskSnapshots(tx, id);
  if (task.key !== null && tx.idempotency(task.key)?.task === id) {
    // The key must not outlive its task.
    tx.remove(keys.idempotency(task.key));
    tx.remove(keys.due("key", task.openedAt, task.key));
  }
  // One more, because a failed task has a step that was never committed.
  const journals = steps + 1;
  const notes = {
    person: toPersonKey(spaceOf(id), task.user ?? ""),
    notes: task.known?.count ?? 0,
  };
  if (notes.notes > 0) removeHolder(app, id, notes.person);
  const isInChat = tx.conversation(task.conversation)?.chat !== undefined;
  const conversation = leaveConversation(app, task);
  if (isInChat) {
    removeScorings(app, [{ task: readChatMessage(tx, id).titling }]);
    tx.remove(keys.chatMessage(id));
    if (task.endedAt !== FORGOTTEN_AT) expireOldestTask(app, task.conversation);
  }
  return {
    task: { id, members: countMembers(task), steps, journals, events, ...notes },
    ...(conversation === undefined ? {} : { conversation }),
    isForgotten: task.endedAt === FORGOTTEN_AT,
    ...pickForgetScope(task),
    ...(isInChat || task.endedAt === EXPIRED ? { isOfChat: true } : {}),
  };
}

/** Returns what is left of the conversation, if this was its last task. */
function leaveConversation(app: Application, task: TaskRecord): ConversationRemains | undefined {
  const { tx } = app;
  const conversation = tx.conversation(task.conversation);
  if (conversation === undefined) return undefined;
  const { id, tasks, events, factChanges = 0 } = conversation;
  tx.remove(keys.conversationTask(id, task.place));
  if (tasks > 1) {
    // Its message stays. A task of feature level 3 has not noted its user.
    if (task.parent === undefined) noteWriter(app, id, task.user);
    app.putConversation({ ...conversation, tasks: tasks - 1 });
    return undefined;
  }
  tx.remove(keys.conversation(id));
  if (tx.conversationTrial(id) !== undefined) tx.remove(keys.conversationTrial(id));
  // These go at once, because their number has a limit.
  for (const prefix of [keys.facts, keys.contexts])
    for (const key of tx.list(prefix(id)).keys()) tx.remove(key);
  return { id, events, factChanges };
}

/** Removes the next batch of records (M2). Returns what is left, if anything is. */
export function continueRemoval(
  app: Application,
  removal: RemovalRecord,
  budget: WorkBudget,
): RemovalRecord | undefined {
  const task = removeTaskRecords(app, removal, budget);
  if (task.journals + task.steps + task.events + task.notes > 0) return { ...removal, task };
  if (removal.conversation === undefined) return undefined;
  const conversation = removeConversationRecords(app, removal.conversation, budget);
  if (conversation.events + conversation.factChanges > 0) return { ...removal, task, conversation };
  for (
    let released = AT_ONCE;
    released >= AT_ONCE;
    budget.records -= RECORDS_PER_RELEASE * released
  ) {
    if (budget.records <= 0) return { ...removal, task, conversation };
    released = releaseFiles(app, conversation.id, removal.isForgotten, AT_ONCE);
    // Last, so that a deletion finds the conversation as long as anything of it is left.
    if (released < AT_ONCE) released += unlistConversation(app, conversation.id, AT_ONCE);
  }
  return undefined;
}

/**
 * Calls `remove` with the last number that is left, which returns the next one. Returns where the
 * budget has ended, or 0.
 */
function countDown(from: number, budget: WorkBudget, remove: (last: number) => number): number {
  let left = from;
  for (; left > 0 && budget.records > 0; budget.records--) left = remove(left);
  return left;
}

function removeTaskRecords(
  app: Application,
  removal: RemovalRecord,
  budget: WorkBudget,
): TaskRemains {
  const { task, isForgotten, isOfChat, keepsSignals } = removal;
  const { id } = task;
  const journals = countDown(task.journals, budget, (step) => {
    for (let member = 0; member < task.members; member++) {
      // The countdown ends at 1, so the journal of the input guardrails (step 0) goes with it.
      const effects = (step === 1 ? [step, CHECK_STEP] : [step]).flatMap((n) =>
        removeJournal(app, { task: id, step: n, member }),
      );
      budget.records -= effects.length;
      for (const { signal } of isForgotten && !keepsSignals ? effects : [])
        if (signal !== undefined) budget.records -= removeSignals(app, spaceOf(id), signal.name);
      for (const calledTaskId of effects.flatMap((effect) => effect.call ?? [])) {
        if (isForgotten) forgetCalled(app, calledTaskId, removal, budget);
        else if (isOfChat === true) expireTask(app, calledTaskId);
      }
    }
    removeIndex(app.tx, id, step);
    return step - 1;
  });
  const steps = countDown(task.steps, budget, (last) => {
    removeStepsFrom(app, { id, steps: last }, countStepsBeforePage(last) + 1);
    return countStepsBeforePage(last);
  });
  const events = countDown(task.events, budget, (last) => removeLastEvents(app.tx, id, last));
  const notes = countDown(task.notes, budget, (noteNumber) => {
    removeNote(app, id, task.person, noteNumber);
    return noteNumber - 1;
  });
  return { ...task, journals, steps, events, notes };
}

function removeConversationRecords(
  app: Application,
  remains: ConversationRemains,
  budget: WorkBudget,
): ConversationRemains {
  const { id } = remains;
  const events = countDown(remains.events, budget, (seq) => {
    app.release(app.tx.event(id, seq)?.body);
    app.tx.remove(keys.event(id, seq));
    return seq - 1;
  });
  const factChanges = countDown(remains.factChanges, budget, (k) => {
    app.tx.remove(keys.factChange(id, k));
    return k - 1;
  });
  return { id, events, factChanges };
}
