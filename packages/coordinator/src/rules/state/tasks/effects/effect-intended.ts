/**
 * Decides whether a step may make a call. This is the basis of durable execution. Before a refund,
 * the worker sends `EffectIntended`, and afterwards `EffectDone` (effect-done.ts). Both go into the
 * step's journal. If the step runs again, the journal prevents a second refund.
 *
 * An effect is the journal's record of a call, a question or a sleep. Each run of the step's code
 * has a new fence. `owner` is the task and the member (one agent's part in the
 * step) that the worker runs. Raising an effect's `round` gives the call a new idempotency key.
 *
 * - J1: One (step, member, n) never has two outcomes.
 * - J2: Only the fence that holds the step may write. Repeating a command of the same fence changes
 *   nothing.
 * - J3: If another fence recorded an intent without an outcome, the effect's outcome is unknown. It
 *   is called again only as the rule recorded with it (`onDoubt`) allows.
 */

import type { CallOrder, CommandResult, EffectIntended } from "@triad/protocol";
import { isOutOfBudget } from "../../accounts/budget.ts";
import { noteAsker } from "../../features/background/askers.ts";
import { checkChatQuestion } from "../../features/chats/chat-agents.ts";
import { noteChatWait } from "../../features/chats/chat-store.ts";
import { findWrite, isClosed, renewKey } from "../../ledger/writes.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import {
  clearFailure,
  forgetTries,
  markUnknown,
  needsDecision,
  readProgress,
  replacesUndoneResult,
} from "../../records/effects/stored.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import {
  isUndelivered,
  type JournalAddress,
  readJournal,
  writeEffect,
} from "../../store/journal.ts";
import { getAddress, isSameAddress } from "../../store/placed-effects.ts";
import { markUndoable } from "../../store/undo-index.ts";
import { findJournalWriter, isOwned, type OwnedStep } from "../execution/step-owner.ts";
import { describeCallToWorker } from "../repeats/equal-calls.ts";
import { continueCall, openCall } from "../subagents/calls.ts";
import { cancelMarkedCall } from "../subagents/cancel-calls.ts";
import { FOR_OPERATOR } from "../undo/undo-by-hand.ts";
import { parkStep } from "../waits/park-step.ts";
import { addEffect, beginEffect, markIntended, waitForAnswer } from "./begin-effect.ts";
import { keepEarlierTries } from "./earlier-tries.ts";
import { subtractOutcome } from "./repeat-call.ts";
import { isNextTry } from "./retry-records.ts";

export function applyEffectIntended(app: Application, command: EffectIntended): CommandResult {
  const owner = findJournalWriter(app, command);
  if (!isOwned(owner)) return owner; // Only the fence that holds the step may write (J2).
  let reply = checkChatQuestion(app.tx, owner.task, command) ?? recordIntent(app, owner, command);
  const isAccepted = reply.effect !== undefined;
  if (!isAccepted) return reply;
  const isWaiting = reply.effect?.parked === true || command.question !== undefined;
  if (isWaiting && reply.outcome !== "duplicate") {
    noteChatWait(app, owner.task);
    noteAsker(app, owner.task, command);
  }
  if (awaitsHumanDecision(app, command)) return { ...reply, isAsked: true };

  // The worker also learns of an earlier call with the same tool and input, and of a spent budget.
  const effect = app.tx.effect(command.task, command.step, command.member, command.n);
  // A running call sends its intent again when it first writes without its key.
  if (command.isKeyless && effect?.state === "intended" && !effect.isKeyless) {
    writeEffect(app, command, { ...effect, isKeyless: true });
    reply = { ...reply, outcome: "ok" };
  }
  const equalCall =
    effect && describeCallToWorker(app.tx, { task: owner.task, place: command, effect });
  const withEqualCall = equalCall === undefined ? reply : { ...reply, equalCall };
  const isBudgetSpent = isOutOfBudget(app.tx, owner.task);
  return isBudgetSpent ? { ...withEqualCall, isBudgetSpent } : withEqualCall;
}

/**
 * With `more`, a step keeps its worker while a person is asked whether a call has happened. The
 * reply must then say that the call is not to be made, also if the intent is sent again.
 */
function awaitsHumanDecision({ tx }: Application, command: EffectIntended): boolean {
  const { task, step, member, n, more, question, call } = command;
  if (more !== true || question !== undefined || call !== undefined) return false;
  return tx.effect(task, step, member, n)?.state !== "intended";
}

