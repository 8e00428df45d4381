/**
 * User facts are named values that follow a user from one conversation to the next, such as a
 * preferred language. This is how a task reads and sets them. The task keeps numbered notes of what
 * it saw and what it replaced, for replays and undos.
 *
 * - U1: They never enter a conversation, which other people may share.
 * - U2: All runs of a step see them as they were at its first run, whatever other conversations set
 *   meanwhile. The task keeps a copy when they have changed.
 * - U3: An undo gives them their earlier values back, like the facts of a conversation. Values that
 *   were deleted meanwhile stay deleted.
 * - U4: Once another user has answered a question of a task, that task changes no fact of its user.
 *   Nobody knows which facts follow from the answer.
 */

import {
  type EffectResolved,
  type FactsDelta,
  kindOf,
  limits,
  spaceOf,
  type TaskError,
} from "@triad/protocol";
import type { UserFactHistory } from "@triad/protocol/internal";
import { getCommandTime, noteFactsDeleted } from "../../accounts/memory-deletions.ts";
import { hasWritten, noteWriter } from "../../accounts/owners.ts";
import { toPersonKey } from "../../accounts/person.ts";
import { FACTS_TOO_LARGE, type FactProvenance, mergeFacts } from "../../conversations/facts.ts";
import { setHolder } from "../../conversations/replaced-facts.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { keys } from "../../records/keys.ts";
import {
  decodeFactsToRestore,
  encodeFactsToRestore,
  type NotesWalk,
  type WorkBudget,
} from "../../records/long-task-records.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import type { ChangeTime, FactNoteRecord, UserFact } from "../../records/user-records.ts";
import { sortedEntries, sortedKeys } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import { listCallChain } from "../../store/callers.ts";
import { isInGuardrailStep } from "../../store/guardrail-state.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { chooseVersion } from "../../store/version-choice.ts";
import { findVersionByWorkerId } from "../../store/version-lookup.ts";
import { type StepFilter, skipUndoneValues } from "./earlier-values.ts";
import { noteMemoryRead, readFactHistory } from "./fact-history.ts";
import { readStableRetention } from "./memory-retention.ts";
import {
  changeUserFacts,
  type FactChanges,
  findTaskPerson,
  fitsUser,
  precedesDeletion,
  readMemoryRetention,
  readUser,
  USER_FACTS_TOO_LARGE,
} from "./user-memory.ts";

/**
 * A note has either `seen`, a snapshot of the facts, or `before`, the values that a step replaced.
 * `task.known` has the number of notes, and the version of the facts in the last snapshot.
 */
export function addNote(
  { tx }: Application,
  task: TaskRecord,
  record: FactNoteRecord,
  version: number = task.known?.version ?? 0,
): TaskRecord {
  const count = (task.known?.count ?? 0) + 1;
  tx.put(keys.userFactNote(task.id, count), record);
  return { ...task, known: { count, version } };
}

/** Newest first. */
function* readNotes(tx: StateReader, { id, known }: TaskRecord): Generator<FactNoteRecord> {
  for (let noteNumber = known?.count ?? 0; noteNumber > 0; noteNumber--)
    yield tx.get(keys.userFactNote(id, noteNumber))!;
}

/** Removes one note of a task that is gone. */
export function removeNote(
  app: Application,
  task: string,
  person: string,
  noteNumber: number,
): void {
  setHolder(app, task, person, app.tx.get(keys.userFactNote(task, noteNumber))!, false);
  app.tx.remove(keys.userFactNote(task, noteNumber));
}

/**
 * Takes a snapshot of the user's facts before a step first runs, unless the task's last one is
 * still current (U2).
 */
