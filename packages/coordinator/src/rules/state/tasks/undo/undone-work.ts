/**
 * Restores the earlier values of the facts that undone steps have set. If a step has booked a room
 * and set the fact `room`, that fact must go with the booking.
 *
 * This happens when the undo begins, because the undo may wait for a person while the conversation
 * goes on. reported-calls.ts tells the model about the calls themselves.
 *
 * It walks backwards through the log of fact changes, and through the task's notes about its user's
 * facts. A long walk is spread over several commands.
 */

import { CHECK_STEP, type Fact, type FactsDelta } from "@triad/protocol";
import { mergeFacts, readFactChange, readFacts } from "../../conversations/facts.ts";
import { appendNote } from "../../conversations/notes.ts";
import { dropUndoneUserFacts, undoUserFacts, walkNotes } from "../../features/memory/user-facts.ts";
import { formatNames } from "../../format-names.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { FactsWalk, UndoWalks, WorkBudget } from "../../records/long-task-records.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import { sortedEntries, sortedKeys } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import { createWorkBudget } from "../../store/postponed.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { listUndoableSteps } from "../../store/undo-index.ts";
import { countMembers } from "../execution/members.ts";
import { findEarlierFacts } from "./earlier-facts.ts";
import { hasUndo, isExternalCall } from "./undoable.ts";

/** The step number of a change that no step has made, such as that of an undo. */
const NO_STEP = 0;

const FACTS_RESTORED = "The facts that the stopped work had set have their earlier values again.";

interface UndoneStep {
  readonly n: number;
  /**
   * The number of the conversation's last event before the step began. Set if it has work to undo.
   */
  readonly sees: number | undefined;
  /** The facts that only tools without `undo` have set. */
  readonly keptFacts: readonly string[];
  /** The facts that tools both with and without `undo` have changed. They are reverted entirely. */
  readonly mixedFacts: readonly string[];
}

/**
 * Reverts the facts of the steps that will be undone. If they have changed too often for one
 * command, this changes nothing and returns what it has found. The next call gets that as
 * `progress`.
 */
export function revertUndoneWork(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  progress?: UndoWalks,
): ConversationRecord | { readonly walks: UndoWalks } {
  const firstStep = app.isDryRun ? undefined : findFirstUndoneStep(app.tx, task);
  if (firstStep === undefined) return conversation;
  const stepCache = new Map<number, UndoneStep | undefined>();
  const getUndoneStep = (n: number): UndoneStep | undefined => {
    if (!stepCache.has(n))
      stepCache.set(
        n,
        n < firstStep.n || n > task.steps + 1 ? undefined : readUndoneStep(app.tx, task, n),
      );
    return stepCache.get(n);
  };
  const isUndone = (step: number, name: string): boolean =>
    getUndoneStep(step)?.keptFacts.includes(name) === false;
  const budget = createWorkBudget();
  const walks = {
    notes: walkNotes(app.tx, task, isUndone, budget, progress?.notes),
    facts: walkFacts(
      app.tx,
      conversation,
      { task: task.id, sees: firstStep.sees ?? 0, isUndone },
      budget,
      progress?.facts,
    ),
  };
  const unreadCount = walks.notes.left + walks.facts.left;
  if (unreadCount > 0) return { walks };
  const isSetByUndone = (place: Pick<Fact, "task" | "step">, name: string): boolean =>
    place.task === task.id ? isUndone(place.step, name) : wasUndone(app.tx, place, name);
  undoUserFacts(app, task, walks.notes, isSetByUndone);
  const earlierFacts = collectEarlierFacts(
    app.tx,
    conversation,
    task.id,
    walks.facts,
    isSetByUndone,
  );
  if (earlierFacts.size === 0) return conversation;
  const mixedFacts = new Set([...stepCache.values()].flatMap((step) => step?.mixedFacts ?? []));
  const lostNames = [...earlierFacts.keys()].filter((name) => mixedFacts.has(name));
  if (lostNames.length > 0) app.emit({ kind: "factsLost", task: task.id, names: lostNames });
  const note = { task: task.id, step: firstStep.n, lostNames };
  return restoreFacts(app, conversation, earlierFacts, note);
}

interface UndoNote {
  readonly task: string;
  /** The first step whose facts are reverted. */
  readonly step: number;
  readonly lostNames: readonly string[];
}

