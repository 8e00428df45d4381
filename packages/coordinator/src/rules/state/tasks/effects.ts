/**
 * Writes a step's journal, the basis of durable execution (docs/internals/state.md, Effects). An
 * effect is a call of a tool, a model or a subagent, a question, or a sleep. Before a refund, the
 * worker sends `EffectIntended`, and afterwards `EffectDone` with the result. If the step runs
 * again, it gets that result instead of a second refund. `EffectResolved` brings a person's answer
 * or a timeout.
 *
 * Effect `n` belongs to a member: one agent's part in the step. Each start (run) of its code has a
 * new fence (fencing token). Raising an effect's `round` gives the call a new idempotency key. To
 * park a step is to suspend it and free its worker. In a record, `call` is the id of a subagent's
 * task, and `again` says that a replay must not use the outcome, but call again.
 *
 * - J1: One (step, member, n) never has two outcomes.
 * - J2: Only the fence that holds the step may write. Repeating a command of the same fence changes
 *   nothing.
 * - J3: If another fence recorded an intent without an outcome, the effect is in doubt. It is
 *   called again only as the rule recorded with it allows.
 */

import {
  type CallOrder,
  type CommandResult,
  type EffectDone,
  type EffectIntended,
  type EffectResolved,
  effectKind,
  isAgentsDeed,
  isSleep,
  limits,
  seqOfOwn,
} from "@triad/protocol";
import { chargeBudgets, findExhaustedBudget } from "../accounts/budget.ts";
import { noteCallOutcome } from "../accounts/call-outcomes.ts";
import { addUsageOfCall } from "../accounts/usage-sums.ts";
import { noteActingTask } from "../conversations/acting-tasks.ts";
import { getOpenStatus } from "../conversations/conversation-order.ts";
import { noteSessions } from "../conversations/mcp-sessions.ts";
import { noteAnswerer } from "../conversations/user-facts.ts";
import { keys } from "../records/keys.ts";
import { formatQuestionId } from "../records/question-id.ts";
import type { EffectRecord, Member, TaskRecord } from "../records/records.ts";
import { type Application, ok, refuseCommand } from "../store/application.ts";
import {
  computeNextSeq,
  isUndelivered,
  type JournalAddress,
  listOpenWaits,
  noteAsked,
  putJournal,
  readJournal,
} from "../store/journal.ts";
import { releaseRequest, retainRequest } from "../store/sent-texts.ts";
import { setWaiter } from "../store/signal-store.ts";
import { markUndoable } from "../store/step-index.ts";
import { NO_USAGE, sumUsage } from "../store/usage.ts";
import { announceQuestion } from "./announce-question.ts";
import { replaceMember } from "./assignment.ts";
import { continueCall, openCall, parkStep, resumeStep } from "./calls.ts";
import { cancelMarkedCall } from "./cancel-calls.ts";
import { checkEqualCalls, compareWithEqualCalls, updateOpenApprovals } from "./equal-calls.ts";
import { noteCallEnded } from "./outages.ts";
import {
  addOutcomeBytes,
  computeFanOutTotals,
  countOutcomeBytes,
  countOwnBytes,
  createResult,
  writeResult,
} from "./results.ts";
import { awaitSignal, timeOutSignalWait } from "./signal-waits.ts";
import { findOwnedStep, isOwned, type OwnedStep } from "./steps.ts";
import { clearDeaths } from "./suspects.ts";
import { continueUndo } from "./task-lifecycle.ts";
import { addressRepairQuestion } from "./undo-by-hand.ts";

/**
 * Returns the member that may write here. A finished step accepts no more effects from any fence.
 */
function checkWriter(
  app: Application,
  command: EffectIntended | EffectDone,
): OwnedStep | CommandResult {
  const found = findOwnedStep(app, command);
  if (isOwned(found) || found.outcome !== "duplicate") return found;
  return { outcome: "ended", task: command.task };
}

