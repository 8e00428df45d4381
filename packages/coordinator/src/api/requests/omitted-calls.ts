/**
 * Finds the tool calls that a model no longer sees, because a summary or a shortened request leaves
 * out their events, and writes a note about them. A summary may omit a payment, and without the
 * note the model would pay again.
 */
import { CLUSTER_VOICE } from "@triad/protocol";
import {
  HiddenEvents,
  OMITTED_CALLS_LENGTH_MAX,
  type OmittedCalls,
  type OmittedCallsQuery,
} from "@triad/protocol/internal";
import { toToolCall } from "../../rules/state/conversations/call-notes.ts";
import { readWatched } from "../../rules/state/conversations/watched-tasks.ts";
import { getKey } from "../../rules/state/ledger/writes.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import {
  CallSearch,
  describeCallState,
  type FoundCall,
  mayChangeSomething,
  summarizeCalls,
} from "../../rules/state/tasks/call-history/call-search.ts";
import { isStanding } from "../../rules/state/tasks/call-history/call-states.ts";
import { findWorkState } from "../../rules/state/tasks/call-history/work-states.ts";
import { countMembers } from "../../rules/state/tasks/execution/members.ts";
import { sha256 } from "../../sha256.ts";
import { Pace } from "../views/pace.ts";

/**
 * The most events that are read, newest first. Beyond these, the note says that there may be more
 * calls.
 */
const EVENTS_MAX = 4_096;
const NOTE_LIMITS = { entriesMax: 128, lengthMax: OMITTED_CALLS_LENGTH_MAX };

/**
 * The worker's query says what the model's request leaves out. `ranges` are events of the
 * conversation; with `keepsCalls`, only their results are left out. `member` is an agent of an
 * ensemble that also omits rounds of its current step. From the event `hiddenFrom` on, the
 * application may have hidden events too.
 */
export async function findOmittedCalls(
  state: StateReader,
  task: TaskRecord,
  { ranges, member, hiddenFrom }: OmittedCallsQuery,
): Promise<OmittedCalls> {
  const collector = new CallCollector(state);
  const placeholders = new ResultPlaceholders(state);
  const pace = new Pace();
  if (member !== undefined) collector.addStep(task, task.steps + 1, member);

  let eventsRead = 0;
  const lastEvent = state.conversation(task.conversation)?.events ?? 0;
  const removedRanges =
    hiddenFrom === undefined ? [] : await listRemovedEvents(state, task, hiddenFrom);
  for (const { from, to, keepsCalls } of [...ranges, ...removedRanges].toSorted(
    (a, b) => b.to - a.to,
  )) {
    for (let seq = Math.min(to, lastEvent); seq >= from && eventsRead++ < EVENTS_MAX; seq--) {
      const event = state.event(task.conversation, seq);
      const eventTask = event && state.task(event.task);
      if (event === undefined || eventTask === undefined) continue;
      // An event by CLUSTER_VOICE is a note that Triad itself has written.
      if (event.by === CLUSTER_VOICE) collector.addReportedTasks(eventTask, task);
      // A task that ends early has a step without an event.
      const calls = collector.addStep(
        eventTask,
        event.type === "ended" ? eventTask.steps + 1 : event.step,
      );
      if (keepsCalls) placeholders.add(seq, calls);
      if (pace.shouldYield(event.text.length, 2 + calls.length)) await pace.yield();
    }
  }
  return { summary: collector.summarize(eventsRead <= EVENTS_MAX), states: placeholders.words };
}

/**
 * Lists the events that the application's chat route has pruned from the history. A step does not
 * count as removed if another event, such as a copy, still shows it to the model.
 */
async function listRemovedEvents(
  state: StateReader,
  { id, steered, conversation }: TaskRecord,
  from: number,
): Promise<OmittedCallsQuery["ranges"]> {
  const hidden = new HiddenEvents({ task: id, steered });
  const shownSteps = new Set<string>();
  const removedSteps = new Map<string, number>();
  const pace = new Pace();
  for (let seq = state.conversation(conversation)?.events ?? 0; seq >= from; seq--) {
    const event = state.eventRecord(conversation, seq);
    if (event === undefined) break;
    // A step may have several notes, each about other calls. Only its own copy replaces a note.
    const isNote = event.type === "observed" && event.by === CLUSTER_VOICE && event.step > 0;
    const step = isNote
      ? `note ${event.copyOf ?? seq}`
      : `${event.task} ${event.type} ${event.step}`;
    if (hidden.shows(event)) shownSteps.add(step);
    else removedSteps.set(step, seq);
    if (pace.shouldYield()) await pace.yield();
  }
  return [...removedSteps]
    .filter(([step]) => !shownSteps.has(step) && !shownSteps.has(step.replace(" step ", " round ")))
    .map(([, seq]) => ({ from: seq, to: seq, keepsCalls: false }));
}

