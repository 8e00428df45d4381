/**
 * Keeps a conversation from claiming work that is undone. The facts of the undone steps get their earlier values back, and a note names the calls. Both happen
 * when the undo begins: it may wait for a person, and the conversation goes on meanwhile.
 */
import { type EndStatus, effectKind, type Fact, type FactsDelta } from "@triad/protocol";
import type { Application } from "./application.ts";
import { membersOf } from "./assignment.ts";
import { callText, withNote } from "./call-notes.ts";
import { changesSince, factsOf, mergeFacts } from "./facts.ts";
import type { ConversationRecord, EffectRecord, TaskRecord } from "./records.ts";
import type { StateReader } from "./state-reader.ts";
import { canUndo, memberOf } from "./undoable.ts";
import { undoUserFacts } from "./user-facts.ts";

interface UndoneStep {
  readonly n: number;
  /** The last event before its first start. */
  readonly sees: number;
  readonly calls: readonly string[];
  /** The facts that only tools without `undo` have set. */
  readonly lasting: readonly string[];
}

export function withoutUndone(app: Application, task: TaskRecord, conversation: ConversationRecord, status: EndStatus): ConversationRecord {
  const steps = app.rehearsal ? [] : undoneSteps(app.tx, task);
  const last = steps.at(-1);
  if (last === undefined) return conversation;
  undoUserFacts(app, task, (step, name) => steps.some(({ n, lasting }) => n === step && !lasting.includes(name)));
  const origin = { task: task.id, step: 0, agent: "" };
  const earlier = earlierFacts(app.tx, conversation, task.id, steps);
  let facts: FactsDelta = Object.fromEntries([...earlier].map(([name, fact]) => [name, fact?.value ?? null]));
  let merged = mergeFacts(app, conversation, facts, origin, earlier);
  if (merged === undefined) {
    // There is no room for the earlier values any more.
    facts = Object.fromEntries(Object.keys(facts).map((name) => [name, null]));
    merged = mergeFacts(app, conversation, facts, origin) ?? conversation;
  }
  const heading = `The task ${status === "cancelled" ? "was cancelled" : status}, so these calls are undone. What was said about them is no longer true.`;
  return withNote(app, merged, { task: task.id, step: last.n, heading, calls: steps.flatMap(({ calls }) => calls), facts });
}

/**
 * The steps whose facts hold no longer, oldest first: those with work to undo, and later ones that did nothing outside, whose facts may only repeat theirs.
 * Steps of earlier releases are left out, because nothing has kept the values that they replaced.
 */
function undoneSteps(tx: StateReader, task: TaskRecord): readonly UndoneStep[] {
  const steps: UndoneStep[] = [];
  for (let n = 1; n <= task.steps + 1; n++) {
    const members = Array.from({ length: membersOf(task) }, (_, k) => ({ k, effects: tx.effects(task.id, n, k) }));
    const all = members.flatMap(({ effects }) => effects);
    const undone = members.flatMap(({ k, effects }) => {
      const sees = tx.journal(task.id, n, k)?.sees;
      return effects.flatMap((effect) => (sees !== undefined && canUndo(tx, effect) ? [{ k, sees, effect }] : []));
    });
    const sees = (undone[0] ?? steps[0])?.sees;
    if (sees === undefined || (undone.length === 0 && all.some(isOutside))) continue;
    const taken = new Set(undone.flatMap(({ effect }) => factNames(effect)));
    const calls = undone.map(({ k, effect }) => `${callText(memberOf(tx, task, n, k)?.agent ?? "an agent", effect)}. This was undone.`);
    steps.push({ n, sees, calls, lasting: all.flatMap(factNames).filter((name) => !taken.has(name)) });
  }
  return steps;
}

const isOutside = (effect: EffectRecord): boolean => effectKind(effect).work === "deed" || effect.call !== undefined;

const factNames = ({ outcome }: EffectRecord): readonly string[] => (outcome?.kind === "returned" ? Object.keys(outcome.facts ?? {}) : []);

/** What these steps replaced. A fact that somebody else has set since stays as it is. */
function earlierFacts(
  tx: StateReader,
  conversation: ConversationRecord,
  task: string,
  steps: readonly UndoneStep[],
): ReadonlyMap<string, Fact | null> {
  const undone = new Map(steps.map(({ n, lasting }) => [n, lasting]));
  const now = new Map(Object.entries(factsOf(tx, conversation.id)));
  const earlier = new Map<string, Fact | null>();
  /** Changed by a later step. If the name has no value now, that step has removed it. */
  const touched = new Set<string>();
  for (const change of changesSince(tx, conversation, steps[0]?.sees ?? 0)) {
    // An earlier undo of this task has taken back all that came before it.
    if (change.task === task && change.step === 0) break;
    for (const [name, before] of change.before) {
      const fact = earlier.has(name) ? earlier.get(name) : now.get(name);
      const isOwn = fact == null ? !touched.has(name) : fact.task === task && fact.step === change.step;
      if (isOwn && change.task === task && undone.get(change.step)?.includes(name) === false) earlier.set(name, before);
      else touched.add(name);
    }
  }
  return new Map([...earlier].map(([name, fact]) => [name, fact !== null && fact.task !== task && wasUndone(tx, fact) ? null : fact]));
}

/** Whether its own task has taken this value back, by the rule of `undoneSteps`. */
function wasUndone(tx: StateReader, { task: id, step }: Fact): boolean {
  const task = tx.task(id);
  if (task === undefined || task.status === "completed") return false;
  const isUndone = (effect: EffectRecord): boolean =>
    (task.undoing !== undefined && canUndo(tx, effect)) || (effect.undone === true && effect.state !== "failed");
  const first = tx.effects(id, step, 0).some(isOutside) ? step : 1;
  for (let n = step; n >= first; n--) if (tx.effects(id, n, 0).some(isUndone)) return true;
  return false;
}