export function pinUserFacts(app: Application, task: TaskRecord, worker: string): TaskRecord {
  if (
    task.user === undefined ||
    task.undoing !== undefined ||
    task.step?.members.every(({ start }) => start === 0) !== true
  )
    return task;
  const person = findTaskPerson(app.tx, task, findVersionByWorkerId(app.tx, worker));
  const user = person === undefined ? undefined : readUser(app.tx, person);
  if (person !== undefined && !isInGuardrailStep(task)) noteMemoryRead(app, task, user);
  const { facts = {}, version = 0 } = user ?? {};
  if (version === (task.known?.version ?? 0)) return task;
  const seen = Object.fromEntries(sortedEntries(facts).map(([name, { value }]) => [name, value]));
  return addNote(app, task, { step: task.step.n, seen }, version);
}

/** What a step sees. Undefined if the task has no user, or its version has no memory. */
export function readUserFactsAt(
  tx: StateReader,
  task: TaskRecord,
  step: number,
): FactsDelta | undefined {
  for (const record of readNotes(tx, task))
    if ("seen" in record && record.step <= step) return record.seen;
  return findTaskPerson(tx, task) === undefined ? undefined : {};
}

/**
 * What a model reads of the user's facts. Unlike a step's snapshot, it lacks those deleted since.
 * @param sees the last event that the step sees
 */
export function readUserFactHistory(
  tx: StateReader,
  task: TaskRecord,
  sees: number,
): UserFactHistory | undefined {
  const person = findTaskPerson(tx, task);
  const conversation = tx.conversation(task.conversation);
  if (person === undefined) return undefined;
  return conversation && readFactHistory(conversation, readUser(tx, person), sees);
}

export const USER_MISSING: TaskError = {
  code: "TRIAD_USER_MISSING",
  message: 'a fact whose name begins with "user:" belongs to a user, and the task has no `user`',
};

/**
 * The names in `delta` that are user facts. Without a task, a name counts only if it is a user fact
 * in every version that gets tasks.
 */
export function listUserFactNames(
  tx: StateReader,
  task: TaskRecord | undefined,
  delta: FactsDelta,
): readonly string[] {
  const names = sortedKeys(delta).filter((name) => name.startsWith(limits.USER_FACT_PREFIX));
  if (names.length === 0) return [];
  const retentions =
    task === undefined
      ? [readMemoryRetention(tx, undefined), readStableRetention(tx)]
      : [readMemoryRetention(tx, chooseVersion(tx, task))];
  return retentions.includes(undefined) ? [] : names;
}

/**
 * Records that a user has answered a question, and so has written in the conversation. Approvals
 * don't count. Neither do answers of outside reviewers, whose `by` is only a label.
 */
export function recordAnswerer(
  app: Application,
  asker: TaskRecord,
  effect: EffectRecord,
  { by, isUser }: EffectResolved,
): void {
  if (by === undefined || kindOf(effect) !== "question") return;
  const { id, conversation, user = by } = listCallChain(app.tx, asker).at(-1) ?? asker;
  if ((isUser ?? effect.answer?.inChat) === undefined && !hasWritten(app.tx, conversation, by))
    return;
  noteWriter(app, conversation, by);
  const task = app.tx.task(id);
  // After another user's answer, the task may change no user facts (U4).
  if (task !== undefined && user !== by) app.putTask({ ...task, hasOthersAnswer: true });
}

export const hasOthersAnswer = (tx: StateReader, task: TaskRecord): boolean =>
  listCallChain(tx, task).at(-1)?.hasOthersAnswer === true;

/**
 * The facts that the task may set. User facts are dropped in an operator's trial run, in a
 * temporary chat, and after another user's answer (U4).
 */
export function selectAllowedFacts(
  tx: StateReader,
  task: TaskRecord,
  delta: FactsDelta,
): FactsDelta {
  const names = listUserFactNames(tx, task, delta);
  if (names.length === 0 || !(task.isStaffTry || task.isTemporary || hasOthersAnswer(tx, task)))
    return delta;
  return omitFacts(delta, names);
}