export function applyEffectIntended(app: Application, command: EffectIntended): CommandResult {
  const found = checkWriter(app, command);
  if (!isOwned(found)) return found;
  const recorded = recordIntent(app, found, command);
  // `recorded.effect` is set if the intent was accepted. `equality` is set if calls with the same
  // tool and input must be detected.
  const equalCall =
    command.equality && recorded.effect && checkEqualCalls(app.tx, found.task, command, command.n);
  const result = equalCall === undefined ? recorded : { ...recorded, equalCall };
  const isSpent =
    result.effect !== undefined && findExhaustedBudget(app.tx, found.task) !== undefined;
  return isSpent ? { ...result, isBudgetSpent: true } : result;
}

function recordIntent(
  app: Application,
  { task, member }: OwnedStep,
  command: EffectIntended,
): CommandResult {
  const before = app.tx.effect(command.task, command.step, command.member, command.n);
  // A subagent call that is repeated after an undo may still have work to undo.
  const repeatsUndoneCall = before?.call !== undefined && before.undone === true;
  if (command.undo === true || repeatsUndoneCall) markUndoable(app.tx, task.id, command.step);
  if (before === undefined) return addEffect(app, task, member, command);
  // A person, a timer or a subagent has supplied the result since this start began. The next replay
  // gets it.
  if (isUndelivered(before, member) && before.again !== true)
    return waitForNextStart(app, task, member, before, command);
  if (
    before.call !== undefined &&
    command.call !== undefined &&
    (before.outcome === null || before.again === true)
  ) {
    return callAgain(app, task, member, before, command, command.call);
  }
  // A failed effect is known not to have happened, so a later attempt may do something else at this
  // place.
  const mayDiffer = before.state === "failed" && before.fence !== member.fence;
  if (!mayDiffer && (before.name !== command.name || before.inputDigest !== command.inputDigest))
    return refuseMismatch(before, command);
  if (before.fence === member.fence)
    return { outcome: "duplicate", task: task.id, effect: { round: before.round, parked: false } };
  if (before.undone === true) {
    // The receiver must not take it for the call that was undone.
    subtractOutcome(app, command, before);
    return beginEffect(app, task, member, command, { round: before.round + 1 });
  }
  switch (before.state) {
    case "done":
      // The step's dispatch contained this outcome, so a step that asks again must not be allowed
      // to call again. The exception is an answer that ended its attempt: it is requested again, as
      // a new call.
      if (before.again !== true)
        return refuseCommand(
          "TRIAD_EFFECT_MISMATCH",
          `effect ${before.n} of this step has an outcome`,
        );
      subtractOutcome(app, command, before);
      return beginEffect(app, task, member, command, { round: before.round + 1 });
    case "failed":
      subtractOutcome(app, command, before);
      return beginEffect(app, task, member, command, before);
    case "released":
      return handleReleased(app, task, member, before, command);
    case "asked":
      return waitForAnswer(app, task, member, before, command);
    case "intended":
      // An equal call had come first, so this one was not made.
      if (before.isSuperseded) return beginEffect(app, task, member, command, before);
      return handleDoubt(app, task, member, before, command);
  }
}

/**
 * Starts a new effect. Undos don't count towards the limit, or a step that has reached it could not
 * be undone.
 */
