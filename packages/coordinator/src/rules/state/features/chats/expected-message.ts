/**
 * A chat UI may send an answer, such as an approval, together with a new message. If the answered
 * step resumed at once, its model would write a reply without knowing the message. So the step is
 * delayed until the message has arrived, for at most WAIT_MS.
 */
import type { CommandResult, EffectResolved } from "@triad/protocol";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { isUnchecked } from "../../store/guardrail-state.ts";
import { applyEffectResolved } from "../../tasks/waits/effect-resolved.ts";

/** The wait has a limit, because the message may be refused or never be sent. */
const WAIT_MS = 10_000;

export function resolveBeforeMessage(app: Application, command: EffectResolved): CommandResult {
  if (command.expectsMessage !== true || app.tx.task(command.task)?.parent !== undefined)
    return applyEffectResolved(app, command);
  const result = applyEffectResolved(app, { ...command, assign: [] });
  const task = app.tx.task(command.task);
  if (result.outcome === "ok" && task !== undefined)
    delayStep(app, { ...task, expectsMessage: true }, app.at + WAIT_MS);
  return result;
}

/**
 * Resumes the step that waits for this message. Call it when a task has opened, and when its input
 * guardrails have ended.
 */
export function resumeStepAwaitingMessage(app: Application, id: string): void {
  const { tx } = app;
  const message = tx.task(id);
  if (message === undefined || (isUnchecked(message) && message.phase !== "ended")) return;
  const busy = tx.conversation(message.conversation)?.busy ?? id;
  const task = busy === id ? undefined : tx.task(busy);
  if (task?.expectsMessage !== true) return;
  const { expectsMessage: _, ...rest } = task;
  delayStep(app, rest, 0);
}

function delayStep(app: Application, task: TaskRecord, retryAt: number): void {
  if (task.step === null) return;
  // A step that resumes after an answer has the reason "lost", like any other replay.
  const members = task.step.members.map((member) =>
    member.state === "waiting" && member.because === "lost" ? { ...member, retryAt } : member,
  );
  app.putTask({ ...task, step: { ...task.step, members } });
  app.waiting.add(task.id);
}
