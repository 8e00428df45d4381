/**
 * User facts are named values that follow a user from one conversation to the next, such as a
 * preferred language. This is how a task reads and sets them.
 *
 * - U1: They never enter a conversation, which other people may share.
 * - U2: All runs of a step see them as they were at its first run, whatever other conversations set
 *   meanwhile. The task keeps a copy when they have changed. Only an undo changes that copy, because
 *   a retry must not see undone values.
 * - U3: A deleted fact stays deleted. No undo brings it back, and neither does a step that began
 *   before the deletion, because that step still sees the fact.
 * - U4: Once another user has answered a question of a task, that task changes no fact of its user.
 *   Nobody knows which facts follow from the answer.
 */

import {
  type EffectResolved,
  type FactsDelta,
  kindOf,
  limits,
  type TaskError,
} from "@triad/protocol";
import { getField, isSameJson, type UserFactHistory } from "@triad/protocol/internal";
import {
  getCommandTime,
  isFactDeletedAfter,
  noteFactsDeleted,
} from "../../accounts/memory-deletions.ts";
import { hasWritten, noteWriter } from "../../accounts/owners.ts";
import {
  FACTS_TOO_LARGE,
  type FactProvenance,
  readFact,
  storeFacts,
} from "../../conversations/facts.ts";
import { renewsSnapshot } from "../../conversations/pinned-view.ts";
import { addValue } from "../../ledger/fact-values.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { ChangeTime, FactValue } from "../../records/fact-records.ts";
import { keys } from "../../records/keys.ts";
import type { ConversationRecord, Member, TaskRecord } from "../../records/records.ts";
import type { FactNoteRecord } from "../../records/user-records.ts";
import { sortedEntries, sortedKeys } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import { listCallChain } from "../../store/callers.ts";
import { isInGuardrailStep } from "../../store/guardrail-state.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { chooseVersion } from "../../store/version-choice.ts";
import { findVersionByWorkerId } from "../../store/version-lookup.ts";
import { noteMemoryRead, readFactHistory } from "./fact-history.ts";
import { readStableRetention } from "./memory-retention.ts";
import {
  changeUserFacts,
  findTaskPerson,
  fitsUser,
  listStoredFacts,
  precedesDeletion,
  readMemoryRetention,
  readUser,
  USER_FACTS_TOO_LARGE,
} from "./user-memory.ts";

/**
 * Takes a snapshot of the user's facts before a step first runs, or before a round asks its model
 * anew after an undo, unless the task's last one is still current (U2).
 */
export function pinUserFacts(app: Application, task: TaskRecord, worker: string): TaskRecord {
  if (task.user === undefined || task.undoing !== undefined || task.step === null) return task;
  const isUnpinned = (member: Member): boolean =>
    member.start === 0 || (task.undoCount !== undefined && renewsSnapshot(app.tx, task, member));
  if (!task.step.members.every(isUnpinned)) return task;
  const person = findTaskPerson(app.tx, task, findVersionByWorkerId(app.tx, worker));
  const user = person === undefined ? undefined : readUser(app.tx, person);
  if (person !== undefined && !isInGuardrailStep(task)) noteMemoryRead(app, task, user);
  const { facts = {}, version = 0 } = user ?? {};
  if (version === (task.known?.version ?? 0)) return task;
  const seen = Object.fromEntries(sortedEntries(facts).map(([name, { value }]) => [name, value]));
  const count = (task.known?.count ?? 0) + 1;
  app.tx.put(keys.userFactNote(task.id, count), { step: task.step.n, seen });
  return { ...task, known: { count, version } };
}

/**
 * Updates the snapshot of a step that runs again after an undo, so that it has no undone value. The
 * undo has removed all values of the task that it could, so earlier steps have set those that can
 * be undone now. A fact that they have not set again is back at the value that the previous step saw.
 */