function addEffect(
  app: Application,
  task: OwnedStep["task"],
  member: Member,
  command: EffectIntended,
): CommandResult {
  const journal = readJournal(app.tx, command);
  const { count, undos = 0 } = journal;
  const isUndo = task.undoing !== undefined;
  const isSubagentCall = command.call !== undefined && !isUndo;
  // Calls of subagents (the fan-out) have their own totals and their own limit.
  const fanOut =
    journal.fanOut ?? (isSubagentCall ? computeFanOutTotals(app.tx, command) : undefined);
  const subagentCalls = fanOut?.count ?? 0;
  // The intents of a fan-out may arrive out of order, so `n` does not tell how many are calls.
  const otherEffects = fanOut === undefined ? command.n - undos : count + 1 - undos - subagentCalls;
  if (
    !isUndo &&
    (isSubagentCall ? subagentCalls >= limits.CALLS_MAX : otherEffects > limits.EFFECTS_MAX)
  ) {
    const limit = isSubagentCall
      ? `${limits.CALLS_MAX} calls of agents`
      : `${limits.EFFECTS_MAX} effects`;
    const message = `more than ${limit} in one step: hand the rest on, to the same agent if you like`;
    return refuseCommand("TRIAD_EFFECTS_TOO_MANY", message);
  }
  // The first effect fixes the last event that the step sees, so that replays read the same
  // history.
  const pinnedView =
    count === 0 && command.pinned === true && member.sees !== undefined
      ? { sees: member.sees }
      : {};
  putJournal(app, command, {
    ...journal,
    ...pinnedView,
    count: count + 1,
    ...(isSubagentCall && fanOut && { fanOut: { ...fanOut, count: subagentCalls + 1 } }),
    ...(isUndo ? { undos: undos + 1 } : {}),
  });
  return beginEffect(
    app,
    task,
    member,
    command,
    isUndo ? { round: 0, undoes: "call" } : { round: 0 },
  );
}

function waitForNextStart(
  app: Application,
  task: OwnedStep["task"],
  member: Member,
  { round }: EffectRecord,
  command: EffectIntended,
): CommandResult {
  // With more to ask (`more`), or at a subagent call, the worker itself says when the step waits.
  const isParked = command.more !== true && command.call === undefined;
  if (isParked) parkStep(app, task, member, command);
  return { ...ok, task: task.id, effect: { round, parked: isParked } };
}

/**
 * A replay reaches a subagent call again. A task that still runs is left alone. One that failed, or
 * was cancelled with its caller, resumes where it stopped. So nothing is paid twice.
 */
function callAgain(
  app: Application,
  task: OwnedStep["task"],
  member: Member,
  before: EffectRecord,
  command: EffectIntended,
  order: CallOrder,
): CommandResult {
  cancelMarkedCall(app, before.call ?? "");
  if (before.outcome === null && app.tx.task(before.call ?? "")?.phase !== "ended")
    return markIntended(app, task, before, member);
  if (before.outcome !== null) subtractOutcome(app, command, before);
  const { again: _again, endedAt: _ended, seq: _seq, undone: _undone, ...rest } = before;
  const record: EffectRecord = {
    ...rest,
    fence: member.fence,
    attempt: member.attempt,
    outcome: null,
  };
  const result = markIntended(app, task, record, member);
  const picks = command.assign ?? [];
  const reusesTask = continueCall(app, task, command, record, order, picks);
  if (reusesTask) return result;
  putEffect(app, command, { ...record, state: "intended", call: order.task });
  openCall(app, task, command, command.n, order, picks);
  return result;
}

/**
 * A person decided that the effect is called again. If the question was whether a call was made,
 * the call is now made without asking. If the step itself asked, the question is asked again.
 */
function handleReleased(
  app: Application,
  task: OwnedStep["task"],
  member: Member,
  before: EffectRecord,
  command: EffectIntended,
): CommandResult {
  if (before.question === null) return markIntended(app, task, before, member);
  if (command.question !== undefined) return waitForAnswer(app, task, member, before, command);
  const { onDoubt, like } = command;
  return markIntended(
    app,
    task,
    { ...before, question: null, onDoubt, ...(like === undefined ? {} : { like }) },
    member,
  );
}

/**
 * An earlier start recorded the intent but no outcome. Its worker may have died before, during or
 * after the call (J3).
 */
