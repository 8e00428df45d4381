/**
 * Stores the long-term memory of each user, for a team with `memory`. It has facts, such as
 * `user:language`, and exchanges: a message with its answer. Both outlive tasks and conversations,
 * within limits of age and size.
 *
 * `person` is the key of a user within a tenant. A trace is a back reference from a conversation to
 * a fact or an exchange that came from it. By these, deleting a conversation on request also
 * deletes what is remembered of it.
 */

import {
  type Body,
  type CommandResult,
  cutWithMark,
  type Exchange,
  limits,
  type SetUserFacts,
  spaceOf,
  utf8Length,
} from "@triad/protocol";
import {
  getCommandTime,
  noteFactsDeleted,
  readDeletions,
} from "../../accounts/memory-deletions.ts";
import { toPersonKey } from "../../accounts/person.ts";
import { countFactBytes } from "../../conversations/facts.ts";
import { addValue, type FactUpdate, listValues, removeValues } from "../../ledger/fact-values.ts";
import { getAgentInput, getAgentInputBody } from "../../records/input-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { TraceRecord, UserFact, UserRecord, UserValue } from "../../records/user-records.ts";
import { sortedEntries, sortedKeys } from "../../sorted-fields.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { cancelExpiry, scheduleExpiry } from "../../store/expiries.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { chooseVersion } from "../../store/version-choice.ts";
import { readTeamSettings } from "../../store/version-lookup.ts";
import { addChanges } from "./fact-history.ts";
import { computeMinimumRetention, readStableRetention } from "./memory-retention.ts";

export const USER_FACTS_TOO_LARGE: {
  readonly code: "TRIAD_FACTS_TOO_LARGE";
  readonly message: string;
} = {
  code: "TRIAD_FACTS_TOO_LARGE",
  message: `the facts of a user may have ${limits.USER_FACTS_BYTES_MAX} bytes and ${limits.FACT_NAMES_MAX} names`,
};

/**
 * Exchanges are numbered from `first` up to `next` - 1. `lastAt` is when something was last added,
 * and `keepMs` the retention. `version` is the number of the command that last changed a fact.
 */
const EMPTY_MEMORY: UserRecord = {
  facts: {},
  version: 0,
  first: 1,
  next: 1,
  exchangeBytes: 0,
  lastAt: 0,
  keepMs: 0,
};

/** Undefined if the version has no memory. */
export const readMemoryRetention = (
  tx: StateReader,
  version: string | undefined,
): number | undefined => readTeamSettings(tx, version).userRetentionMs;

/** Undefined if the task has no user, or the version that runs it has no memory. */
export function findTaskPerson(
  tx: StateReader,
  task: TaskRecord,
  version?: string,
): string | undefined {
  if (
    task.user === undefined ||
    readMemoryRetention(tx, version ?? chooseVersion(tx, task)) === undefined
  )
    return undefined;
  return toPersonKey(spaceOf(task.id), task.user);
}

export const readUser = (tx: StateReader, person: string): UserRecord | undefined =>
  tx.get(keys.user(person));
const readExchange = (tx: StateReader, person: string, n: number): Exchange | undefined =>
  tx.get(keys.exchange(person, n));
const countExchangeBytes = ({ input, output }: Exchange): number =>
  utf8Length(input) + utf8Length(output);

/** The user's exchanges with a number below `before`, newest first. */
export function* readExchanges(
  tx: StateReader,
  person: string,
  before: number,
): Generator<Exchange> {
  const { first, next } = readUser(tx, person) ?? EMPTY_MEMORY;
  for (let n = Math.min(before, next) - 1; n >= first; n--) {
    const exchange = readExchange(tx, person, n);
    if (exchange !== undefined) yield exchange;
  }
}

/**
 * Whether the exchange belongs to the conversation that has its id now. A conversation's id can be
 * reused after retention has removed it.
 */
export function isInTranscript(tx: StateReader, { conversation, at }: Exchange): boolean {
  return (
    tx.conversation(conversation) !== undefined &&
    (tx.event(conversation, 1)?.at ?? Number.POSITIVE_INFINITY) <= at
  );
}

/**
 * Adds or removes a trace. A fact that was set through the API has no conversation ("").
 * @param item a fact's name, or an exchange's number
 */
function putTrace(
  { tx }: Application,
  conversation: string,
  person: string,
  item: TraceRecord["item"],
  shouldExist: boolean,
): void {
  if (conversation === "") return;
  const key = keys.trace(conversation, `${person} ${encodeURIComponent(item)}`);
  if (shouldExist) tx.put(key, { person, item });
  else tx.remove(key);
}

