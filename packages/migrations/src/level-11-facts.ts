/**
 * From level 11 on, a value that an undo would remove has the mark `undo`, and its fact has the
 * earlier values. Up to level 10, an undo searched for those in the conversation's log of changes,
 * and in the notes of its task. This makes that search for each task that is not final.
 */
import { createMarker, isFinal, type Marker, readTask, type Task } from "./level-11-undo-marks.ts";
import type { State } from "./state.ts";

interface Value {
  readonly value: unknown;
  readonly task: string;
  readonly undo?: number;
  readonly isMixed?: true;
}

interface Fact extends Value {
  readonly step: number;
}

interface Change {
  readonly after: number;
  readonly task: string;
  readonly step: number;
  readonly before: readonly (readonly [name: string, fact: Fact | null])[];
  readonly span?: object;
}

interface Conversation {
  readonly chat?: string;
  readonly sources?: readonly (readonly [id: string, events: number])[];
}

interface UserFact extends Value {
  readonly at: number;
  readonly changed?: readonly [at: number, fence: number];
  readonly conversation: string;
}

interface Note {
  readonly step: number;
  readonly before?: readonly (readonly [name: string, fact: UserFact | null, isRemoved: boolean])[];
}

/** A step has replaced a user's fact. */
interface Replacement {
  readonly task: Task;
  readonly step: number;
  readonly name: string;
  readonly fact: UserFact | null;
  readonly isRemoved: boolean;
}

const SPAN_CHANGES = 256;
const EMPTY_USER = {
  facts: {},
  version: 0,
  first: 1,
  next: 1,
  exchangeBytes: 0,
  lastAt: 0,
  keepMs: 0,
};

export function migrateFacts(state: State): void {
  const tasks = listUndoableTasks(state);
  const mark = createMarker(state);
  for (const id of new Set(tasks.flatMap((task) => listBranches(state, task.conversation))))
    migrateConversation(state, id, mark);
  const withUser = tasks.filter(({ user }) => user !== undefined);
  for (const [person, ofUser] of Map.groupBy(withUser, toPersonKey))
    migrateUser(
      state,
      person,
      ofUser.flatMap((task) => listReplacements(state, task)),
      mark,
    );

  // A deletion of a user's data no longer looks into the notes, so the values must not stay there.
  for (const key of state.list("holder/").keys()) state.remove(key);
  for (const [key, note] of state.list("known/"))
    if ("before" in note) state.put(key, { step: (note as Note).step });
  // An undo that was still searching has changed no fact yet, and begins anew.
  for (const [key, record] of state.list("postponed/")) {
    const { undo } = record as { readonly undo?: { readonly walks?: object } };
    const { walks, ...rest } = undo ?? {};
    if (walks !== undefined) state.put(key, { undo: rest });
  }
}

function listUndoableTasks(state: State): readonly Task[] {
  const listIds = (prefix: string): string[] =>
    [...state.list(prefix).keys()].map((key) => key.split("/")[1]!);
  // A task from before level 4 has no index of its undoable steps.
  const unindexed = [...listIds("open/"), ...listIds("rest/")].filter(
    (id) => readTask(state, id)?.isIndexed !== true,
  );
  return [...new Set([...listIds("undos/"), ...unindexed])]
    .flatMap((id) => readTask(state, id) ?? [])
    .filter((task) => !isFinal(state, task));
}

function listBranches(state: State, id: string): readonly string[] {
  const { chat } = (state.get(`conv/${id}`) ?? {}) as Conversation;
  const { branches = [] } = (chat === undefined ? {} : (state.get(`chat/${chat}`) ?? {})) as {
    readonly branches?: readonly { readonly conversation: string }[];
  };
  return [id, ...branches.map(({ conversation }) => conversation)];
}

/** Returns the values with a newer one, newest first. Of each task, only the newest is needed. */
function addValue<V extends Value>(values: readonly V[], added: V): readonly V[] {
  if (added.undo === undefined) return [added];
  const isOwn = ({ task, undo }: V): boolean => task === added.task && undo === added.undo;
  const isMixed = values.some((value) => isOwn(value) && value.isMixed);
  const earlier = values.filter((value) => !isOwn(value) && value.undo !== 0);
  return [{ ...added, ...(isMixed && { isMixed }) }, ...earlier];
}

/** Undefined if the stored fact can stay as it is. */
function toRecord<V extends Value>([newest, ...earlier]: readonly V[]): V | undefined {
  if (newest?.undo === undefined) return undefined;
  if (earlier.length > 0) return { ...newest, earlier };
  return newest.value === null ? undefined : newest;
}

/**
 * Goes through the changes, oldest first. Their replaced values get the marks too, because a later
 * branch copies them. The history of a branch begins with that of its sources.
 */