function handleDoubt(
  app: Application,
  task: OwnedStep["task"],
  member: Member,
  before: EffectRecord,
  command: EffectIntended,
): CommandResult {
  app.emit({ kind: "journal", task: task.id, outcome: "doubt" });
  switch (before.onDoubt) {
    case "sameKey":
      return markIntended(app, task, { ...before, doubt: true }, member);
    case "repeat":
      return markIntended(app, task, { ...before, doubt: true, round: before.round + 1 }, member);
    case "ask":
      return waitForAnswer(app, task, member, before, command);
  }
}

/** What an effect keeps from one try to the next. */
type LastingFields = Pick<EffectRecord, "round" | "doubt" | "undoes" | "key" | "equality">;

/** Starts an effect that is new, or whose earlier try has failed. */
function beginEffect(
  app: Application,
  task: OwnedStep["task"],
  member: Member,
  command: EffectIntended,
  { round, doubt, undoes, key, equality }: LastingFields,
): CommandResult {
  const { n, name, inputDigest, onDoubt, question, like, input, answer, after } = command;
  const { fence, attempt } = member;
  // A person may have to say whether this call has happened, or undo it by hand.
  const mayNeedRepair =
    undoes !== undefined ||
    (isAgentsDeed(command) && (onDoubt === "ask" || question !== undefined));
  const fresh: EffectRecord = {
    n,
    name,
    inputDigest,
    onDoubt,
    question: question ?? null,
    round,
    fence,
    attempt,
    state: "intended",
    outcome: null,
    startedAt: app.at,
    ...(doubt === undefined ? {} : { doubt }),
    ...(undoes === undefined ? {} : { undoes }),
    ...(mayNeedRepair && addressRepairQuestion(app)),
    ...(like === undefined ? {} : { like }),
    ...(input === undefined ? {} : { input }),
    ...(answer === undefined ? {} : { answer }),
    ...(after === undefined ? {} : { after }),
    ...(command.kind === undefined ? {} : { kind: command.kind }),
    ...(command.approves === undefined ? {} : { approves: command.approves }),
    ...(command.undo === undefined ? {} : { undo: command.undo }),
    ...(command.readOnly === undefined ? {} : { readOnly: command.readOnly }),
    ...(command.toolCall === undefined ? {} : { toolCall: command.toolCall }),
    ...(answer?.withinMs === undefined
      ? {}
      : { until: command.signal?.until ?? app.at + answer.withinMs }),
    ...(command.signal && { signal: command.signal }),
    ...(command.equality && { equality: command.equality }),
    ...(command.inTool && { inTool: command.inTool }),
    // A key that was taken over from an equal call holds only for the same tool and input.
    ...(key !== undefined && equality?.digest === command.equality?.digest && { key }),
  };
  const mayActOutside =
    fresh.readOnly !== true && (isAgentsDeed(fresh) || (command.call ?? question) !== undefined);
  if (mayActOutside) noteActingTask(app, task);
  const record = compareWithEqualCalls(app, task, command, fresh);
  if (question !== undefined) return waitForAnswer(app, task, member, record, command);
  if (command.call === undefined) {
    const intended = markIntended(app, task, record, member);
    updateOpenApprovals(app, task, record);
    return intended;
  }
  const begun = markIntended(
    app,
    task,
    { ...record, call: command.call.undoes ?? command.call.task },
    member,
  );
  openCall(app, task, command, n, command.call, command.assign ?? []);
  return begun;
}

/** Removes a replaced outcome from the totals. */
function subtractOutcome(app: Application, place: JournalAddress, before: EffectRecord): void {
  const journal = readJournal(app.tx, place);
  const bytes = before.outcome === null ? 0 : countOutcomeBytes(before.outcome);
  putJournal(app, place, addOutcomeBytes(journal, before, -bytes));
  if (before.outcome?.kind === "returned") app.release(before.outcome.body);
  releaseRequest(app, before);
  setWaiter(app, place, before, false);
}