/**
 * Returns the user's record after a task or a person has added something. memory-retention.ts has
 * the rules.
 */
function touchUser(app: Application, person: string, task: TaskRecord | undefined): UserRecord {
  const before = readUser(app.tx, person) ?? EMPTY_MEMORY;
  const configuredMs =
    task === undefined
      ? readStableRetention(app.tx)
      : readMemoryRetention(app.tx, chooseVersion(app.tx, task));
  const keepMs = configuredMs ?? (before.keepMs || (readMemoryRetention(app.tx, undefined) ?? 0));
  return { ...before, lastAt: app.at, keepMs: Math.max(keepMs, computeMinimumRetention(app)) };
}

/**
 * Stores the record without the exchanges that are too old or too many, or removes it if nothing is
 * left.
 */
function putUser(app: Application, person: string, record: UserRecord): void {
  let { dueAt, ...user } = record;
  let oldest: Exchange | undefined;
  for (; user.first < user.next; user = { ...user, first: user.first + 1 }) {
    oldest = readExchange(app.tx, person, user.first);
    const isOverLimit =
      user.next - user.first > limits.EXCHANGES_MAX ||
      user.exchangeBytes > limits.EXCHANGES_BYTES_MAX;
    if (oldest !== undefined && !isOverLimit && oldest.at + user.keepMs > app.at) break;
    if (oldest !== undefined) user = removeExchange(app, person, user, user.first);
    oldest = undefined;
  }
  cancelExpiry(app, "user", person, dueAt);
  if (oldest === undefined && listStoredFacts(user).length === 0) {
    app.tx.remove(keys.user(person));
    return;
  }
  dueAt = (oldest?.at ?? user.lastAt) + user.keepMs;
  scheduleExpiry(app, "user", person, dueAt);
  app.tx.put(keys.user(person), { ...user, dueAt });
}

function removeExchange(app: Application, person: string, user: UserRecord, n: number): UserRecord {
  const exchange = readExchange(app.tx, person, n);
  if (exchange === undefined) return user;
  app.tx.remove(keys.exchange(person, n));
  putTrace(app, exchange.conversation, person, n, false);
  return { ...user, exchangeBytes: user.exchangeBytes - countExchangeBytes(exchange) };
}

type Updates = readonly FactUpdate<UserValue>[];

/** Also the facts whose removal may still be undone. */
export const listStoredFacts = (
  user: UserRecord | undefined,
): readonly (readonly [name: string, fact: UserFact])[] =>
  sortedEntries({ ...user?.removed, ...user?.facts });

export const listFactNames = (user: UserRecord): readonly string[] =>
  listStoredFacts(user).map(([name]) => name);

/** A removed fact is no longer shown among the changes either. */
function applyUpdates(app: Application, user: UserRecord, updates: Updates): UserRecord {
  const { changes: allChanges = [], removed: _, ...rest } = user;
  const stored = new Map(listStoredFacts(user));
  for (const { name, fact } of updates) {
    if (fact === undefined) stored.delete(name);
    else stored.set(name, fact);
  }
  const removed = [...stored].filter(([, { value }]) => value === null);
  for (const [name] of removed) stored.delete(name);
  const changes = allChanges.filter(({ name }) => stored.has(name));
  return {
    ...rest,
    ...(changes.length > 0 && { changes }),
    ...(removed.length > 0 && { removed: Object.fromEntries(removed) }),
    facts: Object.fromEntries(stored),
    version: app.seq,
  };
}

/** Stores the record, with a trace from each conversation that has set one of its facts' values. */
function putFacts(app: Application, person: string, user: UserRecord): void {
  const listTraces = (record: UserRecord) =>
    new Map(
      [
        ...listStoredFacts(record).flatMap(([name, fact]) =>
          listValues<UserValue>(fact).map((value) => [name, value] as const),
        ),
        ...(record.changes ?? []).map(({ name, replaced }) => [name, replaced] as const),
      ].map(([name, { conversation } = { conversation: "" }]) => [
        `${conversation} ${name}`,
        { conversation, name },
      ]),
    );
  const [before, after] = [listTraces(readUser(app.tx, person) ?? EMPTY_MEMORY), listTraces(user)];
  for (const [key, { conversation, name }] of [...before, ...after])
    if (before.has(key) !== after.has(key))
      putTrace(app, conversation, person, name, after.has(key));
  putUser(app, person, user);
}

