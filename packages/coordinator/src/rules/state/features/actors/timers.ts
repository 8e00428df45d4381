/**
 * A timer gives its conversation a message at a later time. It has a name, and is stored like a fact:
 * a step's commit sets it, and an undo brings its earlier value back (ledger/fact-values.ts). It has
 * no task until it is due (due-timers.ts).
 *
 * - T1: All branches of a stored chat share their timers, so that Regenerate sets none twice.
 * - T2: Nobody reads the conversation of a subagent or a background task. So their timers belong to
 *   the conversation that they work for.
 * - T3: If the user leaves the branch in which a due timer waits, it is due again in the new branch.
 */
import { limits, type StepMessages, type TaskError, type TimerChange } from "@triad/protocol";
import { getCommandTime } from "../../accounts/memory-deletions.ts";
import { addValue, removeValues } from "../../ledger/fact-values.ts";
import {
  hasHandlers,
  type Timer,
  type TimerRecord,
  type TimerValue,
} from "../../records/actor-records.ts";
import { EDITED } from "../../records/background-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { listOrigins } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { listBranches } from "../chats/chat-store.ts";

/** The conversation under which the timers of this one are stored (T1). */
const getTimerScope = (tx: StateReader, conversation: string): string =>
  listBranches(tx, conversation)[0] ?? conversation;

/** The task whose conversation has the timers that this task sets (T2). */
function findOwner(tx: StateReader, task: TaskRecord): TaskRecord {
  const origins = listOrigins(tx, task);
  return origins.find(({ parent }) => parent?.isMessage) ?? origins.at(-1) ?? task;
}

function listRecords(tx: StateReader, scope: string): readonly (readonly [string, TimerRecord])[] {
  const prefix = keys.timers(scope);
  return [...tx.list(prefix)].map(([key, record]) => [key.slice(prefix.length), record]);
}

export function listTimers(tx: StateReader, conversation: string): readonly [string, Timer][] {
  return listRecords(tx, getTimerScope(tx, conversation)).flatMap(([name, { value }]) =>
    value === null ? [] : [[name, value]],
  );
}

export const hasTimers = (tx: StateReader, conversation: string): boolean =>
  listTimers(tx, conversation).length > 0;

/** Returns why the step's changes of timers can't be committed, or undefined. */
export function checkTimers(
  tx: StateReader,
  task: TaskRecord,
  { timers: changes, clearsTimers }: StepMessages,
): TaskError | undefined {
  const added = changes.filter(({ set }) => set !== undefined);
  if (added.length === 0) return undefined;
  const owner = findOwner(tx, task);
  const reject = (message: string): TaskError => ({ code: "TRIAD_STEP_INVALID", message });
  if (owner.isForChatAgent)
    return reject("a chat agent can't get a timer, because its application holds the history");
  if (owner.id !== task.id && hasHandlers(tx.conversation(owner.conversation)))
    return reject("only an actor's own handlers can set its timers");

  const earlier = clearsTimers ? [] : listTimers(tx, owner.conversation);
  const kept = earlier.filter(([name]) => !changes.some((change) => change.name === name));
  if (kept.length + added.length <= limits.TIMERS_MAX) return undefined;
  return reject(`a conversation may have ${limits.TIMERS_MAX} timers`);
}

/** @param markUndo says whether an undo of the task takes back the change of a tool, or of the step */
export function changeTimers(
  app: Application,
  task: TaskRecord,
  { timers: changes, clearsTimers }: StepMessages,
  markUndo: (source: string) => Pick<TimerValue, "undo">,
): void {
  if (changes.length === 0 && !clearsTimers) return;
  const { tx } = app;
  const owner = findOwner(tx, task);
  const scope = getTimerScope(tx, owner.conversation);
  if (clearsTimers) removeTimers(app, scope);
  else removeUndoneTimers(app, task);

  for (const { name, set, source = "" } of changes) {
    const { undo } = markUndo(source);
    const added = {
      value: set === undefined ? null : createTimer(app, owner, set),
      task: task.id,
      changed: getCommandTime(app),
      ...(undo !== undefined && { undo }),
    };
    const before = tx.get(keys.timer(scope, name));
    putTimer(app, scope, name, addValue(tx, name, before && omitQueued(before), added).fact);
  }
}

