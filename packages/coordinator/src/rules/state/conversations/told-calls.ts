/**
 * Keeps a model informed of tool calls that its history lacks or shows wrongly. For example, the
 * history says that a room was booked, but the task then failed and the booking was undone. Calls
 * are also missing if their task still waits, or belongs to a message that the user has edited.
 *
 * So a conversation watches such tasks. For each call, `told` has the state that the conversation
 * last heard of. Before a step starts, one new note reports the differences. Stored events never
 * change, so the provider's prompt cache stays valid.
 *
 * A task is settled once it has ended and all its calls are reported. Editing a chat starts a
 * branch, whose source is the conversation that it comes from. A rehearsal (the leader's dry run of
 * a command) skips all this.
 */

import type { ToldCallsRecord, WatchedTask } from "../records/effect-records.ts";
import { keys } from "../records/keys.ts";
import type { ConversationRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import {
  CallSearch,
  type FoundCall,
  findAgent,
  hasLastingEffect,
  isAgentCall,
  isSuperseded,
  READS_MAX,
} from "../tasks/call-search.ts";
import { isInUndo } from "../tasks/call-states.ts";
import { appendChanges, type CallChanges } from "./call-changes.ts";
import { appendCalls, isToldAsCall, tellsItsCalls } from "./call-notes.ts";

/** So many ended tasks are remembered, for a retry or for a new branch of the chat. */
const SETTLED_KEPT = 256;
/** The most records to read before one step. Tasks that are left over come first the next time. */
const ALL_READS_MAX = 4 * READS_MAX;

/**
 * Whether the task's message is in this conversation's history. The other origins are a task in
 * another version of an edited chat, and an earlier request to the same subagent.
 */
const isInHistory = (origin: WatchedTask["origin"]): boolean =>
  origin === "own" || origin === "source";

const readWatched = (tx: StateReader, conversation: string): readonly WatchedTask[] =>
  (tx.get(keys.toldCalls + conversation) as ToldCallsRecord | undefined)?.watched ?? [];

function writeWatched(
  { tx }: Application,
  conversation: string,
  all: readonly WatchedTask[],
): void {
  const dropped = all.filter(({ settled }) => settled !== undefined).slice(0, -SETTLED_KEPT);
  const watched = all.filter((one) => !dropped.includes(one));
  // By this entry, the record is found and removed with its conversation.
  const listing = keys.listing(conversation, keys.toldCalls);
  if (watched.length > 0) {
    tx.put(keys.toldCalls + conversation, { watched });
    tx.put(listing, { list: keys.toldCalls });
  } else {
    tx.remove(keys.toldCalls + conversation);
    tx.remove(listing);
  }
}

/** From now on, the conversation learns what becomes of the calls of these tasks. */
export function watchTasks(
  app: Application,
  { id, events: eventCount }: ConversationRecord,
  tasks: readonly string[],
  origin: WatchedTask["origin"],
): void {
  if (app.rehearsal || tasks.length === 0) return;
  const watched = readWatched(app.tx, id);
  const added = tasks
    .filter((task) => !watched.some((one) => one.task === task))
    .map((task) => ({ task, origin, since: eventCount, told: {} }));
  if (added.length > 0) writeWatched(app, id, [...watched, ...added]);
}

/**
 * A new branch has only the beginning of its source. It is told anew of each task that had not
 * settled by then.
 */
export function inheritWatchedTasks(
  app: Application,
  source: ConversationRecord,
  branch: ConversationRecord,
): void {
  if (app.rehearsal) return;
  // `place` numbers the tasks of a conversation, and `since` and `seq` its events. The branch has
  // the first `opened` tasks and the first `events` events.
  const isBeforeEdit = (id: string): boolean =>
    (app.tx.task(id)?.place ?? Infinity) <= branch.opened;
  const inherited = readWatched(app.tx, source.id).flatMap((one): WatchedTask[] => {
    const { task, origin, since, settled } = one;
    const isKnown = isInHistory(origin) ? isBeforeEdit(task) : since < branch.events;
    if (!isKnown) return [];
    const copy = { task, since, origin: origin === "own" ? "source" : origin } as const;
    const hasAllNotes = settled !== undefined && settled.seq <= branch.events;
    // Stale: the branch may have some notes about the task, but it is not known which.
    return [hasAllNotes ? { ...one, ...copy } : { ...copy, told: {}, isStale: true }];
  });
  if (inherited.length > 0) writeWatched(app, branch.id, inherited);
  const openTasks = [...(source.busy === null ? [] : [source.busy]), ...source.queue];
  watchTasks(app, branch, openTasks.filter(isBeforeEdit), "source");
}

/**
 * Makes the sources of this branch watch the task. A task that still waits there may resume, and
 * must then know of this one's calls.
 */
export function announceToSources(app: Application, { id, conversation }: TaskRecord): void {
  if (app.rehearsal) return;
  for (const { task, origin, settled } of readWatched(app.tx, conversation)) {
    const earlier = origin === "source" && !settled?.isFinal ? app.tx.task(task) : undefined;
    const mayResume =
      earlier !== undefined && (earlier.phase !== "ended" || earlier.status === "failed");
    const source = mayResume ? app.tx.conversation(earlier.conversation) : undefined;
    if (source !== undefined) watchTasks(app, source, [id], "otherVersion");
  }
}

/** A model can't tell a running call from a waiting one, but it reads whether the call has begun. */
function toToldState({ state, hasBegun }: FoundCall): string {
  if (state !== "running" && state !== "waiting") return state;
  return hasBegun ? "begun" : "asked";
}

/**
 * Writes the calls of the task's open step into the conversation. A committed round of a tool loop
 * has its calls there already. This is for steps that wait or were stopped, for custom step code,
 * and for ensembles.
 */
export function tellOpenStep(
  app: Application,
  before: ConversationRecord,
  task: TaskRecord,
  end: "waits" | "committed" | "stopped",
): ConversationRecord {
  const { step } = task;
  if (app.rehearsal || step === null) return before;
  if (end !== "committed") watchTasks(app, before, [task.id], "own");
  if (task.undoing !== undefined) return before;
  const watched = readWatched(app.tx, before.id);
  const told = { ...watched.find((one) => one.task === task.id)?.told };
  const taskAfterStep = end === "committed" ? { ...task, steps: step.n } : task;
  let conversation = before;
  for (const { member, agent } of step.members) {
    if (agent === null || !tellsItsCalls(app.tx, task, agent)) continue;
    const calls = new CallSearch(app.tx)
      .findInStep(taskAfterStep, step.n, member, end === "waits" ? "active" : "stopped")
      .filter((call) => isToldAsCall(call) && (end === "committed" || !(call.id in told)));
    if (calls.length === 0) continue;
    conversation = appendCalls(app, conversation, agent, calls, end === "waits");
    for (const call of calls) told[call.id] = toToldState(call);
  }
  if (conversation !== before && watched.length > 0) {
    const updated = watched.map((one) => (one.task === task.id ? { ...one, told } : one));
    writeWatched(app, before.id, updated);
  }
  return conversation;
}

/**
 * Appends one note with all that differs from what the conversation was told.
 * @param current the task that starts or ends now. Its stored record may be older
 */
export function tellChanges(
  app: Application,
  before: ConversationRecord,
  current: TaskRecord,
): ConversationRecord {
  const { tx } = app;
  const skipped: WatchedTask[] = [];
  const compared: Comparison[] = [];
  let reads = 0;
  for (const watched of app.rehearsal ? [] : readWatched(tx, before.id)) {
    const isCurrent = watched.task === current.id;
    // When a task ends, only its own calls are reported. Those of others can wait for the next
    // step.
    const isDue = isCurrent || (current.phase !== "ended" && reads < ALL_READS_MAX);
    if (!isDue || (watched.settled?.isFinal && !isCurrent)) {
      skipped.push(watched);
      continue;
    }
    const task = isCurrent ? current : tx.task(watched.task);
    if (task === undefined) continue;
    const isStillSettled = task.phase === "ended" && task.events === watched.settled?.taskEvents;
    if (isStillSettled) {
      skipped.push(watched);
      continue;
    }
    const search = new CallSearch(tx);
    compared.push(compareCalls(tx, watched, task, search, isCurrent ? task.step?.n : undefined));
    reads += search.reads;
  }
  if (compared.length === 0) return before;
  const conversation = appendChanges(app, before, current, compared);
  if (
    compared.some(({ isSettled, hasChanged }) => isSettled || hasChanged) ||
    reads >= ALL_READS_MAX
  )
    writeWatched(app, before.id, [
      ...skipped,
      ...compared.flatMap((one) => updateWatchEntry(one, conversation)),
    ]);
  return conversation;
}

interface Comparison extends CallChanges {
  readonly watched: WatchedTask;
  /** `watched` differs from the stored entry. */
  readonly hasChanged: boolean;
  /** Only a retry could change one of its calls. */
  readonly isSettled: boolean;
}

/** @param startingStep that step tells its own calls when it ends */
function compareCalls(
  tx: StateReader,
  before: WatchedTask,
  task: TaskRecord,
  search: CallSearch,
  startingStep: number | undefined,
): Comparison {
  const { settled, isStale, ...watched } = before;
  const allCalls = search.find(task);
  // A subagent's call counts for the step of its outermost caller, `callers[0]`.
  const changed = allCalls.filter(
    (call) =>
      (call.callers[0] ?? call).step !== startingStep && toToldState(call) !== before.told[call.id],
  );
  const toReport = changed.filter((call) => needsReport(tx, before, call));
  // A call that nobody has heard of is compared again. Its caller may be undone later.
  const toRemember = changed.filter((call) => call.id in before.told || toReport.includes(call));
  const told = Object.fromEntries(toRemember.map((call) => [call.id, toToldState(call)]));
  return {
    task,
    origin: before.origin,
    calls: toReport,
    isComplete: search.isComplete,
    watched: { ...watched, told: { ...before.told, ...told } },
    hasChanged: toRemember.length > 0 || (settled ?? isStale) !== undefined,
    isSettled: task.phase === "ended" && allCalls.every(({ state }) => state !== "undoing"),
  };
}

/**
 * Whether the note must name this call, whose state differs from what the conversation was told.
 */
function needsReport(
  tx: StateReader,
  { origin, told, isStale }: WatchedTask,
  call: FoundCall,
): boolean {
  const wasTold = call.id in told || isStale === true;
  // A repeat has taken this call over, and is reported in its place.
  if (isSuperseded(call)) return false;
  if (!wasTold && isInUndo(call.state) && isFromBeforeNotes(tx, call)) return false;
  if (isAgentCall(call))
    return isInHistory(origin) && call.callers.length === 0 && call.state === "undone";
  if (isInHistory(origin) && isInUndo(call.state)) return true;
  if (origin !== "own") return wasTold || hasLastingEffect(call);

  // What is left is a call of this conversation's own task. A committed step has put its calls into
  // the history itself.
  const [outermostCall = call] = call.callers;
  if (!tellsItsCalls(tx, outermostCall.task, findAgent(tx, outermostCall))) return wasTold;
  const isCommitted = outermostCall.step <= outermostCall.task.steps;
  // A call without `input` was made by custom step code, so it is only corrected, never introduced.
  if (outermostCall === call) return call.input === undefined ? wasTold : !isCommitted;
  // The answer of a called agent comes with a report of its calls.
  const hasAnswered =
    isAgentCall(outermostCall) &&
    (outermostCall.state === "done" || outermostCall.state === "failed");
  return wasTold || (hasLastingEffect(call) && !(isCommitted && hasAnswered));
}

/** A step that began before feature level 3 keeps its release's transcript, which has no such notes. */
function isFromBeforeNotes(tx: StateReader, call: FoundCall): boolean {
  const [{ task, step, member } = call] = call.callers;
  return task.isIndexed !== true && tx.journal(task.id, step, member)?.sees === undefined;
}

function updateWatchEntry(
  { watched, task, isSettled }: Comparison,
  { chat, events: eventCount }: ConversationRecord,
): readonly WatchedTask[] {
  if (!isSettled) return [watched];
  // A failed task may be retried, and a subagent's work may still be undone by its caller.
  const isFinal = task.status !== "failed" && task.parent === undefined;
  const told = isFinal ? {} : watched.told;
  // Only a stored chat needs an empty entry, for its later branches.
  if (chat === undefined && Object.keys(told).length === 0) return [];
  return [{ ...watched, told, settled: { seq: eventCount, taskEvents: task.events, isFinal } }];
}
