/**
 * Tells which facts of a user each request of a conversation has seen. A model reads the facts of
 * the first request at the top, and each later change as a note at the position where it arrived.
 *
 * - F1: The values are stored only in the user's memory, as its latest `changes`. So a deletion
 *   removes them from the requests of all conversations at once.
 * - F2: A conversation stores only when its steps have read the memory (`memoryReads`).
 */

import type { FactsDelta, Json } from "@triad/protocol";
import { isSameJson, type UserFactHistory } from "@triad/protocol/internal";
import { countFactBytes } from "../../conversations/facts.ts";
import type { FactUpdate } from "../../ledger/fact-values.ts";
import type { ConversationRecord, TaskRecord } from "../../records/records.ts";
import type { FactChange, MemoryRead, UserRecord, UserValue } from "../../records/user-records.ts";
import { sortedEntries, sortedKeys } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";

/** Both lists are rewritten with their records, so they must stay small. */
const CHANGES_MAX = 64;
const CHANGES_BYTES_MAX = 16 * 1024;
const READS_MAX = 64;

/** Returns the user's changes with those that the command `seq` makes by setting these facts. */
export function addChanges(
  { facts, changes = [] }: UserRecord,
  updates: readonly FactUpdate<UserValue>[],
  seq: number,
): readonly FactChange[] {
  const all = [...changes];
  for (const { name, fact } of updates) {
    const old = facts[name];
    if (fact?.value == null || (old !== undefined && isSameJson(old.value, fact.value))) continue;
    const replaced = old && { value: old.value, conversation: old.conversation };
    all.push({ name, seq, ...(replaced && { replaced }) });
  }
  const latest = new Map(all.map((change) => [change.name, change]));
  while (all.length > CHANGES_MAX || countBytes(all) > CHANGES_BYTES_MAX) {
    // A fact that changes often must not push out the only change of another fact.
    const outdated = all.findIndex((change) => latest.get(change.name) !== change);
    all.splice(Math.max(0, outdated), 1);
  }
  return all;
}

const countBytes = (changes: readonly FactChange[]): number =>
  changes.reduce((sum, { name, replaced }) => sum + countFactBytes(name, replaced?.value ?? ""), 0);

/** Records that a step reads the memory now, unless an earlier read has seen all of its changes. */
export function noteMemoryRead(
  app: Application,
  task: TaskRecord,
  user: UserRecord | undefined,
): void {
  const conversation = app.tx.conversation(task.conversation);
  if (conversation === undefined) return;
  const reads = conversation.memoryReads ?? inheritReads(app.tx, conversation);
  const last = reads.at(-1);
  const isCurrent = last !== undefined && last.seq >= (user?.changes?.at(-1)?.seq ?? 0);
  if (isCurrent && conversation.memoryReads !== undefined) return;
  const all = isCurrent ? reads : [...reads, { events: conversation.events, seq: app.seq }];
  // The changes that a dropped read has seen move to the next one.
  const memoryReads = all.length > READS_MAX ? all.toSpliced(1, 1) : all;
  app.putConversation({ ...conversation, memoryReads });
}

/** A chat's branch and a subagent's conversation begin with the events of another conversation. */
function inheritReads(
  tx: StateReader,
  { sources = [], inherits: { history } = {} }: ConversationRecord,
): readonly MemoryRead[] {
  let sharedEvents = Number.POSITIVE_INFINITY;
  for (const [id, events] of history
    ? [[history.id, history.events] as const]
    : sources.toReversed()) {
    sharedEvents = Math.min(sharedEvents, events);
    const reads = tx.conversation(id)?.memoryReads;
    if (reads !== undefined) return reads.filter((read) => read.events <= sharedEvents);
  }
  return [];
}

/**
 * Undefined if the conversation has recorded no read.
 * @param sees the last event that the step sees
 */
export function readFactHistory(
  { memoryReads = [] }: ConversationRecord,
  user: UserRecord | undefined,
  sees: number,
): UserFactHistory | undefined {
  const [firstRead, ...laterReads] = memoryReads.filter(({ events }) => events <= sees);
  if (firstRead === undefined) return undefined;
  const { facts = {}, changes = [] } = user ?? {};
  const selectFacts = (names: readonly string[], { seq }: MemoryRead): FactsDelta =>
    Object.fromEntries(
      names.flatMap((name): [string, Json][] => {
        const next = changes.find((change) => change.name === name && change.seq > seq);
        const fact = next === undefined ? facts[name] : next.replaced;
        return fact === undefined ? [] : [[name, fact.value]];
      }),
    );
  const first = selectFacts(sortedKeys(facts), firstRead);
  const changedNames = [...new Set(changes.map(({ name }) => name))];
  const known = new Map(sortedEntries(first));
  const later = laterReads.flatMap((read) => {
    const changed = sortedEntries(selectFacts(changedNames, read)).filter(
      ([name, value]) => !isSameJson(known.get(name) ?? null, value),
    );
    for (const [name, value] of changed) known.set(name, value);
    return changed.length === 0 ? [] : [{ after: read.events, facts: Object.fromEntries(changed) }];
  });
  return { first, later };
}