export function repinUserFacts(app: Application, task: TaskRecord, step: number): TaskRecord {
  const { tx } = app;
  const person = findTaskPerson(tx, task);
  if (person === undefined) return task;
  const stored = new Map(listStoredFacts(readUser(tx, person)));
  const previous = readUserFactsAt(tx, task, step - 1) ?? {};
  const note = findNote(tx, task, step);
  const before = note?.seen ?? {};
  const values = sortedKeys({ ...Object.fromEntries(stored), ...before }).map((name) => {
    const { value = null, undo, task: setterId = "" } = stored.get(name) ?? {};
    const setter = undo === undefined ? undefined : tx.task(setterId);
    const isRedone = setter && listCallChain(tx, setter).some(({ id }) => id === task.id);
    const isReverted = isSameJson(value, getField(previous, name));
    return [name, isRedone || isReverted ? value : getField(before, name)] as const;
  });
  const seen = Object.fromEntries(values.filter(([, value]) => value !== null));
  if (isSameJson(seen, before)) return task;
  // A new note would also hide those of later steps, so the step's own note is replaced.
  const { count = 0, version = 0 } = task.known ?? {};
  const noteNumber = note?.step === step ? note.number : count + 1;
  tx.put(keys.userFactNote(task.id, noteNumber), { step, seen });
  return { ...task, known: { count: Math.max(count, noteNumber), version } };
}

function findNote(
  tx: StateReader,
  task: TaskRecord,
  step: number,
): (FactNoteRecord & { readonly number: number }) | undefined {
  for (let number = task.known?.count ?? 0; number > 0; number--) {
    const note = tx.get(keys.userFactNote(task.id, number))!;
    if (note.seen !== undefined && note.step <= step) return { ...note, number };
  }
  return undefined;
}

/** What a step sees. Undefined if the task has no user, or its version has no memory. */
export function readUserFactsAt(
  tx: StateReader,
  task: TaskRecord,
  step: number,
): FactsDelta | undefined {
  return (
    findNote(tx, task, step)?.seen ?? (findTaskPerson(tx, task) === undefined ? undefined : {})
  );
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

/** What is known of a step's facts, beyond their values. */
export interface StepChanges {
  readonly start: ChangeTime;
  describe(name: string): Omit<FactValue, "value" | "task"> & { readonly changed: ChangeTime };
}

export type FactsSet =
  | {
      readonly conversation: ConversationRecord;
      /** The conversation's facts that have their new value. A later one may hide it. */
      readonly facts: FactsDelta;
      readonly userFacts: FactsDelta;
    }
  | { readonly error: TaskError };

/**
 * Sets the facts of a request or a step, each where it belongs (U1). After an error, nothing is set.
 * @param step absent for a request, whose facts are set now and can't be undone
 */
export function setFacts(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  requestedFacts: FactsDelta,
  origin: FactProvenance,
  step?: StepChanges,
): FactsSet {
  const { tx } = app;
  const delta = selectAllowedFacts(tx, task, requestedFacts);
  const describe = step?.describe ?? (() => ({ changed: getCommandTime(app) }));
  const userFactNames = listUserFactNames(tx, task, delta);
  const updates = sortedEntries(delta).flatMap(([name, value]) => {
    const fact = readFact(tx, conversation, name);
    // The conversation may have a fact with a `user:` name from before the team had memory. Removing
    // the user fact removes that fact too.
    if (userFactNames.includes(name) && (value !== null || fact === undefined)) return [];
    return [addValue(tx, name, fact, { ...origin, ...describe(name), value, version: 0 })];
  });
  if (userFactNames.length === 0) {
    const stored = storeFacts(app, conversation, updates, origin);
    return stored === undefined ? { error: FACTS_TOO_LARGE } : { ...stored, userFacts: {} };
  }

  const person = findTaskPerson(tx, task);
  if (person === undefined) return { error: USER_MISSING };
  const storedFacts = new Map(listStoredFacts(readUser(tx, person)));
  const { conversation: root } = listCallChain(tx, task).at(-1) ?? task;
  const source = { at: app.at, by: origin.agent, task: task.id, conversation: root };
  const userUpdates = userFactNames.flatMap((name) => {
    const value = delta[name] ?? null;
    if (value !== null && step && isFactDeletedAfter(app, person, name, step.start)) return []; // U3
    return [addValue(tx, name, storedFacts.get(name), { ...source, ...describe(name), value })];
  });
  if (!fitsUser(tx, person, userUpdates)) return { error: USER_FACTS_TOO_LARGE };
  const stored = storeFacts(app, conversation, updates, origin);
  if (stored === undefined) return { error: FACTS_TOO_LARGE };
  if (userUpdates.length > 0) changeUserFacts(app, person, userUpdates, task);
  const names = userUpdates
    .filter(({ replaced }) => replaced !== undefined)
    .map(({ name }) => name);
  const removed = names.filter((name) => delta[name] === null);
  noteFactsDeleted(app, person, removed, (name) => describe(name).changed);
  return { ...stored, userFacts: Object.fromEntries(names.map((name) => [name, delta[name]!])) };
}