/**
 * Compares the intent with the journal's record at the same position. Work that exists already is
 * reused first: a result that the worker has not received, or a subagent's task. Otherwise the
 * intent must match the record. It is then a retry, a duplicate message, or a replay.
 */
function recordIntent(app: Application, owner: OwnedStep, command: EffectIntended): CommandResult {
  const { task, member } = owner;
  const before = app.tx.effect(command.task, command.step, command.member, command.n);
  const wasSubagentCall = before?.call !== undefined;
  // A subagent call that is repeated after an undo may still have work to undo.
  const mayNeedUndo = command.undo === true || (wasSubagentCall && before.undone === true);
  if (mayNeedUndo) markUndoable(app.tx, task.id, command.step);

  // The usual case: the step reaches this call for the first time.
  if (before === undefined) return addEffect(app, owner, command);

  const hasUsableOutcome = before.outcome !== null && before.again !== true;
  if (hasUsableOutcome && isUndelivered(before, member))
    return waitForReplay(app, owner, before, command);
  if (!hasUsableOutcome && wasSubagentCall && command.call !== undefined)
    return callSubagentAgain(app, owner, before, command, command.call);

  const isSameRun = before.fence === member.fence;
  const isSameCall = before.name === command.name && before.inputDigest === command.inputDigest;
  // A failed effect is known not to have happened, so a later run may do something else instead.
  const mayDiffer = before.state === "failed" && !isSameRun;
  if (!isSameCall && !mayDiffer) return refuseMismatch(before, command);
  if (isSameRun && isNextTry(before, command)) {
    // For the order of a replay, a retry keeps the position (`after`) of the call's first try.
    return handleEarlierRecord(app, owner, before, { ...command, after: before.after ?? 0 });
  }
  if (isSameRun)
    return { outcome: "duplicate", task: task.id, effect: { round: before.round, parked: false } };
  return handleEarlierRecord(app, owner, before, command);
}

/** An earlier run has recorded this effect. What follows depends on how far it got. */
function handleEarlierRecord(
  app: Application,
  owner: OwnedStep,
  before: EffectRecord,
  command: EffectIntended,
): CommandResult {
  if (before.undone) return callWithNewKey(app, owner, before, command);
  // The worker knows whether today's code allows the repeat of a write without a key.
  const asksFirst = before.isKeyless === true && command.onDoubt === "ask";
  switch (readProgress(before)) {
    case "succeeded":
      // `again` marks a result that must not be used twice, such as one that ended its attempt.
      if (before.again === true || before.followsUndoAt !== undefined)
        return callWithNewKey(app, owner, before, command);
      // The worker was sent this outcome with the step, and must use it (J1).
      return refuseCommand(
        "TRIAD_EFFECT_MISMATCH",
        `effect ${before.n} of this step has an outcome`,
      );
    case "backoff":
    case "failed":
    case "unknown":
      subtractOutcome(app, command, before);
      // The failed call may still have taken effect, so a person decides before it is repeated.
      if (asksFirst || (needsDecision(before) && before.onDoubt === "ask")) {
        const error = before.outcome?.kind === "threw" && { error: before.outcome.error };
        return waitForAnswer(
          app,
          owner,
          { ...clearFailure(before), ...FOR_OPERATOR, ...error },
          command,
        );
      }
      return beginEffect(app, owner, command, before, before);
    case "released":
      return handleApprovedRepeat(app, owner, before, command);
    case "asked":
      return waitForAnswer(app, owner, before, command);
    case "intended":
      // An equal call had come first, so this one was not made.
      if (before.preventedBy !== undefined) return beginEffect(app, owner, command, before, before);
      if (asksFirst) return waitForAnswer(app, owner, { ...before, ...FOR_OPERATOR }, command);
      if (before.onDoubt === "sameKey" && hasWriteChanged(app, command, before))
        return beginEffect(app, owner, command, markUnknown(before), before);
      return {
        ...handleUnknownOutcome(app, owner, before, command),
        ...(hasTimedOut(app, command, before) && { hasTimedOut: true }),
      };
  }
}

/** Whether the call's key has been freed since, or another call has sent it. */
function hasWriteChanged(
  { tx }: Application,
  place: JournalAddress,
  effect: EffectRecord,
): boolean {
  const newest = findWrite(tx, effect)?.uses.at(-1);
  if (newest === undefined) return false;
  return isClosed(tx, effect) || !isSameAddress(newest, getAddress({ place, effect }));
}

