/**
 * Lets a step call a subagent. The call is an effect (a record in the step's journal), and its work
 * is a separate task. The log entry that records the call also opens that task, and the entry that
 * ends the task also records the result. So no crash can separate them.
 *
 * For example, a planner calls a researcher (`openCall`) and is suspended (`parkStep`). When the
 * researcher ends, `settleCalls` stores its answer, and `resumeStep` runs the planner's code again.
 * Each such run is a start. Picks are the agents and workers that the leader has chosen for steps
 * that open now.
 *
 * - C1: A called task has its own conversation. It starts with the texts and facts that its caller
 *   sees, and writes nothing there.
 * - C2: A waiting step occupies no worker. If a worker keeps it (kept-steps.ts), it resumes at each
 *   answer. Otherwise it is replayed when all calls have ended, or shortly after one has, because a
 *   step that only needs the first answer must not wait for the others.
 * - C3: When a step or its task ends, the calls that it did not wait for are cancelled
 *   (cancel-calls.ts).
 */

import {
  type Assignment,
  type CallOrder,
  type CommandResult,
  type EffectOutcome,
  type FactsDelta,
  type Heard,
  isSleep,
  labelsOf,
  limits,
  type StepWaits,
  spoken,
  type TaskError,
  type TranscriptEvent,
  utf8Length,
} from "@triad/protocol";
import { findTightestBudget, getRemainingUsd, storeSpentTotal } from "../accounts/budget.ts";
import { chargeCallers } from "../accounts/paid-calls.ts";
import { buildFilesField } from "../conversations/answer-files.ts";
import { reportsAllCalls } from "../conversations/call-notes.ts";
import { getOpenStatus } from "../conversations/conversation-order.ts";
import { countDeltaBytes, countFactBytes } from "../conversations/facts.ts";
import { getPinnedView, type PinnedView } from "../conversations/pinned-view.ts";
import { listUserFactNames } from "../conversations/user-facts.ts";
import { findTaskPerson, readUser } from "../conversations/user-memory.ts";
import { keys } from "../records/keys.ts";
import type { EffectRecord, Member, ParentRecord, TaskRecord } from "../records/records.ts";
import { type Application, ok } from "../store/application.ts";
import { readCalledTaskFacts } from "../store/called-facts.ts";
import {
  type JournalAddress,
  putJournal,
  readAskedEffects,
  readJournal,
  readUndeliveredResults,
} from "../store/journal.ts";
import { createWorkBudget, postponeEnd } from "../store/postponed.ts";
import { PAGE_STEPS } from "../store/step-index.ts";
import { clearWaits, replaceMember } from "./assignment.ts";
import { reportToCaller } from "./call-search.ts";
import { cancelCalls } from "./cancel-calls.ts";
import { findEarlierCalls, recallFacts } from "./earlier-calls.ts";
import { isKept, keepStep } from "./kept-steps.ts";
import { waitForService } from "./outages.ts";
import { type EffectResult, writeResult } from "./results.ts";
import { markTaskOpen, reopenTask } from "./retry.ts";
import { awaitSignal } from "./signal-waits.ts";
import { indexSteps } from "./step-search.ts";
import { findOwnedStep, isOwned, type OwnedStep } from "./steps.ts";
import { clearDeaths } from "./suspects.ts";
import { freeConversation, openTask, resumeTask } from "./task-lifecycle.ts";
import { beginUndo } from "./undo.ts";
import { findStepToUndo } from "./undoable.ts";

/**
 * Delay before the step is replayed after the first answer (C2), for each EFFECTS_MAX effects. A
 * start replays all of them, so a wider step starts less often.
 */
const REPLAY_DELAY_MS = 1_000;
/** A subagent gets its caller's messages from at most this many of the latest events. */
const EVENTS_READ_MAX = 64;
/** How far back they are searched. The rounds of tool loops lie between them, and are skipped. */
const ROUNDS_READ_MAX = 256;
const TRANSITIONS_DEFAULT = limits.MAX_TRANSITIONS_DEFAULT;

/**
 * Opens the subagent's task. If that fails, the reason becomes the effect's outcome.
 * @param n the number of the calling effect in the journal at `place`
 */