/** The calls of several steps, the newest step first. */
class CallCollector {
  private readonly state: StateReader;
  private readonly steps = new Map<string, readonly FoundCall[]>();
  private isComplete = true;

  constructor(state: StateReader) {
    this.state = state;
  }

  addStep(task: TaskRecord, step: number, onlyMember?: number): readonly FoundCall[] {
    const members = onlyMember === undefined ? Array(countMembers(task)).keys() : [onlyMember];
    const work = findWorkState(this.state, task);
    return [...members].flatMap((member) =>
      this.searchOnce(`${task.id} ${step} ${member}`, (search) =>
        search.findInStep(task, step, member, work),
      ),
    );
  }

  /** A note may have reported the calls of other tasks, such as those that an edit has replaced. */
  addReportedTasks(owner: TaskRecord, reader: TaskRecord): void {
    const { state } = this;
    const watched = readWatched(state, reader.conversation).map(({ task }) => task);
    for (const id of [...(state.input(owner.id)?.otherVersions ?? []), ...watched]) {
      const task = id === reader.id || this.steps.has(id) ? undefined : state.task(id);
      if (task !== undefined) this.searchOnce(id, (search) => search.find(task));
    }
  }

  private searchOnce(
    key: string,
    find: (search: CallSearch) => readonly FoundCall[],
  ): readonly FoundCall[] {
    const search = new CallSearch(this.state);
    const calls = this.steps.get(key) ?? find(search);
    this.steps.set(key, calls);
    this.isComplete &&= search.isComplete;
    return calls;
  }

  summarize(hasReadAllEvents: boolean): string {
    const all = [...this.steps.values()].reverse().flat().filter(mayChangeSomething);
    const calls = countKeysOnce([
      ...new Map(all.map((call) => [`${call.task.id} ${call.id}`, call])).values(),
    ]);
    if (calls.length === 0) return "";
    // A long summary is cut at its beginning, so the calls that are still in effect come last.
    calls.sort((a, b) => Number(isStanding(a.state)) - Number(isStanding(b.state)));
    return summarizeCalls(calls, this.isComplete && hasReadAllEvents, NOTE_LIMITS);
  }
}

/**
 * A replaced call counts as one with its repeat. But the reader may know nothing
 * of that repeat, so the call is left out only if the list has another one with its key.
 */
function countKeysOnce(calls: readonly FoundCall[]): FoundCall[] {
  const passed = calls.filter((call) => call.isReplaced && isStanding(call.state));
  const byKey = new Map(passed.map((call) => [getCallKey(call), call]));
  if (byKey.size > 0)
    for (const call of calls) if (!call.isReplaced) byKey.delete(getCallKey(call));
  const withoutRepeat = new Set(byKey.values());
  return calls.filter((call) => !call.isReplaced || withoutRepeat.has(call));
}

const getCallKey = ({ task, step, member, effect }: FoundCall): string =>
  getKey({ sha256 }, { place: { task: task.id, step, member }, effect });

/**
 * The texts that replace omitted results and describe each call's state. A call without an entry
 * refers to the summary.
 */
class ResultPlaceholders {
  /**
   * By `seq tool`, or by `seq tool toolCallId` if the tool's calls in that event differ in their
   * states.
   */
  readonly words: Record<string, string> = {};
  private readonly state: StateReader;
  private remainingLength: number = OMITTED_CALLS_LENGTH_MAX;

  constructor(state: StateReader) {
    this.state = state;
  }

  add(seq: number, calls: readonly FoundCall[]): void {
    const directCalls = calls.filter(({ callers }) => callers.length === 0);
    const byTool = Map.groupBy(directCalls, (call) => toToolCall(this.state, call).toolName);
    for (const [tool, toolCalls] of byTool) {
      const areAlike = new Set(toolCalls.map(describeCallState)).size === 1;
      for (const call of areAlike ? toolCalls.slice(0, 1) : toolCalls) {
        const key = areAlike ? `${seq} ${tool}` : `${seq} ${tool} ${call.toolCall}`;
        this.remainingLength -= JSON.stringify([key, describeCallState(call)]).length;
        if (this.remainingLength >= 0) this.words[key] = describeCallState(call);
      }
    }
  }
}