/** Whether the call's attempt has run out of time. A crash ends no attempt. */
function hasTimedOut({ tx }: Application, address: JournalAddress, call: EffectRecord): boolean {
  const { failures = 0 } = readJournal(tx, address);
  const failure = tx.failure(address.task, address.step, address.member, failures);
  if (failure?.attempt !== call.attempt || failure.endedAt < (call.startedAt ?? 0)) return false;
  const { code, details } = failure.error;
  return (
    code === "TRIAD_STEP_TIMEOUT" ||
    (code === "TRIAD_STEP_KILLED" && Object(details).isTimeout === true)
  );
}

/**
 * Begins the call with a new idempotency key, so that the receiver can't mistake it for the earlier
 * call.
 */
function callWithNewKey(
  app: Application,
  owner: OwnedStep,
  before: EffectRecord,
  command: EffectIntended,
): CommandResult {
  subtractOutcome(app, command, before);
  return beginEffect(app, owner, command, { round: before.round + 1 }, before);
}

/**
 * An earlier run recorded the intent but no outcome. Its worker may have died before, during or
 * after the call (J3).
 */
function handleUnknownOutcome(
  app: Application,
  owner: OwnedStep,
  before: EffectRecord,
  command: EffectIntended,
): CommandResult {
  app.emit({ kind: "journal", task: owner.task.id, outcome: "doubt" });
  const repeated = markUnknown(keepEarlierTries(before, before, app.at));
  switch (before.onDoubt) {
    case "sameKey":
      return markIntended(app, owner, repeated);
    case "repeat":
      return markIntended(app, owner, renewKey(app, { place: command, effect: repeated }));
    case "ask":
      // A chat agent can't wait. Its worker fails the call without making it, and an operator is
      // asked then (`asksOperator`).
      if (owner.task.isForChatAgent) return markIntended(app, owner, markUnknown(before));
      return waitForAnswer(app, owner, before, command);
  }
}

/**
 * A person decided that the effect is called again. If the question was whether a call was made,
 * the call is now made without asking. If the step itself asked, the question is asked again.
 */
function handleApprovedRepeat(
  app: Application,
  owner: OwnedStep,
  before: EffectRecord,
  command: EffectIntended,
): CommandResult {
  if (before.question === null) {
    // The call has a new idempotency key, so the history of the old key is dropped.
    return markIntended(app, owner, forgetTries(before));
  }
  if (command.question !== undefined) return waitForAnswer(app, owner, before, command);
  const { onDoubt, like } = command;
  return markIntended(app, owner, {
    ...forgetTries(before),
    question: null,
    onDoubt,
    ...(like === undefined ? {} : { like }),
  });
}

/**
 * A person, a timer or a subagent has supplied the result since this run began. Only the next run
 * gets it, so the step is parked (suspended).
 */
function waitForReplay(
  app: Application,
  { task, member }: OwnedStep,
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
function callSubagentAgain(
  app: Application,
  owner: OwnedStep,
  before: EffectRecord,
  command: EffectIntended,
  order: CallOrder,
): CommandResult {
  const { task, member } = owner;
  const calledTaskId = before.call ?? "";
  cancelMarkedCall(app, calledTaskId);
  const isRunning = before.outcome === null && app.tx.task(calledTaskId)?.phase !== "ended";
  if (isRunning) return markIntended(app, owner, before);
  if (before.outcome !== null) subtractOutcome(app, command, before);
  const {
    again: _again,
    endedAt: _ended,
    seq: _seq,
    undone: _undone,
    repeatsUndone: _repeats,
    ...rest
  } = before;
  const record: EffectRecord = {
    ...rest,
    ...(replacesUndoneResult(before) && { repeatsUndone: true }),
    fence: member.fence,
    attempt: member.attempt,
    outcome: null,
  };
  const result = markIntended(app, owner, record);
  const reusesTask = continueCall(app, task, command, record, order);
  if (reusesTask) return result;
  writeEffect(app, command, { ...record, state: "intended", call: order.task });
  openCall(app, task, command, command.n, order);
  return result;
}

function refuseMismatch(before: EffectRecord, command: EffectIntended): CommandResult {
  const recordedCall =
    before.name === command.name
      ? `"${before.name}" with another input`
      : `"${before.name}", not "${command.name}"`;
  return refuseCommand(
    "TRIAD_EFFECT_MISMATCH",
    `effect ${command.n} of this step was ${recordedCall}`,
  );
}
