/**
 * Handles a step that has failed or was lost. A failed step, whose code threw, is retried until its
 * attempts are used up. A lost one, whose worker or thread died, runs again without using an
 * attempt. If nothing helps, the task fails.
 *
 * All this applies per member: a step has one, or one for each agent of an ensemble. Its journal
 * records its calls (effects) and failures. Picks (`assign`) are the agents and workers that the
 * leader has chosen for steps that start now.
 */

import {
  type CommandResult,
  limits,
  type StepFailed,
  type StepLost,
  type TaskError,
} from "@triad/protocol";
import { blamesCustomer } from "@triad/protocol/internal";
import { addUsageOfFailure } from "../../accounts/usage-sums.ts";
import { learnFailed } from "../../learning/learning.ts";
import type { CrashRecord } from "../../records/effect-records.ts";
import type { Member, TaskRecord } from "../../records/records.ts";
import { type Application, ok } from "../../store/application.ts";
import {
  isUndelivered,
  type JournalAddress,
  putJournal,
  readJournal,
  writeEffect,
} from "../../store/journal.ts";
import { findVersionByWorkerId, getWorkerVersion } from "../../store/version-lookup.ts";
import { selectWorkers } from "../../store/worker-selection.ts";
import { recordRegression } from "../../team/regressions.ts";
import { excuseTrialFailure, isRejected, recordVersionFailure } from "../../team/version-trial.ts";
import { isEnsembleStep, settleEnsemble } from "../ensembles/ensemble.ts";
import { clearOutage, hasLostWorker, releaseLost, replaceMember } from "../execution/assignment.ts";
import { findOwnedStep, isOwned } from "../execution/step-owner.ts";
import { endTask } from "../lifecycle/task-lifecycle.ts";
import { markRunsBeforeFailures } from "../undo/runs-before-failure.ts";
import { askToUndo } from "../undo/undo-by-hand.ts";
import {
  continuesOutage,
  getRetryPolicy,
  isInTime,
  keepCountedAttempts,
  listCauses,
  listCountedAttempts,
  markHandledFailures,
} from "./counted-attempts.ts";
import { recordFailedAttempt } from "./failed-attempts.ts";
import { failOverTask, routeAgain } from "./failover.ts";

export function applyStepFailed(app: Application, command: StepFailed): CommandResult {
  const stepOrReply = findOwnedStep(app, command);
  if (!isOwned(stepOrReply)) return stepOrReply;
  const { task, member } = stepOrReply;
  const agentName = member.agent ?? "";

  // 1. Record the failure.
  app.emit({ kind: "attempt", agent: agentName, outcome: "failed", serviceMs: 0 });
  addUsageOfFailure(app, member, task.id);
  const version = findVersionByWorkerId(app.tx, member.worker);
  const isTeamsFault = !blamesCustomer(command.error);
  if (isTeamsFault && !continuesOutage(member, command)) {
    learnFailed(app, task, agentName, member.requires, version);
    recordRegression(app, agentName);
  }
  const address = { task: task.id, step: task.step.n, member: member.member };
  recordFailure(app, address, member, command);

  // An undo retries each of its calls itself. It also replays the step to find them, and code that
  // reads `turn.attempt` could take another path in a new attempt.
  const mayRetry = !command.terminal && task.undoing === undefined;
  const earlierAttempts = listCountedAttempts(app.tx, command, member);
  const { attempts } = getRetryPolicy(app.tx, member, command);
  const willRetry = mayRetry && earlierAttempts.length + 1 < attempts && isInTime(app.tx, command);

  // 2. The failure may be blamed on a new version of the team.
  const memberForOldVersion = recordVersionFailure(app, task, member, command.error, willRetry);
  const isVersionAtFault = memberForOldVersion !== undefined;
  // Only the rejected version has this agent, so no other can repeat the step.
  const isStranded =
    isVersionAtFault &&
    isRejected(app.tx, version) &&
    selectWorkers(app.tx, agentName, task, member).own.every(
      (worker) => getWorkerVersion(app.tx, worker) === version,
    );
  const rerouted = isStranded ? routeAgain(app, task, member) : undefined;
  if (rerouted !== undefined) {
    app.offerTask(rerouted);
    return { ...ok, task: task.id };
  }

  // 3. Retry. A version's fault costs the step no attempt (`forgiven`).
  const retriesOnOldVersion = isVersionAtFault && !isStranded;
  if (retriesOnOldVersion || willRetry) {
    markHandledFailures(app, command, member);
    const counted = retriesOnOldVersion
      ? earlierAttempts
      : [...earlierAttempts, listCauses(app.tx, command)];
    const retried =
      memberForOldVersion ?? (command.mayBeTransient ? excuseTrialFailure(member) : member);
    const waiting: Member = {
      ...keepCountedAttempts(clearOutage(retried), counted),
      state: "waiting",
      fence: 0,
      workerToken: 0,
      attempt: member.attempt + 1,
      retryAt: retriesOnOldVersion ? 0 : command.retryAt,
      because: "retry",
      error: command.error,
    };
    app.offerTask(replaceMember(task, waiting));
    return { ...ok, task: task.id };
  }

  // 4. Otherwise give up.
  prepareRetryOfTask(app, address, command);
  failMember(
    app,
    task,
    { ...member, state: "failed", fence: member.fence, error: command.error },
    command.error,
    command.usesCustomersKey,
  );
  return { ...ok, task: task.id };
}

