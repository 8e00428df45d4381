/**
 * An index of the recent calls of the same tool with the same input. With it, a second
 * `refund({ order: 7 })` finds the first without reading every step. equal-calls.ts decides what
 * follows from that.
 *
 * Each user has their own lists in a conversation. A called task uses those of its outermost
 * caller, `root`.
 */

import { toNameKey } from "../../accounts/person.ts";
import { listBranches } from "../../features/chats/chat-store.ts";
import type {
  EffectAddress,
  EffectRecord,
  EqualCallsRecord,
} from "../../records/effect-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Key } from "../../records/tables.ts";
import type { Application } from "../../store/application.ts";
import type { JournalAddress } from "../../store/journal.ts";
import type { StateReader } from "../../store/state-reader.ts";

const CALLS_KEPT = 16;
const ORIGINS = "origins";
const ORIGINS_KEPT = 16;

/** A recorded call, with its task and the address of its step's journal (`place`). */
export interface PlacedEffect {
  readonly task: TaskRecord;
  readonly place: JournalAddress;
  readonly effect: EffectRecord;
}

const getKey = ({ user = "" }: TaskRecord, name: string): Key<"equal"> =>
  keys.equalCalls(toNameKey(user), name);

export const isSameStep = (a: JournalAddress, b: JournalAddress): boolean =>
  a.task === b.task && a.step === b.step && a.member === b.member;

export const isSameEffect = (a: PlacedEffect, b: PlacedEffect): boolean =>
  isSameStep(a.place, b.place) && a.effect.n === b.effect.n;

/** Whether both are the same effect, or are inside the same call of a tool with `effect: false`. */
export const isSameToolCall = (a: PlacedEffect, b: PlacedEffect): boolean =>
  isSameEffect(a, b) ||
  (isSameStep(a.place, b.place) &&
    a.effect.inTool !== undefined &&
    a.effect.inTool.toolCall === b.effect.inTool?.toolCall);

export const getAddress = ({ place, effect }: PlacedEffect): EffectAddress => [
  place.task,
  place.step,
  place.member,
  effect.n,
];

export function putEffect({ tx }: Application, placed: PlacedEffect): void {
  tx.put(keys.effect(...getAddress(placed)), placed.effect);
}

/** Reads the calls of a list, the oldest first. */
export function readList(
  tx: StateReader,
  root: TaskRecord,
  name: string,
  conversation: string = root.conversation,
): readonly PlacedEffect[] {
  const record = tx.get(`${getKey(root, name)}${conversation}`);
  return (record?.calls ?? []).flatMap(([id, step, member, n]) => {
    const task = tx.task(id);
    const effect = tx.effect(id, step, member, n);
    return task && effect ? { task, place: { task: id, step, member }, effect } : [];
  });
}

export function writeList(
  app: Application,
  root: TaskRecord,
  name: string,
  effects: readonly PlacedEffect[],
): void {
  putList(app, root, name, { calls: effects.slice(-CALLS_KEPT).map(getAddress) });
}

function putList(
  { tx }: Application,
  root: TaskRecord,
  name: string,
  record: EqualCallsRecord,
  conversation: string = root.conversation,
): void {
  const list = getKey(root, name);
  tx.put(`${list}${conversation}`, record);
  tx.put(keys.listing(conversation, list), { list });
}

/** The conversations of all versions of the task's chat, including the task's own. */
export function listRelatedConversations(tx: StateReader, root: TaskRecord): readonly string[] {
  return [...new Set([...readOrigins(tx, root), ...listBranches(tx, root.conversation)])];
}

const readOrigins = (
  tx: StateReader,
  root: TaskRecord,
  conversation: string = root.conversation,
): readonly string[] => tx.get(`${getKey(root, ORIGINS)}${conversation}`)?.origins ?? [];

/**
 * A chat that Triad does not store gets a new conversation with each edit or Regenerate. This links
 * it to the earlier ones, and them to it. A task may still wait or be retried there, and must then
 * find the call that has taken over its idempotency key.
 * @param replaced the tasks that the new one replaces, the oldest first
 */
export function linkOriginConversations(
  app: Application,
  root: TaskRecord,
  replaced: readonly string[],
): void {
  if (replaced.length === 0) return;
  const { tx } = app;
  const linkedConversations = listRelatedConversations(tx, root);
  const newOrigins = replaced
    .flatMap((id) => tx.task(id) ?? [])
    .flatMap((task) => [...readOrigins(tx, task), task.conversation])
    .filter((conversation) => !linkedConversations.includes(conversation));
  if (newOrigins.length === 0) return;
  const link = (from: string, to: readonly string[]): void => {
    const origins = [...new Set([...readOrigins(tx, root, from), ...to])].slice(-ORIGINS_KEPT);
    putList(app, root, ORIGINS, { calls: [], origins }, from);
  };
  link(root.conversation, newOrigins);
  for (const origin of new Set(newOrigins))
    if (tx.conversation(origin) !== undefined) link(origin, [root.conversation]);
}