/** Writes the earlier values, and a note about that. Null deletes a fact. */
export function restoreFacts(
  app: Application,
  conversation: ConversationRecord,
  earlierFacts: ReadonlyMap<string, Fact | null>,
  { task, step, lostNames }: UndoNote,
): ConversationRecord {
  const origin = { task, step: NO_STEP, agent: "" };
  let facts: FactsDelta = Object.fromEntries(
    [...earlierFacts].map(([name, fact]) => [name, fact?.value ?? null]),
  );
  let updatedConversation = mergeFacts(app, conversation, facts, origin, earlierFacts);
  if (updatedConversation === undefined) {
    // There is no room for the earlier values any more, so the facts are deleted (null).
    facts = Object.fromEntries(sortedKeys(facts).map((name) => [name, null]));
    updatedConversation = mergeFacts(app, conversation, facts, origin) ?? conversation;
  }
  return appendNote(app, updatedConversation, { task, step, text: describeUndo(lostNames), facts });
}

/**
 * Reverts the user facts that a task has set with a shared call, after another task has undone that
 * call. The task may have nothing to undo itself, and then `revertUndoneWork` never runs for it.
 */
export function revertSharedUserFacts(app: Application, sharer: TaskRecord): void {
  dropUndoneUserFacts(app, sharer, (place, name) => wasUndone(app.tx, place, name));
}

function describeUndo(lostNames: readonly string[]): string {
  if (lostNames.length === 0) return FACTS_RESTORED;
  return `${FACTS_RESTORED} Calls that still stand had changed some of them too. Their changes could not be joined with the earlier values, and are lost: ${formatNames(lostNames)}.`;
}

function findFirstUndoneStep(tx: StateReader, task: TaskRecord): UndoneStep | undefined {
  for (const n of listUndoableSteps(tx, task, task.steps + 1, "oldestFirst")) {
    const step = n === CHECK_STEP ? undefined : readUndoneStep(tx, task, n);
    if (step?.sees !== undefined) return step;
  }
  return undefined;
}

/**
 * Returns the step if its facts must be reverted: it has calls to undo, or it made no external
 * call, so that its facts may derive from undone work. Work of earlier releases does not count,
 * because nothing has kept the values that it replaced.
 */
function readUndoneStep(tx: StateReader, task: TaskRecord, n: number): UndoneStep | undefined {
  const members = Array.from({ length: countMembers(task) }, (_, member) => {
    const effects = tx.effects(task.id, n, member);
    const sees = tx.journal(task.id, n, member)?.sees;
    const toUndo = sees === undefined ? [] : effects.filter((effect) => hasUndo(tx, effect));
    return { effects, sees, toUndo };
  });
  const allEffects = members.flatMap(({ effects }) => effects);
  const toUndo = new Set(members.flatMap((member) => member.toUndo));
  if (toUndo.size === 0 && allEffects.some(isExternalCall)) return undefined;

  const changes = members.flatMap(({ effects }) => listFactChanges(effects));
  const listNames = (fits: (calls: readonly EffectRecord[]) => boolean): readonly string[] =>
    changes.filter(({ calls }) => fits(calls)).flatMap(({ names }) => names);
  const revertedNames = new Set(listNames((calls) => calls.some((call) => toUndo.has(call))));
  const stays = (call: EffectRecord): boolean => !hasUndo(tx, call) && call.undone !== true;
  return {
    n,
    sees: members.find((member) => member.toUndo.length > 0)?.sees,
    keptFacts: changes.flatMap(({ names }) => names).filter((name) => !revertedNames.has(name)),
    mixedFacts: listNames((calls) => calls.every(stays)).filter((name) => revertedNames.has(name)),
  };
}

interface FactChange {
  readonly names: readonly string[];
  /** The call that has set the facts, or the calls inside a tool with `effect: false`. */
  readonly calls: readonly EffectRecord[];
}

/** The facts that the calls of tools, services and subagents have set. */
function listFactChanges(effects: readonly EffectRecord[]): readonly FactChange[] {
  const externalCalls = new Map(effects.filter(isExternalCall).map((one) => [one.n, one]));
  return effects.flatMap((effect) => {
    const { outcome, changedFacts = { names: [], effects: [] } } = effect;
    const names = outcome?.kind === "returned" ? sortedKeys(outcome.facts ?? {}) : [];
    const innerCalls = changedFacts.effects.flatMap((n) => externalCalls.get(n) ?? []);
    return [
      { names, calls: [effect] },
      ...(innerCalls.length > 0 ? [{ names: changedFacts.names, calls: innerCalls }] : []),
    ];
  });
}

