/**
 * Keeps a conversation from claiming work that is undone. The facts of the undone steps get their
 * earlier values back, and a note names the calls. Both happen when the undo begins: it may wait
 * for a person, and the conversation goes on meanwhile.
 */
import {
  CHECK_STEP,
  type EndStatus,
  effectKind,
  type Fact,
  type FactsDelta,
} from "@triad/protocol";
import {
  CALLS_SHOWN,
  type CallNote,
  callOf,
  callText,
  listed,
  noteOf,
  withNote,
} from "../conversations/call-notes.ts";
import { factChange, factsOf, mergeFacts } from "../conversations/facts.ts";
import { undoUserFacts, walkNotes } from "../conversations/user-facts.ts";
import type { Budget, FactsWalk, UndoWalks } from "../records/long-task-records.ts";
import type { ConversationRecord, EffectRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import { onePiece } from "../store/postponed.ts";
import type { StateReader } from "../store/state-reader.ts";
import { undoableSteps } from "../store/step-index.ts";
import { countMembers } from "./assignment.ts";
import { CallSearch } from "./call-states.ts";
import { canUndo, memberOf } from "./undoable.ts";

const STEPS_READ_MAX = 64;
const ONLY_LAST = "Only the last ones are listed.";

interface UndoneStep {
  readonly n: number;
  /** The last event before its first start, if it has work to undo. */
  readonly sees: number | undefined;
  readonly calls: readonly string[];
  /** The same for a model, in words that are no example of a call. */
  readonly told: readonly string[];
  /** The tasks that these calls have opened. */
  readonly called: readonly string[];
  /** The facts that only tools without `undo` have set. */
  readonly lasting: readonly string[];
}

/**
 * If the facts have changed too often for one command, it changes nothing, and returns what it has
 * found. The next call gets that as `sofar`.
 */
export function withoutUndone(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  status: EndStatus,
  sofar?: UndoWalks,
): ConversationRecord | { readonly walks: UndoWalks } {
  const [first] = app.rehearsal ? [] : stepsWithUndo(app.tx, task, "oldestFirst");
  if (first === undefined) return conversation;
  const known = new Map<number, UndoneStep | undefined>();
  const stepAt = (n: number): UndoneStep | undefined => {
    if (!known.has(n))
      known.set(n, n < first.n || n > task.steps + 1 ? undefined : undoneStep(app.tx, task, n));
    return known.get(n);
  };
  const isUndone = (step: number, name: string): boolean =>
    stepAt(step)?.lasting.includes(name) === false;
  const budget = onePiece();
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
  const earlier = earlierFacts(app.tx, conversation, task.id, walks.facts);
  let facts: FactsDelta = Object.fromEntries(
    [...earlier].map(([name, fact]) => [name, fact?.value ?? null]),
  );
  let merged = mergeFacts(app, conversation, facts, origin, earlier);
  if (merged === undefined) {
    // There is no room for the earlier values any more.
    facts = Object.fromEntries(Object.keys(facts).map((name) => [name, null]));
    merged = mergeFacts(app, conversation, facts, origin) ?? conversation;
  }
  const heading = `The task ${status === "cancelled" ? "was cancelled" : status}, so these calls are undone. What was said about them is no longer true.`;
  const newest: UndoneStep[] = [];
  for (const step of stepsWithUndo(app.tx, task, "newestFirst"))
    if (newest.push(step) === STEPS_READ_MAX) break;
  const listOf = (form: "calls" | "told"): Pick<CallNote, "heading" | "calls"> => {
    const calls = newest.toReversed().flatMap((step) => step[form]);
    return newest.at(-1)?.n === first.n
      ? { heading, calls }
      : { heading: `${heading} ${ONLY_LAST}`, calls: calls.slice(-CALLS_SHOWN) };
  };
  // A called agent undoes only the calls that have an undo.
  const search = new CallSearch(app.tx);
  const remaining = search.reportToCaller(
    newest.flatMap(({ called }) => called.flatMap((id) => search.find(id, true))),
  );
  const messages = [listed(listOf("told")), remaining].filter((text) => text !== "").map(noteOf);
  const latest = Array.from({ length: STEPS_READ_MAX }, (_, i) => task.steps + 1 - i).find(
    (n) => stepAt(n) !== undefined,
  );
  return withNote(app, merged, {
    task: task.id,
    step: latest ?? newest[0]?.n ?? first.n,
    ...listOf("calls"),
    facts,
    messages,
  });
}

function* stepsWithUndo(
  tx: StateReader,
  task: TaskRecord,
  order: "oldestFirst" | "newestFirst",
): Generator<UndoneStep> {
  for (const n of undoableSteps(tx, task, task.steps + 1, order)) {
    const step = n === CHECK_STEP ? undefined : undoneStep(tx, task, n);
    if (step?.sees !== undefined) yield step;
  }
}

/**
 * A step whose facts hold no longer: one with work to undo, or a later one that did nothing
 * outside, whose facts may only repeat theirs. Work of earlier releases does not count, because
 * nothing has kept the values that it replaced.
 */
function undoneStep(tx: StateReader, task: TaskRecord, n: number): UndoneStep | undefined {
  const members = Array.from({ length: countMembers(task) }, (_, k) => ({
    k,
    effects: tx.effects(task.id, n, k),
  }));
  const all = members.flatMap(({ effects }) => effects);
  const undone = members.flatMap(({ k, effects }) => {
    const sees = tx.journal(task.id, n, k)?.sees;
    return effects.flatMap((effect) =>
      sees !== undefined && canUndo(tx, effect) ? [{ k, sees, effect: withoutTool(effect) }] : [],
    );
  });
  if (undone.length === 0 && all.some(isOutside)) return undefined;
  const taken = new Set(undone.flatMap(({ effect }) => factNames(effect)));
  const calls = undone.map(
    ({ k, effect }) =>
      `${callText(memberOf(tx, task, n, k)?.agent ?? "an agent", effect)}. This was undone.`,
  );
  const told = undone.map(({ effect }) => {
    const { toolName, input } = callOf(tx, effect);
    const extent =
      effect.call === undefined ? "" : " Only its calls that are named as not undone still stand.";
    return `The use of ${toolName} above, with ${JSON.stringify(input)}. This was undone.${extent}`;
  });
  return {
    n,
    sees: undone[0]?.sees,
    calls,
    told,
    called: undone.flatMap(({ effect }) => effect.call ?? []),
    lasting: all.flatMap(factNames).filter((name) => !taken.has(name)),
  };
}

/** The note names the effect itself, because the rest of its tool may stay done. */
const withoutTool = ({ inTool: _, ...effect }: EffectRecord): EffectRecord => effect;

const isOutside = (effect: EffectRecord): boolean =>
  effectKind(effect).work === "deed" || effect.call !== undefined;

const factNames = ({ outcome }: EffectRecord): readonly string[] =>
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
  budget: Budget,
  sofar: FactsWalk = { from: factChanges, left: factChanges, earlier: [], touched: [] },
): FactsWalk {
  const now = new Map(Object.entries(factsOf(tx, id)));
  const earlier = new Map(sofar.earlier);
  const touched = new Set(sofar.touched);
  let { left } = sofar;
  for (; left > 0 && budget.records > 0; left--, budget.records--) {
    const change = factChange(tx, id, left);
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

function earlierFacts(
  tx: StateReader,
  { id, factChanges = 0 }: ConversationRecord,
  task: string,
  walk: FactsWalk,
): ReadonlyMap<string, Fact | null> {
  const earlier = new Map(walk.earlier);
  // Another task may have run between the pieces.
  for (let k = factChanges; k > walk.from; k--)
    for (const [name] of factChange(tx, id, k)?.before ?? []) earlier.delete(name);
  return new Map(
    [...earlier].map(([name, fact]) => [
      name,
      fact !== null && fact.task !== task && wasUndone(tx, fact) ? null : fact,
    ]),
  );
}

/** Whether its own task has taken this value back, by the rule of `undoneStep`. */
function wasUndone(tx: StateReader, { task: id, step }: Fact): boolean {
  const task = tx.task(id);
  if (task === undefined || task.status === "completed") return false;
  const isUndone = (effect: EffectRecord): boolean =>
    (task.undoing !== undefined && canUndo(tx, effect)) ||
    (effect.undone === true && effect.state !== "failed");
  const lists = task.undoing === undefined ? (["undone"] as const) : (["undone", "steps"] as const);
  const steps = tx.effects(id, step, 0).some(isOutside)
    ? [step]
    : undoableSteps(tx, task, step, "newestFirst", lists);
  for (const n of steps) if (tx.effects(id, n, 0).some(isUndone)) return true;
  return false;
}
