/**
 * Applies the commands that assign a step to a worker, and that report it as finished. Usually its
 * result (`partial`) is then committed (commit-step.ts). There are three other cases: the step has
 * undone earlier work, it has run the input guardrails (a check), or its agent is one member of an
 * ensemble, whose other members may still be at work.
 */

import {
  type CommandResult,
  limits,
  type StepFinished,
  type TaskError,
  utf8Length,
} from "@triad/protocol";
import { addUsageOfStep } from "../../accounts/usage-sums.ts";
import { checkFactReads, readNewerFacts } from "../../conversations/concurrent-facts.ts";
import { countDeltaBytes, FACTS_TOO_LARGE } from "../../conversations/facts.ts";
import { getPinnedView } from "../../conversations/pinned-view.ts";
import { checkMessages } from "../../features/actors/sends.ts";
import { buildFilesField } from "../../features/files/answer-files.ts";
import { chargeVariant } from "../../features/scores/draws.ts";
import { keys } from "../../records/keys.ts";
import type { PartialRecord, TaskRecord } from "../../records/records.ts";
import { type Application, ok } from "../../store/application.ts";
import { isInGuardrailStep } from "../../store/guardrail-state.ts";
import { lacksText } from "../../store/sent-texts.ts";
import { removePartials } from "../../store/step-outputs.ts";
import { NO_USAGE } from "../../store/usage.ts";
import { countToolCalls } from "../../team/version-tools.ts";
import { recordVersionSuccess } from "../../team/version-trial.ts";
import { isEnsembleStep, settleEnsemble } from "../ensembles/ensemble.ts";
import { buildJoinedAnswer } from "../ensembles/joined-answer.ts";
import { applyStepFailed } from "../failures/step-failures.ts";
import { finishCheck } from "../lifecycle/message-check.ts";
import { continueUndo } from "../lifecycle/task-lifecycle.ts";
import {
  deferStepUndo,
  hasSkippedSubagent,
  isInFirstPass,
  openUndoStep,
} from "../undo/undo-passes.ts";
import { parkStep } from "../waits/park-step.ts";
import { abortOtherMembers, replaceMember } from "./assignment.ts";
import { commitStep } from "./commit-step.ts";
import { recordRejectedCalls } from "./rejected-calls.ts";
import { findOwnedStep, isOwned, type OwnedStep } from "./step-owner.ts";

export function applyStepFinished(app: Application, command: StepFinished): CommandResult {
  const stepOrReply = findOwnedStep(app, command);
  if (!isOwned(stepOrReply)) return stepOrReply;
  const { task, member } = stepOrReply;
  // The worker has named some texts only by digest, and must first send those that the state lacks.
  if (command.needsTexts?.some((digest) => lacksText(app.tx, digest)))
    return { outcome: "conflict", task: task.id, lacksTexts: true };
  if (task.undoing !== undefined) {
    // The first pass of an undo asks nobody, and defers such steps to the second (undo-passes.ts).
    const needsPerson =
      isInFirstPass(task) && (command.hasUndoQuestions || hasSkippedSubagent(app.tx, task));
    const next = needsPerson ? deferStepUndo(app, task) : undefined;
    if (next === undefined) continueUndo(app, task);
    else openUndoStep(app, task, next);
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
  const error =
    checkResult(command, task) ?? (command.messages && checkMessages(app, task, command.messages));
  if (error !== undefined) return failAsInvalid(error);
  if (isInGuardrailStep(task)) {
    finishCheck(app, task, member, command);
    recordVersionSuccess(app, task, member, command);
    return { ...ok, task: task.id };
  }

  const { facts, readFacts = [], rejectedCalls } = command;
  if (rejectedCalls !== undefined && hasNewConflict(app, stepOrReply, command)) {
    // The round's next run gets the newer facts, and tells its model which calls conflict with them.
    parkStep(app, task, member, {});
    return { ...ok, task: task.id };
  }
  recordRejectedCalls(app, stepOrReply, rejectedCalls ?? []);

  const partial: PartialRecord = {
    output: command.output,
    facts,
    ...(readFacts.length > 0 && { readFacts }),
    ...(command.unrecordedFacts && { unrecordedFacts: command.unrecordedFacts }),
    ...buildFilesField(command.files ?? []),
    quality: command.quality ?? null,
    usage: command.usage,
    serviceMs: command.serviceMs,
    view: command.view ?? null,
  };
  // A step with `joins` merges or judges the answers of an ensemble.
  const joinResult =
    task.step.joins === true && command.refusal === undefined
      ? buildJoinedAnswer(app, task, partial)
      : undefined;
  if (joinResult !== undefined && "code" in joinResult) return failAsInvalid(joinResult);
  app.emit({
    kind: "attempt",
    agent: member.agent ?? "",
    outcome: "committed",
    serviceMs: command.serviceMs,
  });
  addUsageOfStep(app, member, command);
  chargeVariant(app, task, member, command);
  if (command.unrecordedTools !== undefined)
    for (const calls of command.unrecordedTools) countToolCalls(app, task.id, member, calls);

  const { round, goesOn, refusal, messages, summarizedTo } = command;
  // A guardrail's refusal in one member ends the whole ensemble.
  if (!isEnsembleStep(task) || refusal !== undefined) {
    abortOtherMembers(app, task.step, member.member);
    if (refusal !== undefined) removePartials(app, task.id);
    const verdict = joinResult === undefined ? {} : { verdict: joinResult.verdict };
    const commitOptions = {
      missing: [],
      members: null,
      others: NO_USAGE,
      round,
      goesOn,
      refusal,
      messages,
      summarizedTo,
      ...verdict,
    };
    commitStep(app, task, member, joinResult?.partial ?? partial, command.next, commitOptions);
    recordVersionSuccess(app, task, member, command);
    return { ...ok, task: task.id };
  }

  // The answer of an ensemble's member is kept until the ensemble can decide.
  app.tx.put(keys.partial(task.id, task.step.n, member.member), partial);
  app.retain(partial.output);
  settleEnsemble(app, replaceMember(task, { ...member, state: "finished" }), false);
  recordVersionSuccess(app, task, member, command);
  return { ...ok, task: task.id };
}

/** A conflict that no dispatch would show to the worker does not count. It fails the commit. */
function hasNewConflict(
  app: Application,
  { task, member }: OwnedStep,
  { facts, readFacts = [] }: StepFinished,
): boolean {
  const { conflicts } = checkFactReads(app, task, facts, readFacts);
  if (conflicts.length === 0) return false;
  const view = getPinnedView(app.tx, task, member.member);
  const newerFacts = readNewerFacts(app.tx, task, task.step.n, view);
  return conflicts.some((name) => Object.hasOwn(newerFacts, name));
}

/**
 * Checks a result again, although workers check it before sending. Only a faulty worker fails here.
 */
function checkResult(command: StepFinished, task: TaskRecord): TaskError | undefined {
  // The size of a stored output does not count here. The schema limits it, and its reference is
  // small.
  const bytes = typeof command.output === "string" ? utf8Length(command.output) : 0;
  if (bytes > limits.INLINE_BODY_BYTES_MAX) {
    return {
      code: "TRIAD_BODY_TOO_LARGE",
      message: `${bytes} bytes of output are above ${limits.INLINE_BODY_BYTES_MAX}`,
    };
  }
  if (countDeltaBytes(command.facts) > limits.FACTS_BYTES_MAX)
    return { ...FACTS_TOO_LARGE, code: "TRIAD_BODY_TOO_LARGE" };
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