/** Records the failure for display, and marks the calls that the next attempt must repeat. */
function recordFailure(
  app: Application,
  address: JournalAddress,
  member: Member,
  command: StepFailed,
): void {
  recordFailedAttempt(app, address, member, command);
  if (readJournal(app.tx, address).count > 0) markCallsToRepeat(app, address, member, command);
}

/** The next attempt makes these calls again, and does not use their recorded outcomes. */
function markCallsToRepeat(
  app: Application,
  address: JournalAddress,
  member: Member,
  command: StepFailed,
): void {
  const again = new Set(command.again);
  for (const effect of app.tx.effects(address.task, address.step, address.member)) {
    // A failure that arrived from outside during this attempt never reached the step's code, so
    // that call is repeated too.
    const mustRepeat =
      again.has(effect.n) || (isUndelivered(effect, member) && effect.outcome?.kind === "threw");
    if (mustRepeat && effect.outcome !== null && effect.errorKind !== "final")
      writeEffect(app, address, { ...effect, again: true });
  }
  markRunsBeforeFailures(app, address);
}

/** A retry of the task repeats all calls that have ended the step, and their `retryForMs` begins anew. */
function prepareRetryOfTask(app: Application, address: JournalAddress, command: StepFailed): void {
  for (const n of command.again ?? []) {
    const effect = app.tx.effect(address.task, address.step, address.member, n);
    if (effect?.outcome == null) continue;
    const { retryUntil, ...rest } = effect;
    if (retryUntil !== undefined || effect.again !== true)
      writeEffect(app, address, { ...rest, again: true });
  }
  markRunsBeforeFailures(app, address);
}

/**
 * A member has failed for good. The task fails with it, unless an ensemble can continue without it,
 * or another agent takes its step.
 */
function failMember(
  app: Application,
  task: TaskRecord,
  failed: Member,
  error: TaskError,
  usesCustomersKey = false,
): void {
  if (task.undoing !== undefined) {
    askToUndo(app, task, error);
    return;
  }
  if (isEnsembleStep(task)) {
    settleEnsemble(app, replaceMember(task, failed), false);
    return;
  }
  const failedOverTask = failOverTask(app, task, failed, error, usesCustomersKey);
  if (failedOverTask !== undefined) {
    app.offerTask(failedOverTask);
    return;
  }
  const conversation = app.tx.conversation(task.conversation);
  if (conversation === undefined) throw new Error(`task ${task.id} has no conversation record`);
  const failedStep = replaceMember(task, failed).step;
  // A missing key for `runtimeContext` is the operator's fault. Nothing is undone, so that a retry
  // can continue when the key is back.
  const lacksKey = error.code === "TRIAD_CONTEXT_KEY";
  endTask(app, task, conversation, "failed", {
    error,
    ...(failedStep === null ? {} : { failedStep }),
    ...(lacksKey && { keepsWork: true }),
  });
}

export function applyStepLost(app: Application, command: StepLost): CommandResult {
  const owner = findOwnedStep(app, command);
  if (!isOwned(owner)) return owner;

  // Nothing has crashed: the step's code was edited, and must replay its records once more.
  if (command.isReplay) {
    const waiting: Member = {
      ...owner.member,
      state: "waiting",
      fence: 0,
      workerToken: 0,
      because: "lost",
    };
    app.offerTask(replaceMember(owner.task, waiting));
  } else {
    loseAssignment(app, owner.task, owner.member, command.alone);
  }
  return { ...ok, task: owner.task.id };
}

/**
 * The worker or thread is gone. The same attempt gets another run, and this does not count as a
 * failure.
 */
export function loseAssignment(
  app: Application,
  task: TaskRecord,
  member: Member,
  needsOwnThread: boolean,
): void {
  // A step also starts anew without a crash, for example to ask a person first.
  if (hasLostWorker(app.tx, member)) recordCrash(app, task, member, "worker");
  else if (needsOwnThread) recordCrash(app, task, member, "thread");
  const released = releaseLost(app, member, needsOwnThread);
  if ("unstable" in released) {
    failMember(
      app,
      task,
      { ...member, state: "failed", error: released.unstable },
      released.unstable,
    );
    return;
  }
  app.offerTask(replaceMember(task, released.member));
}

function recordCrash(
  app: Application,
  { id, step }: TaskRecord,
  { member, worker, fence }: Member,
  lost: CrashRecord["lost"],
): void {
  if (step === null) return;
  const address = { task: id, step: step.n, member };
  const journal = readJournal(app.tx, address);
  const crashes = [...(journal.crashes ?? []), { at: app.at, lost, worker, fence }];
  putJournal(app, address, { ...journal, crashes: crashes.slice(-limits.STARTS_MAX) });
}
