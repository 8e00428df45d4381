/**
 * Continues a failed task from the step in which it failed. What the step had done is recorded and
 * not repeated.
 */

import { type CommandResult, limits, type RetryTask, type TaskStatus } from "@triad/protocol";
import { checkOverload } from "../../accounts/shares.ts";
import { checkSpaceLimits } from "../../accounts/spaces.ts";
import { announceToOtherBranches } from "../../conversations/watched-tasks.ts";
import { findEndingFollower } from "../../features/background/followers.ts";
import { removeScores } from "../../features/scores/scoring.ts";
import { keys } from "../../records/keys.ts";
import type { Member, OpenStep, TaskRecord } from "../../records/records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import { removeCancelMark } from "../../store/cancel-marks.ts";
import { removeEndedTask } from "../../store/ended-tasks.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { NO_USAGE, refundTask, sumStepUsage } from "../../store/usage.ts";
import { clearWaits } from "../execution/assignment.ts";
import { clearDeaths } from "../failures/suspects.ts";
import { rewindTask } from "../undo/undo.ts";
import { countTask } from "./task-counts.ts";
import { resumeTask } from "./task-lifecycle.ts";

export function retryTask(app: Application, command: RetryTask): CommandResult {
  const { tx } = app;
  const task = tx.task(command.task);
  if (task === undefined) return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${command.task}`);
  // The task keeps the ids of its latest requests, so one that is sent twice counts once.
  if (task.resolutions.includes(command.request))
    return { outcome: "duplicate", task: task.id, status: task.status };
  if (
    task.phase !== "ended" ||
    task.status !== "failed" ||
    task.failedStep === undefined ||
    task.endedAt === null
  ) {
    const why =
      task.phase !== "ended"
        ? `it has not ended${task.undoing?.mayAsk ? '; to run a failed undo again, answer its question with "retry"' : ""}`
        : task.status !== "failed"
          ? `it is ${task.status}`
          : "it did not fail in a step";
    return refuseCommand("TRIAD_TASK_NOT_RETRYABLE", `task ${task.id} can't be retried: ${why}`);
  }
  if (findRootTask(tx, task).isForChatAgent) {
    const message = `task ${task.id} can't be retried: for a chat agent, the chat UI must send its request again. Only tasks of \`defineAgent\` can be retried`;
    return refuseCommand("TRIAD_TASK_NOT_RETRYABLE", message);
  }
  if (!isAwaited(tx, task)) {
    const message = `task ${task.id} can't be retried: its caller has continued without it or can't be retried, so its work could be done twice`;
    return refuseCommand("TRIAD_TASK_NOT_RETRYABLE", message);
  }
  // Without its context, the code could fall back on the operator's key or token.
  if (task.hasLostContext && command.context === undefined) {
    const message = `task ${task.id} can't be retried without its \`runtimeContext\`, which was removed when it failed; pass it to client.retry, or in the body of POST /v1/tasks/{id}/retry`;
    return refuseCommand("TRIAD_TASK_NOT_RETRYABLE", message);
  }
  const follower = findEndingFollower(tx, task);
  if (follower !== undefined) {
    const message = `task ${task.id} can't be retried yet: its background task ${follower.id} is still being cancelled and undone`;
    return refuseCommand("TRIAD_TASK_NOT_RETRYABLE", message, { task: follower.id });
  }
  const overload = checkOverload(tx, task.id, 0) ?? checkSpaceLimits(tx, task.id, app.at);
  if (overload !== undefined) return overload;

  // If none of the task's calls was in effect when the chat was edited, the new branch does not
  // watch the task yet. It must now, because the retry may make calls.
  const conversation = tx.conversation(task.conversation);
  if (conversation !== undefined) announceToOtherBranches(app, conversation, task);

  const resolutions = [...task.resolutions, command.request].slice(-limits.RESOLUTIONS_KEPT);
  return {
    ...ok,
    task: task.id,
    status: reopenTask(app, { ...task, resolutions }),
  };
}