export function fitsUser(tx: StateReader, person: string, updates: Updates): boolean {
  const changes = updates.map(({ name, fact }) => [name, fact] as const);
  const after = new Map([...listStoredFacts(readUser(tx, person)), ...changes]);
  const sizes = [...after].flatMap(([name, fact]) =>
    fact?.value == null ? [] : [countFactBytes(name, fact.value)],
  );
  return (
    sizes.length <= limits.FACT_NAMES_MAX &&
    sizes.reduce((sum, bytes) => sum + bytes, 0) <= limits.USER_FACTS_BYTES_MAX
  );
}

/** Call `fitsUser` first. */
export function changeUserFacts(
  app: Application,
  person: string,
  updates: Updates,
  task?: TaskRecord,
): void {
  const touched = touchUser(app, person, task);
  const user = { ...touched, changes: addChanges(touched, updates, app.seq) };
  putFacts(app, person, applyUpdates(app, user, updates));
}

/**
 * Removes the values that are undone or no longer needed from the facts of the task's user.
 * @param isRemoved selects further values to remove
 */
export function removeUserValues(
  app: Application,
  task: TaskRecord,
  isRemoved?: (value: UserValue) => boolean,
): void {
  if (task.user === undefined) return;
  // The key is built directly, because the version that runs the task now may have no memory.
  const person = toPersonKey(spaceOf(task.id), task.user);
  const updates = removeValues(app.tx, listStoredFacts(readUser(app.tx, person)), isRemoved);
  if (updates.length === 0) return;
  // If there is no room for the earlier values any more, the facts are deleted.
  const deletions = updates.map((one) => (one.replaced ? { ...one, fact: undefined } : one));
  changeUserFacts(app, person, fitsUser(app.tx, person, updates) ? updates : deletions, task);
}

/**
 * Remembers a completed task, and the messages whose work it has taken over. What agents say to
 * each other and what a guardrail has refused is left out.
 */
export function rememberExchange(app: Application, task: TaskRecord, agent: string): void {
  if (
    task.status !== "completed" ||
    task.isStaffTry ||
    task.isTemporary ||
    (task.parent ?? task.background) !== undefined ||
    task.refusal === "input"
  )
    return;
  const output = task.output ?? "";
  for (const answeredTask of [...(task.steered ?? []).flatMap((id) => app.tx.task(id) ?? []), task])
    addExchange(app, answeredTask, agent, output);
}

/** Whether the task's request must stay out of the memory, because that was deleted afterwards. */
export function precedesDeletion(tx: StateReader, task: TaskRecord, person: string): boolean {
  const [deletedAt = 0] = readDeletions(tx, person).all ?? [];
  return task.openedAt < deletedAt;
}

/** Stores the exchange in the memory of the user who sent this task's message. */
function addExchange(app: Application, task: TaskRecord, agent: string, output: Body): void {
  const person = findTaskPerson(app.tx, task);
  if (person === undefined || precedesDeletion(app.tx, task, person)) return;
  const truncate = (text: string, isBeginning: boolean): string =>
    cutWithMark(text, limits.REMEMBERED_LENGTH_MAX, isBeginning);
  // The task's work is final now, so the values that it has replaced are not needed any more.
  removeUserValues(app, task);
  const user = touchUser(app, person, task);
  const { id, conversation } = task;
  const request = app.tx.input(id);
  const texts = {
    input: truncate(getAgentInput(request), getAgentInputBody(request) !== undefined),
    output: typeof output === "string" ? truncate(output, false) : truncate(output.head, true),
  };
  const exchange: Exchange = { n: user.next, conversation, task: id, at: app.at, agent, ...texts };
  app.tx.put(keys.exchange(person, exchange.n), exchange);
  putTrace(app, conversation, person, exchange.n, true);
  putUser(app, person, {
    ...user,
    next: user.next + 1,
    exchangeBytes: user.exchangeBytes + countExchangeBytes(exchange),
  });
}

export function forgetItems(
  app: Application,
  person: string,
  items: readonly TraceRecord["item"][],
): void {
  let user = readUser(app.tx, person);
  if (user === undefined) return;
  for (const item of items)
    if (typeof item === "number") user = removeExchange(app, person, user, item);
  const factRemovals = items.flatMap((item) =>
    typeof item === "string" ? [{ name: item, fact: undefined }] : [],
  );
  if (factRemovals.length === 0) putUser(app, person, user);
  else putFacts(app, person, applyUpdates(app, user, factRemovals));
}