/** The facts of a request, without its user facts if the memory was deleted before the task began. */
export function selectRequestFacts(
  tx: StateReader,
  task: TaskRecord,
  facts: FactsDelta,
): FactsDelta {
  const names = listUserFactNames(tx, task, facts);
  const person = names.length === 0 ? undefined : findTaskPerson(tx, task);
  return person !== undefined && precedesDeletion(tx, task, person)
    ? omitFacts(facts, names)
    : facts;
}

const omitFacts = (facts: FactsDelta, names: readonly string[]): FactsDelta =>
  Object.fromEntries(sortedEntries(facts).filter(([name]) => !names.includes(name)));

/** Null if the value removes the fact. */
export function createUserFact(
  { tx, at }: Application,
  task: TaskRecord,
  { agent }: FactProvenance,
  value: FactsDelta[string] | undefined,
  changed: ChangeTime,
): UserFact | null {
  const conversation = listCallChain(tx, task).at(-1)?.conversation ?? "";
  return value == null ? null : { value, changed, at, by: agent, task: task.id, conversation };
}

export type FactsSet =
  | {
      readonly task: TaskRecord;
      readonly conversation: ConversationRecord;
      readonly facts: FactsDelta;
    }
  | { readonly error: TaskError };

/**
 * Sets the facts of a request or a step, each where it belongs (U1). Returns those of the
 * conversation. After an error, nothing is set.
 * @param times when the user facts were changed. Default: now
 */
export function setFacts(
  app: Application,
  task: TaskRecord,
  storedConversation: ConversationRecord,
  requestedFacts: FactsDelta,
  origin: FactProvenance,
  times?: ReadonlyMap<string, ChangeTime>,
): FactsSet {
  const { tx } = app;
  const delta = selectAllowedFacts(tx, task, requestedFacts);
  const userFactNames = listUserFactNames(tx, task, delta);
  if (userFactNames.length === 0) {
    const conversation = mergeFacts(app, storedConversation, delta, origin);
    return conversation === undefined
      ? { error: FACTS_TOO_LARGE }
      : { task, conversation, facts: delta };
  }
  const person = findTaskPerson(tx, task);
  if (person === undefined) return { error: USER_MISSING };
  const changes: FactChanges = userFactNames.map((name) => [
    name,
    createUserFact(app, task, origin, delta[name], times?.get(name) ?? getCommandTime(app)),
  ]);
  if (!fitsUser(tx, person, changes)) return { error: USER_FACTS_TOO_LARGE };
  // The conversation may have a fact with a `user:` name from before the team had memory. Removing
  // the user fact removes that fact too.
  const isForConversation = (name: string): boolean =>
    !userFactNames.includes(name) ||
    (delta[name] === null && tx.get(keys.fact(storedConversation.id, name)) !== undefined);
  const facts = Object.fromEntries(
    sortedEntries(delta).filter(([name]) => isForConversation(name)),
  );
  const conversation = mergeFacts(app, storedConversation, facts, origin);
  if (conversation === undefined) return { error: FACTS_TOO_LARGE };
  const previousUserFacts = readUser(tx, person)?.facts ?? {};
  changeUserFacts(app, person, changes, task);
  noteFactsDeleted(
    app,
    person,
    userFactNames.filter((name) => delta[name] == null),
    times,
  );
  const undoNote: FactNoteRecord = {
    step: origin.step,
    // Each entry has the fact's name, its previous value, and whether this change removes it.
    before: userFactNames.map((name) => [
      name,
      previousUserFacts[name] ?? null,
      delta[name] == null,
    ]),
  };
  // Lists the task as holding old values, so that a deletion of the user's data finds them.
  setHolder(app, task.id, person, undoNote, true);
  return { task: addNote(app, task, undoNote), conversation, facts };
}

/**
 * Finds the values that an undo must restore. Reads the task's notes, newest first, until the
 * command's budget ends. The next command passes the result as `progress`: `left` counts the unread
 * notes, `earlier` has the facts to restore, and `lasting` names those whose older notes don't count.
 * @param isUndone whether the step's change of this name is taken back
 */
