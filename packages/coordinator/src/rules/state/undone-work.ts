/**
 * Keeps a conversation from claiming work that is undone. The facts of the undone steps get their earlier values back, and a note names the calls. Both happen
 * when the undo begins: it may wait for a person, and the conversation goes on meanwhile.
 */
import type { EndStatus, Fact, FactsDelta, Json } from "@triad/protocol";
import type { Application } from "./application.ts";
import { membersOf } from "./assignment.ts";
import { callText, withNote } from "./call-notes.ts";
import { changesSince, mergeFacts } from "./facts.ts";
import type { ConversationRecord, EffectRecord, TaskRecord } from "./records.ts";
import type { StateReader } from "./state-reader.ts";
import { canUndo, memberOf } from "./undoable.ts";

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
  const origin = { task: task.id, step: 0, agent: "" };
  let facts = earlierFacts(app.tx, conversation, task.id, steps);
  let merged = mergeFacts(app, conversation, facts, origin);
  if (merged === undefined) {
    // There is no room for the earlier values any more.
    facts = Object.fromEntries(Object.keys(facts).map((name) => [name, null]));
    merged = mergeFacts(app, conversation, facts, origin) ?? conversation;
  }
  const heading = `The task ${status === "cancelled" ? "was cancelled" : status}, so these calls are undone. What was said about them is no longer true.`;
  return withNote(app, merged, { task: task.id, step: last.n, heading, calls: steps.flatMap(({ calls }) => calls), facts });
}

/** Oldest first. Steps of earlier releases are left out, because nothing has kept the values that they replaced. */
function undoneSteps(tx: StateReader, task: TaskRecord): readonly UndoneStep[] {
  const steps: UndoneStep[] = [];
  for (let n = 1; n <= task.steps + 1; n++) {
    for (let k = 0; k < membersOf(task); k++) {
      const sees = tx.journal(task.id, n, k)?.sees;
      const effects = sees === undefined ? [] : tx.effects(task.id, n, k).filter((effect) => canUndo(tx, effect));
      if (sees === undefined || effects.length === 0) continue;
      const agent = memberOf(tx, task, n, k)?.agent ?? "an agent";
      const undone = new Set(effects.flatMap(factNames));
      const lasting = tx
        .effects(task.id, n, k)
        .flatMap(factNames)
        .filter((name) => !undone.has(name));
      steps.push({ n, sees, lasting, calls: effects.map((effect) => `${callText(agent, effect)}. This was undone.`) });
    }
  }
  return steps;
}

const factNames = ({ outcome }: EffectRecord): readonly string[] => (outcome?.kind === "returned" ? Object.keys(outcome.facts ?? {}) : []);

/** The values that these steps replaced. A fact that somebody else has set since stays as it is. */
function earlierFacts(tx: StateReader, conversation: ConversationRecord, task: string, steps: readonly UndoneStep[]): FactsDelta {
  const undone = new Map(steps.map(({ n, lasting }) => [n, lasting]));
  const earlier = new Map<string, Json>();
  const kept = new Set<string>();
  for (const change of changesSince(tx, conversation, steps[0]?.sees ?? 0)) {
    // An earlier undo of this task has taken back all that came before it.
    if (change.task === task && change.step === 0) break;
    for (const [name, fact] of change.before) {
      if (change.task !== task || undone.get(change.step)?.includes(name) !== false) kept.add(name);
      else if (!kept.has(name)) earlier.set(name, fact === null || wasUndone(tx, fact) ? null : fact.value);
    }
  }
  return Object.fromEntries(earlier);
}

/** Whether another task has undone the step that set this value. */
function wasUndone(tx: StateReader, { task, step }: Fact): boolean {
  return tx.effects(task, step, 0).some(({ undone, state }) => undone === true && state !== "failed");
}