export function openCall(
  app: Application,
  caller: TaskRecord,
  place: JournalAddress,
  n: number,
  order: CallOrder,
  picks: readonly Assignment[],
): void {
  if (order.undoes !== undefined) {
    undoCall(app, place, n, order.undoes);
    return;
  }
  const depth = (caller.parent?.depth ?? 0) + 1;
  const parent: ParentRecord = {
    task: place.task,
    step: place.step,
    member: place.member,
    n,
    depth,
  };
  if (depth > limits.CALL_DEPTH_MAX) {
    const message = `the call is ${depth} levels deep, and ${limits.CALL_DEPTH_MAX} are allowed`;
    failCall(app, place, n, { code: "TRIAD_CALLS_TOO_DEEP", message });
    return;
  }
  storeSpentTotal(app, caller);
  const view = getPinnedView(app.tx, caller, place.member);
  const earlierCalls = findEarlierCalls(app.tx, caller, place, view, order.to);
  const facts = collectCallFacts(app, caller, view, order.facts, recallFacts(app.tx, earlierCalls));
  const { task, conversation, input, to, requires } = order;
  const { files } = app.tx.input(caller.id) ?? {};
  const result = openTask(
    app,
    {
      type: "OpenTask",

      task,
      conversation,
      input,
      facts,
      requestDigest: "",
      strategy: { kind: "single" },
      maxTransitions: TRANSITIONS_DEFAULT,
      assign: picks,
      observations: collectCallerMessages(
        app,
        caller,
        view,
        limits.INLINE_BODY_BYTES_MAX - utf8Length(input) - countDeltaBytes(facts),
      ),
      ...(to === undefined ? {} : { to }),
      ...(requires === undefined ? {} : { requires }),
      ...computeCallLimits(app, caller, order),
      ...labelsOf(caller),
      ...(files === undefined ? {} : { files }),
    },
    parent,
    earlierCalls,
  );
  if (result.outcome === "ok") {
    const journal = readJournal(app.tx, place);
    putJournal(app, place, { ...journal, calls: (journal.calls ?? 0) + 1 });
  } else
    failCall(app, place, n, {
      code: result.code ?? "TRIAD_CALL_FAILED",
      message: result.message ?? "",
    });
}

/** The called task undoes its work. Its end is the result of this effect. */
function undoCall(app: Application, place: JournalAddress, n: number, calledTaskId: string): void {
  const called = app.tx.task(calledTaskId);
  const conversation = called === undefined ? undefined : app.tx.conversation(called.conversation);
  const effect = app.tx.effect(place.task, place.step, place.member, n);
  if (effect === undefined) throw new Error(`task ${place.task} has no effect ${n}`);
  const parent = called?.parent === undefined ? undefined : { ...called.parent, n };
  const error = { code: "TRIAD_CANCELLED", message: "the step that called it has undone its work" };
  // A task that has not ended is awaited. One that has ended is reopened if it has work to undo.
  const mustWait =
    called !== undefined &&
    parent !== undefined &&
    conversation !== undefined &&
    (called.phase !== "ended" ||
      (findStepToUndo(app.tx, called) !== undefined &&
        beginUndo(app, { ...markTaskOpen(app, called), parent }, conversation, {
          status: "cancelled",
          error,
          step: null,
        })));
  if (!mustWait) {
    writeResult(app, place, effect, { kind: "returned", value: "{}" });
    return;
  }
  if (called.phase !== "ended") app.putTask({ ...called, parent });
  const journal = readJournal(app.tx, place);
  putJournal(app, place, { ...journal, calls: (journal.calls ?? 0) + 1 });
}

/**
 * Repeats a call that has failed, or whose caller had ended. The called task resumes where it
 * stopped. If it has completed meanwhile, its result is used. Returns false if a new task is
 * needed.
 */
export function continueCall(
  app: Application,
  caller: TaskRecord,
  place: JournalAddress,
  effect: EffectRecord,
  order: CallOrder,
  picks: readonly Assignment[],
): boolean {
  const called = app.tx.task(effect.call ?? "");
  if (called === undefined) return false;
  if (called.phase === "ended" && called.status !== "completed") {
    if (called.failedStep !== undefined) {
      const { deadlineAt = null } = computeCallLimits(app, caller, order);
      // Its answer must go to this effect. `parent.n` may still name the effect that undid it.
      const parent =
        called.parent === undefined ? {} : { parent: { ...called.parent, n: effect.n } };
      reopenTask(app, { ...called, ...parent, deadlineAt }, picks);
    } else if (called.status !== "failed") return false;
  }
  const current = app.tx.task(called.id);
  if (current?.phase === "ended" && indexOrPostpone(app, current)) {
    chargeCallers(app, current.id);
    writeResult(app, place, effect, createCallResult(app, current));
  } else {
    const journal = readJournal(app.tx, place);
    putJournal(app, place, { ...journal, calls: (journal.calls ?? 0) + 1 });
  }
  return true;
}