export function walkNotes(
  tx: StateReader,
  task: TaskRecord,
  isUndone: (step: number, name: string) => boolean,
  budget: WorkBudget,
  progress: NotesWalk = { left: task.known?.count ?? 0, earlier: [], lasting: [] },
): NotesWalk {
  const factsToRestore = decodeFactsToRestore(progress);
  const keptNames = new Set(progress.lasting);
  let { left: noteNumber } = progress;
  for (; noteNumber > 0 && budget.records > 0; noteNumber--, budget.records--) {
    const record = tx.get(keys.userFactNote(task.id, noteNumber))!;
    for (const [name, oldFact, isRemoved] of "before" in record ? record.before : []) {
      if (!isUndone(record.step, name)) keptNames.add(name);
      // The oldest undone note has the value to restore. The newest tells if the fact was removed.
      if (!keptNames.has(name))
        factsToRestore.set(name, {
          noteNumber,
          isRemoved: factsToRestore.get(name)?.isRemoved ?? isRemoved === true,
        });
      // Somebody else has set the fact in between, so the task's earlier changes were replaced.
      if (oldFact !== null && oldFact.task !== task.id) keptNames.add(name);
    }
  }
  return {
    left: noteNumber,
    earlier: encodeFactsToRestore(factsToRestore),
    lasting: [...keptNames],
  };
}

/**
 * Restores the earlier values (U3). A fact that somebody else has set or removed since stays as it
 * is.
 * @param wasUndone whether a step's change of this name is undone, by this task or another
 */
export function undoUserFacts(
  app: Application,
  task: TaskRecord,
  walk: NotesWalk,
  wasUndone: StepFilter,
): void {
  if (task.user === undefined) return;
  // The key is built directly, because the version that runs the undo may have no memory. The notes
  // still tell what was set.
  const person = toPersonKey(spaceOf(task.id), task.user);
  const currentFacts = readUser(app.tx, person)?.facts ?? {};

  const changes: [string, UserFact | null][] = [];
  for (const [name, { noteNumber, isRemoved }] of decodeFactsToRestore(walk)) {
    const current = currentFacts[name];
    const isLastWriter = current === undefined ? isRemoved : current.task === task.id;
    if (!isLastWriter) continue;

    const note = app.tx.get(keys.userFactNote(task.id, noteNumber));
    if (note === undefined || !("before" in note)) continue;
    const [, oldFact = null] = note.before.find(([one]) => one === name) ?? [];
    const isOwn = oldFact?.task === task.id;
    changes.push([name, isOwn ? oldFact : skipUndoneValues(app.tx, name, oldFact, wasUndone)]);
  }

  restoreUserFacts(app, task, person, changes);
}

/** Restores the earlier values of the facts that this task has set last, if that change is undone. */
export function dropUndoneUserFacts(
  app: Application,
  task: TaskRecord,
  wasUndone: StepFilter,
): void {
  if (task.user === undefined) return;
  const person = toPersonKey(spaceOf(task.id), task.user);
  const changes: FactChanges = sortedEntries(readUser(app.tx, person)?.facts ?? {})
    .filter(([, fact]) => fact.task === task.id)
    .flatMap(([name, fact]) => {
      const restored = skipUndoneValues(app.tx, name, fact, wasUndone);
      return restored === fact ? [] : [[name, restored] as const];
    });
  restoreUserFacts(app, task, person, changes);
}

function restoreUserFacts(
  app: Application,
  task: TaskRecord,
  person: string,
  changes: FactChanges,
): void {
  if (changes.length === 0) return;
  // If the previous values no longer fit the user's size limit, the facts are deleted instead.
  changeUserFacts(
    app,
    person,
    fitsUser(app.tx, person, changes) ? changes : changes.map(([name]) => [name, null]),
    task,
  );
}
