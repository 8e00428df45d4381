/**
 * Applies the commands that assign a step, or report it as finished, failed or lost. A report may
 * come from a worker that was replaced meanwhile. So it counts only if it has the fence (fencing
 * token) of the step's current assignment.
 *
 * A failed step is retried until its attempts are used up. A lost one, whose worker or thread died,
 * runs again without using an attempt. All this applies per member: a step has one, or one for each
 * agent of an ensemble.
 */

import {
  type Assign,
  type CommandResult,
  type EffectDone,
  type EffectIntended,
  getDefaults,
  limits,
  type StepFailed,
  type StepFinished,
  type StepLost,
  type TaskError,
  utf8Length,
} from "@triad/protocol";
import { addUsageOfFailure, addUsageOfStep } from "../accounts/usage-sums.ts";
import { buildFilesField, listStepFiles } from "../conversations/answer-files.ts";
import { countDeltaBytes } from "../conversations/facts.ts";
import { chargeVariant } from "../learning/draws.ts";
import { learnFailed } from "../learning/learning.ts";
import { keys } from "../records/keys.ts";
import type { Member, OpenStep, PartialRecord, TaskRecord } from "../records/records.ts";
import { type Application, ok, refuseCommand } from "../store/application.ts";
import { isBeingCancelled } from "../store/cancel-marks.ts";
import { isInGuardrailStep } from "../store/guardrail-state.ts";
import { isUndelivered, type JournalAddress, putJournal, readJournal } from "../store/journal.ts";
import { removePartials } from "../store/step-outputs.ts";
import { NO_USAGE } from "../store/usage.ts";
import { findVersionByWorkerId, getWorkerVersion, selectWorkers } from "../store/version-choice.ts";
import { isRejected, noteVersionFailure } from "../team/version-trial.ts";
import {
  abortOtherMembers,
  assignPicks,
  clearOutage,
  hasLostWorker,
  releaseLost,
  replaceMember,
} from "./assignment.ts";
import { commitStep } from "./commit-step.ts";
import { isEnsembleStep, settleEnsemble } from "./ensemble.ts";
import { failOverTask, routeAgain } from "./failover.ts";
import { buildJoinedAnswer } from "./joined-answer.ts";
import { finishCheck } from "./message-check.ts";
import { continueUndo, endTask } from "./task-lifecycle.ts";
import { askToUndo } from "./undo-by-hand.ts";

export interface OwnedStep {
  readonly task: TaskRecord & { readonly step: OpenStep };
  readonly member: Member;
}

type StepReport = {
  readonly task: string;
  readonly step: number;
  readonly member: number;
  readonly fence: number;
};

/**
 * Returns the open step if the report's fence still owns it. Otherwise returns the answer, and
 * changes nothing.
 */