/**
 * A call must end before its caller's deadline, and shares what is left of the caller's budget
 * (budget.ts).
 */
function computeCallLimits(
  app: Application,
  caller: TaskRecord,
  order: CallOrder,
): { readonly deadlineAt?: number; readonly budgetUsd?: number } {
  const { deadlineAt } = caller;
  const budget = findTightestBudget(app.tx, caller);
  const deadlines = [
    deadlineAt ?? undefined,
    order.deadlineMs === undefined ? undefined : app.at + order.deadlineMs,
  ].filter((at) => at !== undefined);
  const budgetsUsd = [
    budget === undefined ? undefined : Math.max(0, getRemainingUsd(budget)),
    order.budgetUsd,
  ].filter((usd) => usd !== undefined);
  return {
    ...(deadlines.length === 0 ? {} : { deadlineAt: Math.min(...deadlines) }),
    ...(budgetsUsd.length === 0 ? {} : { budgetUsd: Math.min(...budgetsUsd) }),
  };
}

/** The newest texts of the caller's conversation (C1), with a note if there are more. */
function collectCallerMessages(
  app: Application,
  caller: TaskRecord,
  view: PinnedView,
  bytesMax: number,
): readonly Heard[] {
  const found: Heard[] = [];
  let bytesLeft = Math.min(bytesMax, limits.CALL_TEXT_BYTES_MAX);
  for (const event of spoken(readNewestEvents(app, view))) {
    // One place stays free for the note.
    if (found.length >= limits.OBSERVATIONS_MAX - 1) break;
    // A caller that is a subagent itself does not pass on what it remembers of earlier calls.
    if (caller.parent !== undefined && event.task !== caller.id) break;
    const { type, by, text, files, messages } = event;
    if ((text === "" && files === undefined) || type === "ended") continue;
    bytesLeft -= utf8Length(text) + utf8Length(messages ?? "");
    if (bytesLeft < 0)
      return [
        {
          by: "triad",
          text: `Earlier messages of the conversation ${view.conversation.id} are left out.`,
        },
        ...found,
      ];
    found.unshift({
      by,
      text,
      ...labelsOf(event),
      ...(files && { files }),
      ...(messages === undefined ? {} : { messages }),
    });
  }
  return found;
}

function readNewestEvents(
  { tx }: Application,
  { conversation: { id }, sees: lastSeenEvent, answered: answerEvents }: PinnedView,
): readonly TranscriptEvent[] {
  const events = answerEvents.toReversed().flatMap((seq) => tx.event(id, seq) ?? []);
  for (
    let seq = lastSeenEvent, eventsLeft = EVENTS_READ_MAX;
    seq > Math.max(0, lastSeenEvent - ROUNDS_READ_MAX) && eventsLeft > 0;
    seq--
  ) {
    const event = tx.event(id, seq);
    if (event === undefined || event.type === "round") continue;
    events.push(event);
    eventsLeft--;
  }
  return events;
}

/**
 * The subagent's facts: those given with the call, and then, as far as they fit, those that its
 * caller sees and those recalled from its earlier calls.
 */
function collectCallFacts(
  { tx }: Application,
  caller: TaskRecord,
  view: PinnedView,
  given: FactsDelta,
  recalled: FactsDelta,
): FactsDelta {
  const facts: Record<string, FactsDelta[string]> = { ...given };
  let bytesLeft = limits.CALL_FACT_BYTES_MAX;
  const seen = view.facts();
  const candidates = [
    ...Object.entries(seen).map(([name, { value }]) => [name, value] as const),
    ...Object.entries(recalled).filter(([name]) => !Object.hasOwn(seen, name)),
  ];
  for (const [name, value] of candidates) {
    // Names of user facts are skipped. One that the conversation has from before the team had
    // memory would be written to the user's memory.
    if (Object.hasOwn(given, name) || listUserFactNames(tx, caller, { [name]: value }).length > 0)
      continue;
    bytesLeft -= countFactBytes(name, value);
    if (bytesLeft >= 0) facts[name] = value;
  }
  return facts;
}

/**
 * The step has nothing to do until a called task ends, a person answers, a time or a signal comes,
 * or a service is back.
 */
export function applyStepWaits(app: Application, command: StepWaits): CommandResult {
  const found = findOwnedStep(app, command);
  if (!isOwned(found)) return found;
  if (command.outage === undefined) parkStep(app, found.task, found.member, command);
  else waitForService(app, found, command.outage, command.assign);
  return { ...ok, task: found.task.id };
}