/** Forgets the values that this conversation has set, and that others have replaced since. */
function forgetReplacedValues(app: Application, person: string, conversation: string): void {
  const user = readUser(app.tx, person);
  if (user === undefined) return;
  const changes = (user.changes ?? []).map((change) =>
    change.replaced?.conversation === conversation
      ? { name: change.name, seq: change.seq }
      : change,
  );
  const replaced = listStoredFacts(user).filter(([, fact]) => fact.conversation !== conversation);
  const updates = removeValues<UserValue>(
    app.tx,
    replaced,
    (one) => one.conversation === conversation,
  );
  putFacts(app, person, applyUpdates(app, { ...user, changes }, updates));
}

/** Forgets some of the messages that are remembered of a conversation. */
export function forgetExchanges(
  app: Application,
  conversation: string,
  isUnwanted: (exchange: Exchange) => boolean,
): void {
  for (const record of [
    ...app.tx.first(keys.traces(conversation), limits.EXCHANGES_MAX).values(),
  ]) {
    const { person, item } = record;
    const exchange = typeof item === "number" ? readExchange(app.tx, person, item) : undefined;
    if (exchange !== undefined && isUnwanted(exchange)) forgetItems(app, person, [item]);
  }
}

export const hasTraces = (tx: StateReader, conversation: string): boolean =>
  tx.first(keys.traces(conversation), 1).size > 0;

/**
 * Forgets the conversation's exchanges, and the values of facts that it has set. Forgets at most
 * `countMax`, and returns their number.
 */
export function forgetTraces(app: Application, conversation: string, countMax: number): number {
  const itemsByPerson = new Map<string, TraceRecord["item"][]>();
  const traces = app.tx.first(keys.traces(conversation), countMax);
  for (const record of traces.values()) {
    const { person, item } = record;
    if (!itemsByPerson.has(person)) itemsByPerson.set(person, []);
    itemsByPerson.get(person)?.push(item);
  }
  for (const [person, tracedItems] of itemsByPerson) {
    forgetReplacedValues(app, person, conversation);
    const facts = new Map(listStoredFacts(readUser(app.tx, person)));
    const personItems = tracedItems.filter(
      (item) => typeof item === "number" || facts.get(item)?.conversation === conversation,
    );
    forgetItems(app, person, personItems);
    noteFactsDeleted(
      app,
      person,
      personItems.filter((item) => typeof item === "string"),
    );
  }
  return traces.size;
}

/**
 * Removes the exchanges that are older than the retention. The facts are removed only when the user
 * has been inactive for that long.
 */
export function expireUser(app: Application, person: string): void {
  const user = readUser(app.tx, person);
  if (user === undefined) return;
  // The team may have got a longer retention since the user last wrote.
  const keepMs = Math.max(user.keepMs, readStableRetention(app.tx) ?? 0);
  app.tx.put(keys.user(person), { ...user, keepMs });
  forgetItems(app, person, user.lastAt + keepMs > app.at ? [] : listFactNames(user));
}

export function setUserFacts(
  app: Application,
  { space, user, facts, who = "" }: SetUserFacts,
): CommandResult {
  const person = toPersonKey(space, user);
  if (
    (readMemoryRetention(app.tx, undefined) ?? readStableRetention(app.tx)) === undefined &&
    readUser(app.tx, person) === undefined
  )
    return refuseCommand(
      "TRIAD_BAD_REQUEST",
      "the team remembers nothing about users; give it `memory: true`",
    );
  const invalidName = sortedKeys(facts).find((name) => !name.startsWith(limits.USER_FACT_PREFIX));
  if (invalidName !== undefined)
    return refuseCommand(
      "TRIAD_BAD_REQUEST",
      `the name of a user's fact begins with "user:", and "${invalidName}" does not`,
    );
  const origin = { at: app.at, changed: getCommandTime(app), by: who, task: "", conversation: "" };
  const stored = new Map(listStoredFacts(readUser(app.tx, person)));
  const updates = sortedEntries(facts).map(([name, value]) =>
    addValue<UserValue>(app.tx, name, stored.get(name), { value, ...origin }),
  );
  if (!fitsUser(app.tx, person, updates))
    return refuseCommand("TRIAD_BODY_TOO_LARGE", USER_FACTS_TOO_LARGE.message);
  changeUserFacts(app, person, updates);
  noteFactsDeleted(
    app,
    person,
    sortedKeys(facts).filter((name) => facts[name] === null),
  );
  return ok;
}
