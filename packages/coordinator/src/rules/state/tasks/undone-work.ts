/**
 * Gives the facts of undone steps their earlier values back. If a step has booked a room and set
 * the fact `room`, that fact must go with the booking.
 *
 * This happens when the undo begins, because the undo may wait for a person while the conversation
 * goes on. told-calls.ts tells the model about the calls themselves.
 *
 * It walks backwards through the log of fact changes, and through the task's notes about its user's
 * facts. A long walk is spread over several commands.
 */
import { CHECK_STEP, effectKind, type Fact, type FactsDelta } from "@triad/protocol";
import { mergeFacts, readFactChange, readFacts } from "../conversations/facts.ts";
import { appendNote } from "../conversations/notes.ts";
import { undoUserFacts, walkNotes } from "../conversations/user-facts.ts";
import { formatNames } from "../records/format-names.ts";
import type { FactsWalk, UndoWalks, WorkBudget } from "../records/long-task-records.ts";
import type { ConversationRecord, EffectRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import { createWorkBudget } from "../store/postponed.ts";
import type { StateReader } from "../store/state-reader.ts";
import { listUndoableSteps } from "../store/step-index.ts";
import { countMembers } from "./members.ts";
import { canUndo } from "./undoable.ts";

const FACTS_RESTORED = "The facts that the stopped work had set have their earlier values again.";

interface UndoneStep {
  readonly n: number;
  /** The last event before its first start, if it has work to undo. */
  readonly sees: number | undefined;
  /** The facts that only tools without `undo` have set. */
  readonly lasting: readonly string[];
  /** The facts that tools with and without `undo` have changed. They are taken back whole. */
  readonly shared: readonly string[];
}

/**
 * If the facts have changed too often for one command, it changes nothing, and returns what it has
 * found. The next call gets that as `sofar`.
 */
export function revertUndoneWork(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  sofar?: UndoWalks,
): ConversationRecord | { readonly walks: UndoWalks } {
  const first = app.rehearsal ? undefined : findFirstUndoneStep(app.tx, task);
  if (first === undefined) return conversation;
  const known = new Map<number, UndoneStep | undefined>();
  const getUndoneStep = (n: number): UndoneStep | undefined => {
    if (!known.has(n))
      known.set(n, n < first.n || n > task.steps + 1 ? undefined : readUndoneStep(app.tx, task, n));
    return known.get(n);
  };
  const isUndone = (step: number, name: string): boolean =>
    getUndoneStep(step)?.lasting.includes(name) === false;
  const budget = createWorkBudget();
  const walks = {
    notes: walkNotes(app.tx, task, isUndone, budget, sofar?.notes),
    facts: walkFacts(
      app.tx,
      conversation,
      { task: task.id, sees: first.sees ?? 0, isUndone },
      budget,
      sofar?.facts,
    ),
  };
  if (walks.notes.left + walks.facts.left > 0) return { walks };
  undoUserFacts(app, task, walks.notes);
  const origin = { task: task.id, step: 0, agent: "" };
  const earlier = collectEarlierFacts(app.tx, conversation, task.id, walks.facts);
  let facts: FactsDelta = Object.fromEntries(
    [...earlier].map(([name, fact]) => [name, fact?.value ?? null]),
  );
  let merged = mergeFacts(app, conversation, facts, origin, earlier);
  if (merged === undefined) {
    // There is no room for the earlier values any more.
    facts = Object.fromEntries(Object.keys(facts).map((name) => [name, null]));
    merged = mergeFacts(app, conversation, facts, origin) ?? conversation;
  }
  if (earlier.size === 0) return merged;
  const shared = new Set([...known.values()].flatMap((step) => step?.shared ?? []));
  const lost = [...earlier.keys()].filter((name) => shared.has(name));
  if (lost.length > 0) app.emit({ kind: "factsLost", task: task.id, names: lost });
  return appendNote(app, merged, { task: task.id, step: first.n, text: describeUndo(lost), facts });
}

function describeUndo(lost: readonly string[]): string {
  if (lost.length === 0) return FACTS_RESTORED;
  return `${FACTS_RESTORED} Calls that still stand had changed some of them too. Their changes could not be joined with the earlier values, and are lost: ${formatNames(lost)}.`;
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
  const members = Array.from({ length: countMembers(task) }, (_, k) => ({
    k,
    effects: tx.effects(task.id, n, k),
  }));
  const all = members.flatMap(({ effects }) => effects);
  const undone = members.flatMap(({ k, effects }) => {
    const sees = tx.journal(task.id, n, k)?.sees;
    return effects.flatMap((effect) =>
      sees !== undefined && canUndo(tx, effect) ? [{ sees, effect }] : [],
    );
  });
  if (undone.length === 0 && all.some(isExternalCall)) return undefined;
  const revertedNames = new Set(undone.flatMap(({ effect }) => listFactNames(effect)));
  const standing = all.filter((effect) => !canUndo(tx, effect) && effect.undone !== true);
  return {
    n,
    sees: undone[0]?.sees,
    lasting: all.flatMap(listFactNames).filter((name) => !revertedNames.has(name)),
    shared: standing.flatMap(listFactNames).filter((name) => revertedNames.has(name)),
  };
}

const isExternalCall = (effect: EffectRecord): boolean =>
  effectKind(effect).work === "deed" || effect.call !== undefined;

const listFactNames = ({ outcome }: EffectRecord): readonly string[] =>
  outcome?.kind === "returned" ? Object.keys(outcome.facts ?? {}) : [];

interface UndoneSteps {
  readonly task: string;
  /** The last event before them. */
  readonly sees: number;
  readonly isUndone: (step: number, name: string) => boolean;
}

/**
 * Finds what these steps replaced, in a piece of the changes. A fact that somebody else has set
 * since stays as it is.
 */
function walkFacts(
  tx: StateReader,
  { id, factChanges = 0 }: ConversationRecord,
  { task, sees, isUndone }: UndoneSteps,
  budget: WorkBudget,
  sofar: FactsWalk = { from: factChanges, left: factChanges, earlier: [], touched: [] },
): FactsWalk {
  const now = new Map(Object.entries(readFacts(tx, id)));
  const earlier = new Map(sofar.earlier);
  const touched = new Set(sofar.touched);
  let { left } = sofar;
  for (; left > 0 && budget.records > 0; left--, budget.records--) {
    const change = readFactChange(tx, id, left);
    // An earlier undo of this task has taken back all that came before it.
    if (change === undefined || change.after < sees || (change.task === task && change.step === 0))
      return { ...sofar, left: 0, earlier: [...earlier] };
    for (const [name, before] of change.before) {
      const fact = earlier.has(name) ? earlier.get(name) : now.get(name);
      const isOwn =
        fact == null ? !touched.has(name) : fact.task === task && fact.step === change.step;
      if (isOwn && change.task === task && isUndone(change.step, name)) earlier.set(name, before);
      else touched.add(name);
    }
  }
  return { ...sofar, left, earlier: [...earlier], touched: [...touched] };
}

function collectEarlierFacts(
  tx: StateReader,
  { id, factChanges = 0 }: ConversationRecord,
  task: string,
  walk: FactsWalk,
): ReadonlyMap<string, Fact | null> {
  const earlier = new Map(walk.earlier);
  // Another task may have run between the pieces.
  for (let k = factChanges; k > walk.from; k--)
    for (const [name] of readFactChange(tx, id, k)?.before ?? []) earlier.delete(name);
  return new Map(
    [...earlier].map(([name, fact]) => [
      name,
      fact !== null && fact.task !== task && wasUndone(tx, fact) ? null : fact,
    ]),
  );
}

/** Whether its own task has taken this value back, by the rule of `readUndoneStep`. */
function wasUndone(tx: StateReader, { task: id, step }: Fact): boolean {
  const task = tx.task(id);
  if (task === undefined || task.status === "completed") return false;
  const isUndone = (effect: EffectRecord): boolean =>
    (task.undoing !== undefined && canUndo(tx, effect)) ||
    (effect.undone === true && effect.state !== "failed");
  const lists = task.undoing === undefined ? (["undone"] as const) : (["undone", "steps"] as const);
  const steps = tx.effects(id, step, 0).some(isExternalCall)
    ? [step]
    : listUndoableSteps(tx, task, step, "newestFirst", lists);
  for (const n of steps) if (tx.effects(id, n, 0).some(isUndone)) return true;
  return false;
}
