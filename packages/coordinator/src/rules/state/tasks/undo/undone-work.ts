/**
 * Decides which facts an undo takes back, and removes their values (ledger/fact-values.ts). If a
 * step has booked a room and set the fact `room`, that value must go with the booking.
 *
 * The values are removed when the undo begins, because the undo may wait for a person while the
 * conversation goes on. reported-calls.ts tells the model about the calls themselves.
 */

import { readStoredFacts, storeFacts } from "../../conversations/facts.ts";
import { appendNote } from "../../conversations/notes.ts";
import { removeUndoneTimers } from "../../features/actors/timers.ts";
import { removeUserValues } from "../../features/memory/user-memory.ts";
import { formatNames } from "../../format-names.ts";
import { removeValues } from "../../ledger/fact-values.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { FactValue } from "../../records/fact-records.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import { sortedKeys } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { hasUndoableStepBefore } from "../../store/undo-index.ts";
import { hasUndo, isExternalCall } from "./undoable.ts";

const FACTS_RESTORED = "The facts that the stopped work had set have their earlier values again.";

/**
 * Returns a function that says whether an undo of the task removes the value that its open step
 * gives to a fact. That is so if the step has calls to undo, unless only tools without `undo` have
 * set the fact. The facts of a step without external calls may derive from earlier undoable work.
 * @param members the effects of each agent in the step
 */
export function createUndoMarker(
  tx: StateReader,
  task: TaskRecord,
  members: readonly (readonly EffectRecord[])[],
): (name: string) => Pick<FactValue, "undo" | "isMixed"> {
  const toUndo = new Set(members.flat().filter((effect) => hasUndo(tx, effect)));
  const isUndoable =
    toUndo.size > 0 ||
    (!members.flat().some(isExternalCall) && hasUndoableStepBefore(tx, task.id, task.steps + 1));
  const changes = isUndoable ? members.flatMap(listFactChanges) : [];
  return (name) => {
    const setters = changes.filter(({ names }) => names.includes(name));
    const lasting = setters.filter(({ calls }) => !calls.some((call) => toUndo.has(call)));
    if (!isUndoable || (lasting.length > 0 && lasting.length === setters.length)) return {};
    const isMixed = lasting.some(({ calls }) => calls.every(({ undone }) => undone !== true));
    return { undo: (task.undoCount ?? 0) + 1, ...(isMixed && { isMixed }) };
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

/** Call this once the task is stored with its raised `undoCount`. */
export function revertUndoneWork(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
): ConversationRecord {
  removeUserValues(app, task);
  removeUndoneTimers(app, task);
  return removeUndoneValues(app, conversation);
}

/**
 * A branch of a chat has copies of its source's values, which may be undone before or after the
 * branch begins. So call this before each message and each step.
 */
export const revertCopiedFacts = (
  app: Application,
  branch: ConversationRecord,
): ConversationRecord => (branch.sources === undefined ? branch : removeUndoneValues(app, branch));

/**
 * Another task has undone a call that this task shares, so this task has given up its work too. But
 * it may have had nothing to undo itself, and then `revertUndoneWork` has not run for it.
 */
export function revertSharedUserFacts(app: Application, sharer: TaskRecord): void {
  removeUserValues(app, sharer, ({ task, undo }) => task === sharer.id && undo !== undefined);
}

/** Also drops the values that no undo needs any more. A note announces the facts that change. */
export function removeUndoneValues(
  app: Application,
  conversation: ConversationRecord,
): ConversationRecord {
  const updates = removeValues(app.tx, readStoredFacts(app.tx, conversation));
  const { task = "", step = 0 } = updates.find(({ replaced }) => replaced)?.replaced ?? {};
  // If there is no room for the earlier values any more, the facts are deleted.
  const deletions = updates.map((one) => (one.replaced ? { ...one, fact: undefined } : one));
  const { facts, conversation: updated } =
    storeFacts(app, conversation, updates, { task, step: 0 }) ??
    storeFacts(app, conversation, deletions, { task, step: 0 })!;
  if (task === "") return updated;

  const lost = updates.filter(({ replaced }) => replaced?.isMixed).map(({ name }) => name);
  if (lost.length > 0) app.emit({ kind: "factsLost", task, names: lost });
  return appendNote(app, updated, { task, step, text: describeUndo(lost), facts });
}

function describeUndo(lostNames: readonly string[]): string {
  if (lostNames.length === 0) return FACTS_RESTORED;
  return `${FACTS_RESTORED} Calls that still stand had changed some of them too. Their changes could not be joined with the earlier values, and are lost: ${formatNames(lostNames)}.`;
}
