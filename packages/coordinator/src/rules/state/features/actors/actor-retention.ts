/**
 * An actor outlives its messages, and so does a conversation with timers. This decides whether a
 * conversation stays without tasks, and removes the past that it no longer needs.
 */
import type { TrimRecord } from "../../records/actor-records.ts";
import { isRealEnd } from "../../records/deletion.ts";
import { keys } from "../../records/keys.ts";
import type { WorkBudget } from "../../records/long-task-records.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { hasTimers } from "./timers.ts";

/** How many records each removed message or new summary takes along. */
const TRIMMED_AT_ONCE = 512;

/** The history of an agent with instructions is its state. */
export function outlivesTasks(tx: StateReader, conversation: ConversationRecord): boolean {
  const { id, actor, factNames } = conversation;
  return (actor !== undefined && (factNames > 0 || actor.hasHistory === true)) || hasTimers(tx, id);
}

/** A message stays for as long as its caller may still undo it. */
export const isKeptForUndo = (tx: StateReader, { parent, endedAt }: TaskRecord): boolean =>
  parent?.undo !== undefined && isRealEnd(endedAt) && tx.task(parent.task) !== undefined;

/**
 * Removes the oldest events that a summary covers, as far as their tasks are gone.
 * @param neededFrom the first event that the newest summary does not cover
 */
export function trimHistory(
  app: Application,
  conversation: ConversationRecord,
  neededFrom: number | undefined = conversation.trimmed?.neededFrom,
  budget: WorkBudget = { records: TRIMMED_AT_ONCE },
): ConversationRecord {
  if (neededFrom === undefined) return conversation;
  const { tx } = app;
  const { id } = conversation;
  let { events = 0, factChanges = 0 }: Partial<TrimRecord> = conversation.trimmed ?? {};
  for (; events + 1 < neededFrom && budget.records > 0; events++, budget.records--) {
    const event = tx.get(keys.event(id, events + 1));
    if (event === undefined || tx.task(event.task) !== undefined) break;
    app.release(event.body);
    tx.remove(keys.event(id, events + 1));
  }
  for (; budget.records > 0; factChanges++, budget.records--) {
    const change = tx.get(keys.factChange(id, factChanges + 1));
    if (change === undefined || change.after >= events) break;
    tx.remove(keys.factChange(id, factChanges + 1));
  }
  return { ...conversation, trimmed: { neededFrom, events, factChanges } };
}