function createTimer(
  { tx, at: now }: Application,
  owner: TaskRecord,
  { at, inMs = 0, everyMs, input }: NonNullable<TimerChange["set"]>,
): Timer {
  const conversation = tx.conversation(owner.conversation);
  const { actor, lastAgent } = conversation ?? {};
  const to = owner.step?.members[0]?.agent ?? lastAgent ?? owner.firstAgent ?? "";
  // A timer must not name a user who happened to set it in an actor that is not that user's own.
  const isOwn = tx.agent(actor?.name ?? "")?.manifest.ofUser && actor?.key === owner.user;
  const isShared = hasHandlers(conversation) && !isOwn;
  const { replyTo } = tx.input(owner.id) ?? {};
  return {
    at: at ?? now + inMs,
    ...(everyMs !== undefined && { everyMs }),
    to,
    input,
    ...(owner.user !== undefined && !isShared && { user: owner.user }),
    ...(replyTo !== undefined && { replyTo }),
  };
}

const omitQueued = ({ queued: _, ...record }: TimerRecord): TimerRecord => record;

/** Call this once the task is stored with its raised `undoCount`. */
export function removeUndoneTimers(app: Application, task: TaskRecord): void {
  const { tx } = app;
  const scope = getTimerScope(tx, findOwner(tx, task).conversation);
  for (const [name, record] of listRecords(tx, scope)) {
    for (const { fact, replaced } of removeValues(tx, [[name, omitQueued(record)]])) {
      const queued = replaced === undefined ? record.queued : undefined;
      putTimer(app, scope, name, fact && { ...fact, ...(queued !== undefined && { queued }) });
    }
  }
}

/** @param user only the timers that would open a task for this user */
export function removeTimers(app: Application, scope: string, user?: string): void {
  for (const [name, { value }] of listRecords(app.tx, scope))
    if (user === undefined || value?.user === user) putTimer(app, scope, name, undefined);
}

/** Stores or removes a timer, and keeps the index of the times at which timers are due. */
export function putTimer(
  { tx }: Application,
  scope: string,
  name: string,
  record: TimerRecord | undefined,
): void {
  const key = keys.timer(scope, name);
  const id = `${scope} ${name}`;
  const before = tx.get(key)?.value;
  if (before != null) tx.remove(keys.due("timer", before.at, id));
  if (record === undefined) tx.remove(key);
  else tx.put(key, record);
  if (record?.value == null || record.queued !== undefined) return;

  const { at } = record.value;
  tx.put(keys.due("timer", at, id), { at, id });
  const meta = tx.meta();
  if (at < (meta.nextTimer ?? Number.POSITIVE_INFINITY))
    tx.put(keys.meta, { ...meta, nextTimer: at });
}

/**
 * Call this when a task leaves its queue. If it is a timer's, the timer is removed, or set to its
 * next time. Returns false if the timer was set anew or cleared while the task waited.
 */
export function releaseTimer(
  app: Application,
  { id, conversation, background, error }: TaskRecord,
): boolean {
  if (background?.kind !== "timer") return true;
  const scope = getTimerScope(app.tx, conversation);
  const record = app.tx.get(keys.timer(scope, background.name));
  if (record?.queued !== id || record.value === null) return false;
  if (error?.message === EDITED.message) {
    putTimer(app, scope, background.name, omitQueued(record)); // T3
    return true;
  }

  const { at, everyMs } = record.value;
  // The times that have passed meanwhile, for example during an outage, are skipped.
  const nextAt = everyMs && app.at + everyMs - ((app.at - at) % everyMs);
  const next = nextAt
    ? { ...omitQueued(record), value: { ...record.value, at: nextAt } }
    : undefined;
  putTimer(app, scope, background.name, next);
  return true;
}
