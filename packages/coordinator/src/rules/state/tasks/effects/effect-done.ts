/**
 * Records how a call has ended, so that a replay of the step gets the result and does not call
 * again. The worker has announced the call before (effect-intended.ts), so the step's journal has a
 * record of it: the effect. Each try gets only one outcome. After one with `again`, the call is
 * repeated and gets a new one.
 *
 * `owner` is the task and the member (one agent's part in the step) that the worker runs. `seq` is a
 * result's position in the order in which replays get the results.
 */

import {
  type CommandResult,
  type EffectDone,
  effectKind,
  isSleep,
  limits,
  listOutcomeBodies,
  seqOfOwn,
} from "@triad/protocol";
import { ANSWER_CHECK_NOTE } from "@triad/protocol/internal";
import { chargeBudgets } from "../../accounts/budget.ts";
import { noteCallOutcome } from "../../accounts/call-outcomes.ts";
import { addUsageOfCall } from "../../accounts/usage-sums.ts";
import { noteSessions } from "../../conversations/mcp-sessions.ts";
import { recordTry } from "../../ledger/writes.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { endTry, leavesOpen } from "../../records/effects/stored.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import {
  computeNextSeq,
  isUndelivered,
  putJournal,
  readJournal,
  writeEffect,
} from "../../store/journal.ts";
import { unindexEndedSleep } from "../../store/journal-index.ts";
import { retainRequest } from "../../store/sent-texts.ts";
import { storePatchResult } from "../../store/task-patches.ts";
import { NO_USAGE, sumUsage } from "../../store/usage.ts";
import { replaceMember } from "../execution/assignment.ts";
import { findJournalWriter, isOwned, type OwnedStep } from "../execution/step-owner.ts";
import { updateOutageAfterCall } from "../failures/outages.ts";
import { clearDeaths } from "../failures/suspects.ts";
import { finishAnswerCheck } from "../lifecycle/message-check.ts";
import { updateOpenApprovals } from "../repeats/approval-warnings.ts";
import { detachQuestions } from "../waits/detach-questions.ts";
import { countOutcomeBytes } from "./results.ts";
import { isKnownTry, noteEndOfTry } from "./retry-records.ts";

export function applyEffectDone(app: Application, command: EffectDone): CommandResult {
  // 1. Only the run that began a call may end it. A sleep may have begun in an earlier run.
  const owner = findJournalWriter(app, command);
  if (!isOwned(owner)) return owner;
  const before = app.tx.effect(command.task, command.step, command.member, command.n);
  const isAsleep = before !== undefined && isSleep(before);
  if (before === undefined || (before.fence !== command.fence && !isAsleep)) {
    return refuseCommand(
      "TRIAD_EFFECT_MISMATCH",
      `effect ${command.n} was not begun by this start of the step`,
    );
  }
  const { outcome, at } = command;
  if (isAsleep && isUndelivered(before, owner.member) && command.seq !== undefined) {
    // Both the leader and the worker have ended this sleep. The worker's order and time count,
    // because the step's code saw those.
    writeEffect(app, command, { ...before, seq: command.seq, ...(at === undefined ? {} : { at }) });
    return { ...ok, task: command.task };
  }
  const isOpen = before.state === "intended" || (isAsleep && before.state === "asked");
  if (!isOpen || isKnownTry(before, command)) return { outcome: "duplicate", task: command.task };
  // The call gets no outcome yet. Its error is kept for the person who must say what happened.
  if (leavesOpen(command) && outcome.kind === "threw") {
    writeEffect(app, command, { ...before, error: outcome.error });
    return { ...ok, task: command.task };
  }

  // 2. Store the outcome.
  const refusal = checkOutcomeSize(app, command, before);
  if (refusal !== undefined) return refusal;
  const call = recordTry(app, { place: command, effect: omitStack(before) }, command);
  recordOutcome(app, command, {
    ...noteEndOfTry(endTry(call, command), command, app.at),
    seq: command.seq ?? computeNextSeq(app.tx, command, seqOfOwn(owner.member.start)),
    ...(at === undefined ? {} : { at }),
    ...(command.stack !== undefined && { stack: command.stack }),
    ...(command.again && { again: true }),
    ...(command.errorKind && { errorKind: command.errorKind }),
    ...(command.retryUntil !== undefined && { retryUntil: command.retryUntil }),
  });

  // 3. Update what depends on it.
  if (command.asksOperator) askOperator(app, owner, command);
  if (before.kind === "note") storePatchResult(app.tx, owner.task, { ...before, outcome });
  if (isAsleep) unindexEndedSleep(app, command, command.n);
  updateCallStatistics(app, owner, before, command);
  updateOpenApprovals(app, owner.task, before);
  if (command.sessions !== undefined)
    noteSessions(app, command.task, owner.member.worker ?? "", command.sessions);
  chargeUsage(app, command);
  if (before.kind === "note" && before.name === ANSWER_CHECK_NOTE && outcome.kind === "returned")
    finishAnswerCheck(app, command, before, outcome);
  app.emit({
    kind: "journal",
    task: command.task,
    outcome: outcome.kind === "returned" ? "done" : "failed",
  });
  return { ...ok, task: command.task };
}