/** Suspends the step: frees its worker, and revokes its fence (fencing token). */
export function parkStep(
  app: Application,
  task: OwnedStep["task"],
  member: Member,
  wait: Partial<Pick<StepWaits, "asks" | "assign" | "isKept">>,
): void {
  const place = { task: task.id, step: task.step.n, member: member.member };
  const { awaits: _awaits, sleepsUntil: _sleeps, ...rest } = clearDeaths(clearWaits(member));
  const openWaits = keepReachedQuestions(app, place, member.fence, wait.asks);
  const signalWaits = openWaits.filter(({ signal }) => signal !== undefined);
  for (const effect of signalWaits) awaitSignal(app, place, effect);
  // A wait for a signal is recorded as a sleep too.
  const asksNobody = openWaits.every(isSleep);
  const isAsleep = asksNobody && signalWaits.length === 0;
  const wakeTimes = isAsleep ? openWaits.flatMap(({ until }) => until ?? []) : [];
  const awaitsSubagents =
    asksNobody && (openWaits.length === 0 || (readJournal(app.tx, place).calls ?? 0) > 0);
  const waitReason = awaitsSubagents
    ? { awaits: awaitsSubagents }
    : wakeTimes.length === 0
      ? {}
      : { sleepsUntil: Math.min(...wakeTimes) };
  const parked = replaceMember(task, {
    ...rest,
    state: "parked",
    fence: 0,
    workerToken: 0,
    ...waitReason,
    ...(wait.isKept && keepStep(app, place, member)),
  });
  app.emit({ kind: "voided", task: task.id, worker: member.worker, fence: member.fence });
  const waiting: TaskRecord = { ...parked, status: getOpenStatus(app.tx, parked) };
  app.putTask(waiting);
  // A task that waits for a person does not block its conversation.
  freeConversation(app, waiting);
  resumeStep(app, place, wait.assign ?? []);
}

/**
 * Returns the open questions. Those that this start did not reach are withdrawn, because the code
 * was edited or has taken another way after an error.
 */
function keepReachedQuestions(
  app: Application,
  { task, step, member }: JournalAddress,
  fence: number,
  asks: StepWaits["asks"],
): readonly EffectRecord[] {
  const asked = readAskedEffects(app.tx, { task, step, member });
  const isReached = (effect: EffectRecord): boolean =>
    effect.fence === fence || asks?.includes(effect.n) === true;
  for (const effect of asked) {
    if (!isReached(effect))
      app.tx.put(keys.effect(task, step, member, effect.n), { ...effect, state: "intended" });
  }
  return asked.filter(isReached);
}

/**
 * Starts the waiting step again if there is a result that it has not got.
 * @param isReleased a person decided that a call is to be made again
 */
export function resumeStep(
  app: Application,
  { task: id, step, member: memberIndex }: JournalAddress,
  picks: readonly Assignment[],
  isReleased = false,
): void {
  const task = app.tx.task(id);
  const member = task?.step?.n === step ? task.step.members[memberIndex] : undefined;
  if (
    task === undefined ||
    (member?.awaits !== true && member?.state !== "parked") ||
    member.state === "assigned"
  )
    return;
  const { awaits: _awaits, sleepsUntil: _sleeps, ...rest } = member;
  // `waiting` means waiting for a worker. As after a lost worker, the same attempt goes on.
  const ready: Member = { ...rest, state: "waiting", retryAt: 0, because: "lost" };
  const newResults = readUndeliveredResults(
    app.tx,
    { task: id, step, member: memberIndex },
    member,
  );
  if (isKept(member)) {
    if (newResults.length > 0 || isReleased) resumeTask(app, replaceMember(task, ready), picks);
    return;
  }
  const effects = app.tx.effects(id, step, memberIndex);
  const hasOpenWaits = effects.some(
    ({ state, call, outcome }) => state === "asked" || (call !== undefined && outcome === null),
  );
  if (newResults.length === 0 && !isReleased && hasOpenWaits) return;
  // A result that is not a subagent's, or the last subagent's answer, resumes the step without
  // delay (C2).
  const resumesAtOnce =
    isReleased ||
    newResults.some(({ call }) => call === undefined) ||
    effects.every(({ call, outcome }) => call === undefined || outcome !== null);
  const delayMs = REPLAY_DELAY_MS * Math.ceil(effects.length / limits.EFFECTS_MAX);
  const replayAt = member.state === "waiting" ? member.retryAt : app.at + delayMs;
  const next: Member = resumesAtOnce ? ready : { ...ready, awaits: true, retryAt: replayAt };
  resumeTask(app, replaceMember(task, next), picks);
}