function migrateConversation(state: State, id: string, mark: Marker): void {
  const readChanges = (of: string): [string, Change][] => [...state.list(`was/${of}/`)] as never;
  const values = new Map<string, readonly Fact[]>();
  const lastChanges = new Map<string, Change>();
  const follow = (name: string, stored: Fact | null | undefined): Fact | undefined => {
    const { task = "", step = 0 } = lastChanges.get(name) ?? {};
    const removal = { value: null, task, step, agent: "", version: 0 };
    const { earlier: _, ...fact } = (stored?.value == null ? removal : stored) as Fact & {
      readonly earlier?: unknown;
    };
    values.set(name, addValue(values.get(name) ?? [], { ...fact, ...mark(fact, name) }));
    return toRecord(values.get(name)!);
  };
  const followChange = (change: Change): Change => {
    const before = change.before.map(([name, fact]) => [name, follow(name, fact) ?? fact] as const);
    for (const [name] of before) lastChanges.set(name, change);
    return { ...change, before };
  };

  const { sources = [] } = (state.get(`conv/${id}`) ?? {}) as Conversation;
  for (const [index, [source]] of sources.entries()) {
    const events = Math.min(...sources.slice(index).map(([, shared]) => shared));
    for (const [, change] of readChanges(source)) if (change.after < events) followChange(change);
  }
  const changes: Change[] = [];
  for (const [key, stored] of readChanges(id)) {
    const change = followChange(stored);
    changes.push(change);
    // In a span, the oldest change of each fact counts.
    const spanned = change.span && changes.slice(-SPAN_CHANGES).reverse();
    const before = spanned && [...new Map(spanned.flatMap((one) => one.before))];
    state.put(key, before ? { ...change, span: { ...change.span, before } } : change);
  }
  for (const name of lastChanges.keys()) {
    const record = follow(name, state.get(`fact/${id}/${name}`) as Fact | undefined);
    // An undo has dealt with its own conversation already. Only a branch may have missed it.
    const isReverted = record?.undo === 0 && readTask(state, record.task)?.conversation === id;
    if (record !== undefined && !isReverted) state.put(`fact/${id}/${name}`, record);
  }
}

function toPersonKey({ id, user = "" }: Task): string {
  const space = /@([A-Za-z0-9][\w-]{0,39})$/.exec(id)?.[1] ?? "";
  return `${encodeURIComponent(user.toWellFormed())} ${space}`;
}

/** Newest first. If a note has several entries for a name, the first one counts. */
function listReplacements(state: State, task: Task): readonly Replacement[] {
  const notes = [...state.list(`known/${task.id}/`).values()].reverse() as Note[];
  return notes.flatMap(({ step, before = [] }) =>
    before
      .filter(([name], index) => before.findIndex(([other]) => other === name) === index)
      .map(([name, fact, isRemoved]) => ({ task, step, name, fact, isRemoved })),
  );
}

function migrateUser(
  state: State,
  person: string,
  replacements: readonly Replacement[],
  mark: Marker,
): void {
  const user = (state.get(`user/${person}`) ?? EMPTY_USER) as { readonly facts: object };
  const facts = new Map<string, UserFact>(Object.entries(user.facts));
  const removed = new Map<string, UserFact>();
  for (const [name, ofName] of Map.groupBy(replacements, (one) => one.name)) {
    const newest = facts.get(name) ?? findRemoval(state, ofName);
    const values = listUserValues(newest, ofName, mark);
    const record = values[0]?.undo === 0 ? undefined : toRecord(values);
    if (record === undefined) continue;
    (record.value === null ? removed : facts).set(name, record);
    // A trace lets the deletion of a conversation find the values that it has set.
    for (const { conversation } of values.filter((one) => one.conversation !== ""))
      state.put(`trace/${conversation}/${person} ${encodeURIComponent(name)}`, {
        person,
        item: name,
      });
  }
  if (facts.size + removed.size === 0) return;
  const removedField = removed.size > 0 && { removed: Object.fromEntries(removed) };
  state.put(`user/${person}`, { ...user, facts: Object.fromEntries(facts), ...removedField });
}

const compareTimes = (a: UserFact, b: UserFact): number =>
  (a.changed?.[0] ?? a.at) - (b.changed?.[0] ?? b.at) ||
  (a.changed?.[1] ?? 0) - (b.changed?.[1] ?? 0);

/** For a fact without a value: the removal of its newest known value. */
function findRemoval(state: State, replacements: readonly Replacement[]): UserFact | undefined {
  const lastOfTasks = new Map(replacements.toReversed().map((one) => [one.task.id, one]));
  const removal = [...lastOfTasks.values()]
    .filter(({ isRemoved, fact }) => isRemoved && fact !== null)
    .sort((a, b) => compareTimes(a.fact!, b.fact!))
    .at(-1);
  if (removal === undefined) return undefined;
  let root = removal.task;
  for (let caller = root as Task | undefined; caller; caller = readTask(state, caller.parent?.task))
    root = caller;
  return { ...removal.fact!, value: null, task: removal.task.id, conversation: root.conversation };
}

/** Follows a fact back through the notes of the tasks that have set it. Newest first. */
function listUserValues(
  newest: UserFact | undefined,
  replacements: readonly Replacement[],
  mark: Marker,
): readonly UserFact[] {
  const oldestFirst = Map.groupBy(replacements.toReversed(), ({ task }) => task.id);
  const chain: UserFact[] = [];
  for (let fact = newest; fact !== undefined; ) {
    const replacement = oldestFirst.get(fact.task)?.pop();
    const old = replacement?.fact ?? undefined;
    // This note belongs to a later change of the task, which is gone.
    if (old !== undefined && fact.value !== null && compareTimes(old, fact) > 0) continue;
    const marks =
      replacement && mark({ task: fact.task, step: replacement.step }, replacement.name);
    chain.push({ ...fact, ...marks });
    // The task itself may have removed the fact before it set it again.
    const previous = oldestFirst.get(fact.task)?.at(-1);
    const removal = previous?.isRemoved ? { ...fact, value: null } : undefined;
    fact = marks?.undo === undefined ? undefined : (old ?? removal);
  }
  return chain.reduceRight<readonly UserFact[]>(addValue, []);
}