function markIntended(
  app: Application,
  task: OwnedStep["task"],
  record: EffectRecord,
  member: Member,
): CommandResult {
  const { fence, attempt } = member;
  putEffect(
    app,
    { task: task.id, step: task.step.n, member: member.member },
    { ...record, fence, attempt, state: "intended", outcome: null },
  );
  app.emit({ kind: "journal", task: task.id, outcome: "intended" });
  return { ...ok, task: task.id, effect: { round: record.round, parked: false } };
}

/**
 * Releases the step's worker and waits for a person. If the step has more questions or calls
 * (`more`), it keeps its worker until it sends StepWaits.
 */
function waitForAnswer(
  app: Application,
  task: OwnedStep["task"],
  member: Member,
  record: EffectRecord,
  command: EffectIntended,
): CommandResult {
  const { more } = command;
  const { state, round } = record;
  const open: EffectRecord = { ...record, fence: member.fence, state: "asked" };
  putEffect(app, command, open);
  noteAsked(app, command, record.n);
  if (open.signal !== undefined) awaitSignal(app, command, open);
  app.emit({ kind: "journal", task: task.id, outcome: "asked" });
  // A person who was already asked is not told again because another branch continued.
  const announced =
    state === "asked" || open.signal !== undefined
      ? task
      : { ...announceQuestion(app, task, member, record), step: task.step };
  if (more === true) app.putTask({ ...announced, status: getOpenStatus(app.tx, announced) });
  else parkStep(app, announced, member, command);
  return { ...ok, task: task.id, effect: { round, parked: more !== true } };
}

export function applyEffectDone(app: Application, command: EffectDone): CommandResult {
  const found = checkWriter(app, command);
  if (!isOwned(found)) return found;
  const before = app.tx.effect(command.task, command.step, command.member, command.n);
  const isAsleep = before !== undefined && isSleep(before);
  if (before === undefined || (before.fence !== command.fence && !isAsleep)) {
    return refuseCommand(
      "TRIAD_EFFECT_MISMATCH",
      `effect ${command.n} was not begun by this start of the step`,
    );
  }
  const { outcome, at } = command;
  if (isAsleep && isUndelivered(before, found.member) && command.seq !== undefined) {
    // Both the leader and the worker have ended this sleep. The worker's order and time count,
    // because the step's code saw those.
    putEffect(app, command, { ...before, seq: command.seq, ...(at === undefined ? {} : { at }) });
    return { ...ok, task: command.task };
  }
  if (before.state !== "intended" && !(isAsleep && before.state === "asked"))
    return { outcome: "duplicate", task: command.task };
  // `seq` is the position of the result in the order in which replays deliver results.
  const seq = command.seq ?? computeNextSeq(app.tx, command, seqOfOwn(found.member.start));
  const { doubt, ...rest } = before;
  // With the same key, a result is that of all tries. With new keys, a lost try may have happened
  // too.
  const isInDoubt =
    command.doubt === true ||
    (doubt === true && (outcome.kind === "threw" || before.onDoubt === "repeat"));
  const error = recordOutcome(app, command, {
    ...rest,
    seq,
    ...(at === undefined ? {} : { at }),
    ...(isInDoubt ? { doubt: true } : {}),
    ...(command.again && { again: true }),
  });
  if (error !== undefined) return error;
  // A step may make a new note at each start, which is no progress.
  if (command.reached !== undefined || effectKind(before).work !== "note")
    noteCallEnded(app, noteProgress(app, found), command);
  addUsageOfCall(app, found.member, before, command);
  // A call that `once` has prevented has not failed.
  const isPrevented =
    outcome.kind === "threw" &&
    checkEqualCalls(app.tx, found.task, command, command.n)?.isDuplicate;
  if (!isPrevented) noteCallOutcome(app, found.member, before, command);
  updateOpenApprovals(app, found.task, before);
  if (command.sessions !== undefined)
    noteSessions(app, command.task, found.member.worker ?? "", command.sessions);
  if (command.usage !== undefined) {
    chargeBudgets(app, command.task, command.usage.costUsd);
    const journal = readJournal(app.tx, command);
    putJournal(app, command, {
      ...journal,
      usage: sumUsage(journal.usage ?? NO_USAGE, command.usage),
    });
  }
  app.emit({
    kind: "journal",
    task: command.task,
    outcome: command.outcome.kind === "returned" ? "done" : "failed",
  });
  return { ...ok, task: command.task };
}