export function findOwnedStep(app: Application, report: StepReport): OwnedStep | CommandResult {
  const task = app.tx.task(report.task);
  if (task === undefined) return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${report.task}`);
  // A committed step's record contains the fences that won. The same fence again means a repeated
  // report.
  if (
    report.step <= task.steps &&
    app.tx.step(report.task, report.step)?.fences.includes(report.fence)
  )
    return { outcome: "duplicate", task: task.id };
  if (task.phase === "ended") return { outcome: "ended", task: task.id, status: task.status };
  const member = task.step?.n === report.step ? task.step.members[report.member] : undefined;
  if (task.step === null || member === undefined || member.fence !== report.fence)
    return rejectFenced(app, task, member);
  if (member.state === "finished") return { outcome: "duplicate", task: task.id };
  if (member.state !== "assigned" || hasLostWorker(app.tx, member))
    return rejectFenced(app, task, member);
  if (isBeingCancelled(app.tx, task))
    return { outcome: "ended", task: task.id, status: "cancelled" };
  return { task: task as OwnedStep["task"], member };
}

/**
 * Returns the member that may write to the journal. A finished step accepts no more effects from
 * any fence.
 */
export function findJournalWriter(
  app: Application,
  command: EffectIntended | EffectDone,
): OwnedStep | CommandResult {
  const found = findOwnedStep(app, command);
  if (isOwned(found) || found.outcome !== "duplicate") return found;
  return { outcome: "ended", task: command.task };
}

function rejectFenced(
  app: Application,
  task: TaskRecord,
  member: Member | undefined,
): CommandResult {
  app.emit({ kind: "attempt", agent: member?.agent ?? "", outcome: "fenced", serviceMs: 0 });
  return { outcome: "fenced", task: task.id };
}

export function isOwned(value: OwnedStep | CommandResult): value is OwnedStep {
  return "member" in value;
}

/**
 * Checks a result again, although workers check it before sending. Only a faulty worker fails here.
 */
function checkResult(command: StepFinished, task: TaskRecord): TaskError | undefined {
  // The size of a stored output does not count here. The schema limits it, and its reference is
  // small.
  const bytes =
    (typeof command.output === "string" ? utf8Length(command.output) : 0) +
    countDeltaBytes(command.facts);
  if (bytes > limits.INLINE_BODY_BYTES_MAX) {
    return {
      code: "TRIAD_BODY_TOO_LARGE",
      message: `${bytes} bytes of output and facts are above ${limits.INLINE_BODY_BYTES_MAX}`,
    };
  }
  if (
    task.strategy.kind === "ensemble" &&
    (command.next.kind !== "finish" || command.goesOn !== undefined)
  ) {
    return {
      code: "TRIAD_STEP_INVALID",
      message: "a member of an ensemble, and whoever joins its answers, can only finish",
    };
  }
  return undefined;
}

export function applyStepFinished(app: Application, command: StepFinished): CommandResult {
  const found = findOwnedStep(app, command);
  if (!isOwned(found)) return found;
  const { task, member } = found;
  if (task.undoing !== undefined) {
    continueUndo(app, task, command.assign);
    return { ...ok, task: task.id };
  }
  const failAsInvalid = (error: TaskError): CommandResult =>
    applyStepFailed(app, {
      ...command,
      type: "StepFailed",
      cause: "invalid",
      terminal: true,
      error,
      retryAt: 0,
    });
  const error = checkResult(command, task);
  if (error !== undefined) return failAsInvalid(error);
  if (isInGuardrailStep(task)) {
    finishCheck(app, task, member, command);
    return { ...ok, task: task.id };
  }
  const partial: PartialRecord = {
    output: command.output,
    facts: command.facts,
    ...buildFilesField(listStepFiles(app.tx, command)),
    quality: command.quality ?? null,
    usage: command.usage,
    serviceMs: command.serviceMs,
    view: command.view ?? null,
  };
  // A step with `joins` merges or judges the answers of an ensemble.
  const joined =
    task.step.joins === true && command.refusal === undefined
      ? buildJoinedAnswer(app, task, partial)
      : undefined;
  if (joined !== undefined && "code" in joined) return failAsInvalid(joined);
  app.emit({
    kind: "attempt",
    agent: member.agent ?? "",
    outcome: "committed",
    serviceMs: command.serviceMs,
  });
  addUsageOfStep(app, member, command);
  chargeVariant(app, task, member, command);
  const { round, goesOn, refusal } = command;
  // One refusal ends an ensemble too.
  if (!isEnsembleStep(task) || refusal !== undefined) {
    abortOtherMembers(app, task.step, member.member);
    if (refusal !== undefined) removePartials(app, task.id);
    const verdict = joined === undefined ? {} : { verdict: joined.verdict };
    const commitOptions = {
      picks: command.assign,
      missing: [],
      members: null,
      others: NO_USAGE,
      round,
      goesOn,
      refusal,
      ...verdict,
    };
    commitStep(app, task, member, joined?.partial ?? partial, command.next, commitOptions);
    return { ...ok, task: task.id };
  }
  app.tx.put(keys.partial(task.id, task.step.n, member.member), partial);
  app.retain(partial.output);
  settleEnsemble(app, replaceMember(task, { ...member, state: "finished" }), command.assign, false);
  return { ...ok, task: task.id };
}

export function applyStepFailed(app: Application, command: StepFailed): CommandResult {
  const found = findOwnedStep(app, command);
  if (!isOwned(found)) return found;
  const { task, member } = found;
  const agentName = member.agent ?? "";
  app.emit({ kind: "attempt", agent: agentName, outcome: "failed", serviceMs: 0 });
  addUsageOfFailure(app, member, task.id);
  const version = findVersionByWorkerId(app.tx, member.worker);
  learnFailed(app, task, agentName, member.requires, version);
  noteFailure(app, { task: task.id, step: task.step.n, member: member.member }, member, command);
  const attemptsMax =
    app.tx.agent(agentName)?.manifest.retry.attempts ?? limits.RETRY_ATTEMPTS_DEFAULT;
  // A failure that is blamed on a new version of the team costs the step no attempt (`forgiven`).
  const isVersionAtFault =
    task.scores === undefined && noteVersionFailure(app, version, command.error);
  // Only the rejected version has this agent, so no other can repeat the step.
  const isStranded =
    isVersionAtFault &&
    isRejected(app.tx, version) &&
    selectWorkers(app.tx, agentName, task, member).own.every(
      (worker) => getWorkerVersion(app.tx, worker) === version,
    );
  const rerouted = isStranded ? routeAgain(app, task, member) : undefined;
  if (rerouted !== undefined) {
    app.putTask(assignPicks(app, rerouted, command.assign));
    return { ...ok, task: task.id };
  }
  const retriesOnOldVersion = isVersionAtFault && !isStranded;
  // An undo makes its own tries. Another attempt would also change `turn.attempt`, by which calls
  // may be found.
  const mayRetry = !command.terminal && task.undoing === undefined;
  if (retriesOnOldVersion || (mayRetry && member.attempt - (member.forgiven ?? 0) < attemptsMax)) {
    const waiting: Member = {
      ...clearOutage(member),
      ...(retriesOnOldVersion ? { forgiven: (member.forgiven ?? 0) + 1 } : {}),
      state: "waiting",
      fence: 0,
      workerToken: 0,
      attempt: member.attempt + 1,
      retryAt: retriesOnOldVersion ? 0 : command.retryAt,
      because: "retry",
      error: command.error,
    };
    app.putTask(assignPicks(app, replaceMember(task, waiting), command.assign));
    return { ...ok, task: task.id };
  }
  failMember(
    app,
    task,
    { ...member, state: "failed", fence: member.fence, error: command.error },
    command.error,
    command.assign,
  );
  return { ...ok, task: task.id };
}

/** Records the failure for display, and marks the calls that the next attempt must repeat. */
function noteFailure(
  app: Application,
  place: JournalAddress,
  member: Member,
  command: StepFailed,
): void {
  const { agent, worker, attempt, assignedAt } = member;
  const journal = readJournal(app.tx, place);
  const failureNumber = (journal.failures ?? 0) + 1;
  putJournal(app, place, { ...journal, failures: failureNumber });
  const { error, stack } = command;
  const failure = {
    attempt,
    agent: agent ?? "",
    worker,
    startedAt: assignedAt,
    endedAt: app.at,
    error,
  };
  app.tx.put(
    keys.failure(place.task, place.step, place.member, failureNumber),
    stack === undefined ? failure : { ...failure, stack },
  );
  for (const effect of journal.count === 0
    ? []
    : app.tx.effects(place.task, place.step, place.member)) {
    // A failure that arrived from outside during this attempt never reached the step's code, so
    // that call is repeated too.
    const mustRepeat =
      command.again?.includes(effect.n) === true ||
      (isUndelivered(effect, member) && effect.outcome?.kind === "threw");
    if (mustRepeat && effect.outcome !== null)
      app.tx.put(keys.effect(place.task, place.step, place.member, effect.n), {
        ...effect,
        again: true,
      });
  }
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
  picks: StepFailed["assign"],
): void {
  if (task.undoing !== undefined) {
    askToUndo(app, task, error);
    return;
  }
  if (isEnsembleStep(task)) {
    settleEnsemble(app, replaceMember(task, failed), picks, false);
    return;
  }
  const replaced = failOverTask(app, task, failed, error);
  if (replaced !== undefined) {
    app.putTask(assignPicks(app, replaced, picks));
    return;
  }
  const conversation = app.tx.conversation(task.conversation);
  if (conversation === undefined) throw new Error(`task ${task.id} has no conversation record`);
  const failedStep = replaceMember(task, failed).step;
  // A missing key for `runtimeContext` is the operator's fault. Nothing is undone, so that a retry
  // can continue when the key is back.
  const lacksKey =
    error.code === "TRIAD_CONTEXT_KEY" && getDefaults(app.tx.team()).waitsForContextKey;
  endTask(app, task, conversation, "failed", {
    error,
    picks,
    ...(failedStep === null ? {} : { failedStep }),
    ...(lacksKey && { keepsWork: true }),
  });
}

export function applyStepLost(app: Application, command: StepLost): CommandResult {
  const found = findOwnedStep(app, command);
  if (!isOwned(found)) return found;
  loseAssignment(app, found.task, found.member, command.alone, command.assign);
  return { ...ok, task: found.task.id };
}

/**
 * The worker or thread is gone. The same attempt gets another start, and this does not count as a
 * failure.
 */
export function loseAssignment(
  app: Application,
  task: TaskRecord,
  member: Member,
  alone: boolean,
  picks: StepLost["assign"],
): void {
  const released = releaseLost(app, member, alone);
  if ("unstable" in released) {
    failMember(
      app,
      task,
      { ...member, state: "failed", error: released.unstable },
      released.unstable,
      picks,
    );
    return;
  }
  app.putTask(assignPicks(app, replaceMember(task, released.member), picks));
}

/** Assigns waiting steps to workers. Skips steps that no longer wait. */
export function applyAssign(app: Application, command: Assign): CommandResult {
  const tasks = new Set(command.assign.map((pick) => pick.task));
  for (const id of tasks) {
    const task = app.tx.task(id);
    if (task?.phase === "open") app.putTask(assignPicks(app, task, command.assign));
  }
  return ok;
}