interface UndoScope {
  readonly task: string;
  /** The conversation's last event before the undone steps. */
  readonly sees: number;
  readonly isUndone: (step: number, name: string) => boolean;
}

/**
 * Finds the values that these steps replaced, as far as the budget allows. A fact that somebody
 * else has set since stays as it is.
 *
 * Changes are numbered from 1. In the stored progress, `from` is the change at which the walk
 * began, `left` the next one to read, `earlier` has the values to restore, and `touched` names the
 * facts with a later change that stays.
 */
function walkFacts(
  tx: StateReader,
  { id, factChanges = 0 }: ConversationRecord,
  { task, sees, isUndone }: UndoScope,
  budget: WorkBudget,
  progress: FactsWalk = { from: factChanges, left: factChanges, earlier: [], touched: [] },
): FactsWalk {
  const currentFacts = new Map(sortedEntries(readFacts(tx, id)));
  const valuesToRestore = new Map(progress.earlier);
  const changedLater = new Set(progress.touched);
  let { left: changeNumber } = progress;
  for (; changeNumber > 0 && budget.records > 0; changeNumber--, budget.records--) {
    const change = readFactChange(tx, id, changeNumber);
    // The walk ends at a change from before the undone steps, or at an earlier undo of this task,
    // which has taken back all that came before it.
    if (
      change === undefined ||
      change.after < sees ||
      (change.task === task && change.step === NO_STEP)
    )
      return { ...progress, left: 0, earlier: [...valuesToRestore] };
    for (const [name, replacedFact] of change.before) {
      const fact = valuesToRestore.has(name) ? valuesToRestore.get(name) : currentFacts.get(name);
      // A deleted fact does not name its writer, so the later changes must tell.
      const isLatestChange =
        fact == null ? !changedLater.has(name) : fact.task === task && fact.step === change.step;
      if (isLatestChange && change.task === task && isUndone(change.step, name))
        valuesToRestore.set(name, replacedFact);
      else changedLater.add(name);
    }
  }
  return {
    ...progress,
    left: changeNumber,
    earlier: [...valuesToRestore],
    touched: [...changedLater],
  };
}

/** The values to restore, without those that were undone too. Null deletes a fact. */
function collectEarlierFacts(
  tx: StateReader,
  { id, factChanges = 0 }: ConversationRecord,
  task: string,
  walk: FactsWalk,
  isUndone: (fact: Fact, name: string) => boolean,
): ReadonlyMap<string, Fact | null> {
  const valuesToRestore = new Map(walk.earlier);
  // Another task may have changed facts since the walk began. Those stay as they are.
  for (let changeNumber = factChanges; changeNumber > walk.from; changeNumber--)
    for (const [name] of readFactChange(tx, id, changeNumber)?.before ?? [])
      valuesToRestore.delete(name);
  const undone = [...valuesToRestore].flatMap(([name, fact]) =>
    fact !== null && fact.task !== task && isUndone(fact, name) ? [[name, fact] as const] : [],
  );
  return new Map([...valuesToRestore, ...findEarlierFacts(tx, id, new Map(undone), isUndone)]);
}

/** Whether the change that set this value has since been undone, by the rule of `readUndoneStep`. */
export function wasUndone(
  tx: StateReader,
  { task: id, step }: Pick<Fact, "task" | "step">,
  name: string,
): boolean {
  const task = tx.task(id);
  if (task === undefined) return false;
  const effects = tx.effects(id, step, 0);
  const setters = listFactChanges(effects).flatMap(({ names, calls }) =>
    names.includes(name) ? calls : [],
  );
  if (task.status === "completed")
    return setters.some(({ undone, write }) => undone && write !== undefined);
  const isUndone = (effect: EffectRecord): boolean =>
    (task.undoing !== undefined && hasUndo(tx, effect)) ||
    (effect.undone === true && effect.state !== "failed");
  if (effects.some(isExternalCall)) return (setters.length > 0 ? setters : effects).some(isUndone);

  // A step without an external call loses its facts with any undone step before it. The task's
  // index lists the steps that were undone, and under `steps` those that can be.
  const lists = task.undoing === undefined ? (["undone"] as const) : (["undone", "steps"] as const);
  for (const n of listUndoableSteps(tx, task, step, "newestFirst", lists))
    if (tx.effects(id, n, 0).some(isUndone)) return true;
  return false;
}