/** A step that makes progress is no longer suspected of crashing its workers (suspects.ts). */
function noteProgress(app: Application, owned: OwnedStep): OwnedStep {
  if (owned.member.deaths === undefined) return owned;
  const member = clearDeaths(owned.member);
  const task = replaceMember(owned.task, member) as OwnedStep["task"];
  app.putTask(task);
  return { task, member };
}

/**
 * Writes an outcome if it is within the limits. Otherwise returns the refusal and changes nothing.
 */
function recordOutcome(
  app: Application,
  command: EffectDone,
  before: EffectRecord,
): CommandResult | undefined {
  const { outcome } = command;
  const outcomeBytes = countOutcomeBytes(outcome);
  if (outcomeBytes > limits.INLINE_BODY_BYTES_MAX) {
    return refuseCommand(
      "TRIAD_BODY_TOO_LARGE",
      `the ${outcomeBytes} bytes of an effect's result are above ${limits.INLINE_BODY_BYTES_MAX}`,
    );
  }
  const journal = readJournal(app.tx, command);
  const bytes = countOwnBytes(journal) + outcomeBytes;
  if (bytes > limits.EFFECTS_BYTES_MAX && before.undoes === undefined) {
    return refuseCommand(
      "TRIAD_EFFECTS_TOO_LARGE",
      `the results of this step's effects come to ${bytes} bytes, above ${limits.EFFECTS_BYTES_MAX}`,
    );
  }
  putJournal(app, command, addOutcomeBytes(journal, before, outcomeBytes));
  if (outcome.kind === "returned") app.retain(outcome.body);
  putEffect(app, command, {
    ...before,
    ...retainRequest(app, command.request),
    state: outcome.kind === "returned" ? "done" : "failed",
    outcome,
    endedAt: app.at,
  });
  return undefined;
}

/**
 * Handles a person's decision, or the end of the time to answer. The step continues with the given
 * outcome, or with a new call under a new key.
 */