/**
 * Whether a retry of the caller would need the task. Always true for a task that no agent called.
 */
function isAwaited(tx: StateReader, { parent }: TaskRecord): boolean {
  if (parent === undefined) return true;
  const caller = tx.task(parent.task);
  const effect = tx.effect(parent.task, parent.step, parent.member, parent.n);
  return (
    caller?.phase === "ended" &&
    caller.failedStep?.n === parent.step &&
    (effect?.outcome === null || effect?.again === true) &&
    // A subagent resumes with its own caller. Any other task can be retried only if it has failed.
    (caller.parent === undefined ? caller.status === "failed" : isAwaited(tx, caller))
  );
}

/** The task as a retry would run it, or undefined if no retry can reach it. Nothing is stored. */
export function previewRetry(tx: StateReader, task: TaskRecord): TaskRecord | undefined {
  const { phase, failedStep, parent, status } = task;
  if (phase !== "ended" || failedStep === undefined) return undefined;
  const mayResume = parent === undefined ? status === "failed" : isAwaited(tx, task);
  if (!mayResume || findRootTask(tx, task).isForChatAgent) return undefined;
  return { ...task, phase: "open", step: resetStep(failedStep), deadlineAt: null };
}

/** Opens an ended task again, at the step in which it ended. Returns its status. */
export function reopenTask(app: Application, task: TaskRecord): TaskStatus {
  const { failedStep } = task;
  if (failedStep === undefined) throw new Error(`task ${task.id} has no step to go on with`);
  removeCancelMark(app.tx, task.id);
  const open: TaskRecord = {
    ...rewindTask(app, markTaskOpen(app, task), failedStep.n),
    step: resetStep(failedStep),
    // Removes a deadline that has passed, because it would end the task immediately.
    deadlineAt: task.deadlineAt !== null && task.deadlineAt <= app.at ? null : task.deadlineAt,
  };
  // The task's end has added the failed step's usage. The step's next end adds it again.
  const refundedTask = refundTask(open, sumStepUsage(app.tx, task.id, failedStep) ?? NO_USAGE);
  return resumeTask(app, app.announce(refundedTask, { event: "retried", step: open.steps + 1 }));
}

/**
 * Counts an ended task as open again, and returns its new record. The caller stores that record.
 */
export function markTaskOpen(app: Application, task: TaskRecord): TaskRecord {
  const { tx } = app;
  const { failedStep: _, keepsWork: _keepsWork, hasLostContext: _lost, endedAt, ...rest } = task;
  if (endedAt === null) throw new Error(`task ${task.id} has not ended`);
  countTask(app, task, 1);
  tx.put(keys.open(task.id), { openedAt: app.at });
  removeEndedTask(app, task.id, endedAt);
  const open: TaskRecord = {
    ...rest,
    phase: "open",
    status: "running",
    endedAt: null,
    error: null,
  };
  removeScores(app, open);
  return open;
}

/** Gives failed members all their attempts again. Those that were interrupted go on. */
function resetStep(step: OpenStep): OpenStep {
  return {
    ...step,
    members: step.members
      .map(clearWaits)
      .map(clearDeaths)
      .map((member) => (member.state === "failed" ? restartMember(member) : resumeMember(member))),
  };
}

/** It waits for a worker again. As after a lost worker, this uses up no attempt. */
function resumeMember(member: Member): Member {
  const { awaits: _awaits, sleepsUntil: _sleeps, ...rest } = member;
  return { ...rest, state: "waiting", fence: 0, workerToken: 0, retryAt: 0, because: "lost" };
}

/** Its attempts so far are `forgiven`: they don't count towards the limit. No worker owns fence 0. */
function restartMember(member: Member): Member {
  return {
    ...member,
    state: "waiting",
    fence: 0,
    workerToken: 0,
    attempt: member.attempt + 1,
    forgiven: member.attempt,
    losses: 0,
    retryAt: 0,
    because: "retry",
    error: null,
  };
}