/**
 * Called after each command. Passes the outcome of an ended task to its caller, and cancels the
 * calls that a finished step did not wait for.
 */
export function settleCalls(app: Application, picks: readonly Assignment[]): void {
  // `app.over` has the steps that this command has ended, and the tasks (entries without `step`).
  // It may grow during the loop.
  for (let i = 0; i < app.over.length; i++) {
    const { task: id, step } = app.over[i]!;
    const task = app.tx.task(id);
    if (task === undefined) continue;
    cancelCalls(app, task, step ?? task.steps + 1);
    if (step === undefined && task.parent !== undefined)
      answerCaller(app, task, task.parent, picks);
  }
  app.over.length = 0;
}

function answerCaller(
  app: Application,
  called: TaskRecord,
  parent: ParentRecord,
  picks: readonly Assignment[],
): void {
  chargeCallers(app, called.id);
  const caller = app.tx.task(parent.task);
  const effect = app.tx.effect(parent.task, parent.step, parent.member, parent.n);
  if (
    caller === undefined ||
    caller.phase === "ended" ||
    effect?.call !== called.id ||
    effect.outcome !== null
  )
    return;
  if (!indexOrPostpone(app, called)) return;
  const journal = readJournal(app.tx, parent);
  const openCalls = Math.max(0, (journal.calls ?? 0) - 1);
  putJournal(app, parent, { ...journal, calls: openCalls });
  writeResult(app, parent, effect, createCallResult(app, called));
  const member = caller.step?.members[parent.member];
  // An earlier answer has set the time of the next start, and only the last one changes it (C2).
  const isReplayScheduled = member?.state === "waiting" && member.awaits === true;
  if (!isReplayScheduled || openCalls === 0) resumeStep(app, parent, picks);
}

/**
 * Returns whether the task's result can be built now. A long task from before level 4 must be
 * indexed first, and a later command may have to answer its caller.
 */
function indexOrPostpone(app: Application, called: TaskRecord): boolean {
  if (
    called.status !== "completed" ||
    called.steps < PAGE_STEPS ||
    indexSteps(app.tx, called, createWorkBudget())
  )
    return true;
  postponeEnd(app, called.id, {});
  return false;
}

function failCall(app: Application, place: JournalAddress, n: number, error: TaskError): void {
  const effect = app.tx.effect(place.task, place.step, place.member, n);
  if (effect === undefined) throw new Error(`task ${place.task} has no effect ${n}`);
  writeResult(app, place, effect, { kind: "threw", error });
}

/** The result for the caller: JSON text, or the output apart from the rest. */
function createCallResult(app: Application, called: TaskRecord): EffectResult | EffectOutcome {
  const { id, status, output, quality, usage } = called;
  if (status !== "completed" || output === null)
    return { kind: "threw", error: createCallError(called, reportToCaller(app.tx, called)) };
  const facts = readCalledTaskFacts(app.tx, called);
  const agent = app.tx.step(id, called.steps)?.agent ?? "";
  const callReport = reportsAllCalls(app.tx, called) ? reportToCaller(app.tx, called) : "";
  const about = {
    task: id,
    agent,
    facts,
    ...(quality === undefined ? {} : { quality }),
    costUsd: usage?.costUsd ?? 0,
    ...(callReport !== "" && { callReport }),
  };
  const value = JSON.stringify(about);
  // The called agent has had its user's memory, and its answer is not shown in the conversation.
  const person = findTaskPerson(app.tx, called);
  const isPrivate = person !== undefined && readUser(app.tx, person) !== undefined;
  const marks = { ...buildFilesField(called.outputFiles ?? []), ...(isPrivate && { isPrivate }) };
  if (typeof output === "string")
    return { whole: JSON.stringify({ ...about, output }), value, apart: output, marks };
  return { kind: "returned", value, body: output, ...marks };
}

function createCallError({ id, status, error }: TaskRecord, callReport: string): TaskError {
  const why = error === null ? "" : `: ${error.code}: ${error.message}`;
  return {
    code: "TRIAD_CALL_FAILED",
    message: `the called task ${id} is ${status}${why}${callReport === "" ? "" : `\n${callReport}`}`,
    details: { task: id, status, ...(error === null ? {} : { code: error.code }) },
  };
}