export function applyEffectResolved(app: Application, command: EffectResolved): CommandResult {
  const task = app.tx.task(command.task);
  if (task === undefined) return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${command.task}`);
  if (task.resolutions.includes(command.request))
    return { outcome: "duplicate", task: task.id, status: task.status };
  const waitsAtEffect =
    task.step === null
      ? []
      : listOpenWaits(app.tx, task.id, task.step).filter(({ effect }) => effect.n === command.n);
  const matchingWaits =
    command.member === undefined
      ? waitsAtEffect
      : waitsAtEffect.filter(({ member }) => member.member === command.member);
  const [wait, ...otherWaits] = matchingWaits;
  if (
    wait === undefined ||
    task.step === null ||
    (command.step !== undefined && command.step !== task.step.n)
  ) {
    return refuseCommand("TRIAD_EFFECT_NOT_WAITING", explainNotWaiting(app, task, command));
  }
  if (otherWaits.length > 0) {
    const members = matchingWaits.map(({ member }) => member.member);
    return refuseCommand(
      "TRIAD_BAD_REQUEST",
      `several members wait at effect ${command.n}; name one of them`,
      { members },
    );
  }
  if (command.questionId !== undefined && command.questionId !== formatQuestionId(wait.effect))
    return refuseCommand(
      "TRIAD_EFFECT_NOT_WAITING",
      "the step now asks another question at this place",
    );
  const place = { task: task.id, step: task.step.n, member: wait.member.member };
  const { verdict, by, who } = command;
  const effect: EffectRecord = {
    ...wait.effect,
    ...(by === undefined ? {} : { by }),
    ...(who === undefined ? {} : { who }),
  };
  if (isSleep(effect) && verdict.kind !== "late") {
    return refuseCommand("TRIAD_EFFECT_NOT_WAITING", `task ${task.id} sleeps, and asks nobody`);
  }
  if (verdict.kind === "late" && (effect.until === undefined || effect.until > app.at)) {
    return refuseCommand(
      "TRIAD_EFFECT_NOT_WAITING",
      `effect ${command.n} of task ${task.id} still waits for an answer`,
    );
  }
  if (verdict.kind === "repeat")
    putEffect(app, place, { ...effect, round: effect.round + 1, state: "released" });
  else if (verdict.kind === "done") writeResult(app, place, effect, createResult(verdict.value));
  else {
    // Other questions whose time is over end with this one, in the order of their times.
    const overdue = listOpenWaits(app.tx, task.id, task.step).filter(
      ({ member, effect: one }) => member.member === place.member && isLate(one, app.at),
    );
    for (const { effect: one } of overdue.sort(
      (a, b) => (a.effect.until ?? 0) - (b.effect.until ?? 0),
    )) {
      if (one.signal === undefined) writeResult(app, place, one, createTimeoutResult(one));
      else timeOutSignalWait(app, place, one);
    }
  }
  app.emit({ kind: "journal", task: task.id, outcome: "resolved" });
  const resolutions = [...task.resolutions, command.request].slice(-limits.RESOLUTIONS_KEPT);
  app.putTask({ ...task, status: getOpenStatus(app.tx, task), resolutions });
  noteAnswerer(app, task, effect, command);
  const isStepUndoneByHand = effect.undoes === "step" && verdict.kind === "done";
  if (isStepUndoneByHand)
    continueUndo(app, { ...task, status: "running", resolutions }, command.assign);
  else resumeStep(app, place, command.assign, verdict.kind === "repeat");
  return { ...ok, task: task.id, status: app.tx.task(task.id)?.status ?? task.status };
}

const isLate = ({ until }: EffectRecord, at: number): boolean => until !== undefined && until <= at;

/** Explains to a second or late answer why it does not count. */
function explainNotWaiting(
  { tx }: Application,
  task: TaskRecord,
  { n, member = 0 }: EffectResolved,
): string {
  if (task.step === null) return `task ${task.id} has ended: ${task.status}`;
  const effect = tx.effect(task.id, task.step.n, member, n);
  if (effect?.question == null || effect.outcome === null)
    return `task ${task.id} waits for no word on effect ${n}`;
  if (effect.outcome.kind === "threw") return `nobody answered the question of effect ${n} in time`;
  return `the question of effect ${n} has been answered${effect.by === undefined ? "" : ` by ${effect.by}`}`;
}

/** The result if nobody answered in time. */
function createTimeoutResult({
  answer,
  question,
}: EffectRecord): Parameters<typeof writeResult>[3] {
  if (answer?.otherwise !== undefined) return createResult(answer.otherwise);
  // The error may reach the model and the user.
  const subject = answer?.answeredBy === "staff" ? "a question for the staff" : (question ?? "");
  return {
    kind: "threw",
    error: { code: "TRIAD_ANSWER_LATE", message: `nobody answered in time: ${subject}` },
  };
}

function putEffect(
  app: Application,
  { task, step, member }: JournalAddress,
  effect: EffectRecord,
): void {
  app.tx.put(keys.effect(task, step, member, effect.n), effect);
}

function refuseMismatch(before: EffectRecord, command: EffectIntended): CommandResult {
  const what =
    before.name === command.name
      ? `"${before.name}" with another input`
      : `"${before.name}", not "${command.name}"`;
  return refuseCommand("TRIAD_EFFECT_MISMATCH", `effect ${command.n} of this step was ${what}`);
}