function omitStack(effect: EffectRecord): EffectRecord {
  if (effect.stack === undefined) return effect;
  const { stack: _, ...rest } = effect;
  return rest;
}

function askOperator(app: Application, { task, member }: OwnedStep, command: EffectDone): void {
  const call = app.tx.effect(task.id, command.step, command.member, command.n)!;
  detachQuestions(app, task, command, member, [call]);
  // Live lists of tasks are updated only when a task's record is written.
  app.putTask(task);
}

/** Returns a refusal if the outcome is above a limit. */
function checkOutcomeSize(
  app: Application,
  command: EffectDone,
  before: EffectRecord,
): CommandResult | undefined {
  const outcomeBytes = countOutcomeBytes(command.outcome);
  if (outcomeBytes > limits.INLINE_BODY_BYTES_MAX) {
    return refuseCommand(
      "TRIAD_BODY_TOO_LARGE",
      `the ${outcomeBytes} bytes of an effect's result are above ${limits.INLINE_BODY_BYTES_MAX}`,
    );
  }
  const bytes = readJournal(app.tx, command).bytes + outcomeBytes;
  if (bytes > limits.EFFECTS_BYTES_MAX && before.undoes === undefined) {
    return refuseCommand(
      "TRIAD_EFFECTS_TOO_LARGE",
      `the results of this step's effects come to ${bytes} bytes, above ${limits.EFFECTS_BYTES_MAX}`,
    );
  }
  return undefined;
}

function recordOutcome(app: Application, command: EffectDone, before: EffectRecord): void {
  const { outcome } = command;
  const journal = readJournal(app.tx, command);
  putJournal(app, command, { ...journal, bytes: journal.bytes + countOutcomeBytes(outcome) });
  app.retain(...listOutcomeBodies(outcome));
  writeEffect(app, command, {
    ...before,
    ...retainRequest(app, command.request),
    state: outcome.kind === "returned" ? "done" : "failed",
    outcome,
    endedAt: app.at,
  });
}

/** Notes that the step makes progress, what the call has used, and whether it has failed. */
function updateCallStatistics(
  app: Application,
  owner: OwnedStep,
  effect: EffectRecord,
  command: EffectDone,
): void {
  // A note is no progress: it calls no service, and a step may make a new one at each run.
  const isProgress = command.reached !== undefined || effectKind(effect).work !== "note";
  if (isProgress) updateOutageAfterCall(app, clearCrashSuspicion(app, owner), command);
  addUsageOfCall(app, owner.member, effect, command);
  if (command.retry !== undefined) {
    app.emit({ kind: "callRetried", agent: owner.member.agent ?? "" });
    return;
  }
  // A call that was prevented because of an equal call has not failed.
  if (effect.preventedBy === undefined) noteCallOutcome(app, owner.member, effect, command);
}

/** A step that makes progress is no longer suspected of crashing its workers (suspects.ts). */
function clearCrashSuspicion(app: Application, owned: OwnedStep): OwnedStep {
  if (owned.member.deaths === undefined) return owned;
  const member = clearDeaths(owned.member);
  const task = replaceMember(owned.task, member) as OwnedStep["task"];
  app.putTask(task);
  return { task, member };
}

/** Adds the call's cost to the task's budgets, and its usage to the step's total. */
function chargeUsage(app: Application, command: EffectDone): void {
  const { usage } = command;
  if (usage === undefined) return;
  chargeBudgets(app, command.task, usage.costUsd);
  const journal = readJournal(app.tx, command);
  putJournal(app, command, { ...journal, usage: sumUsage(journal.usage ?? NO_USAGE, usage) });
}
