/**
 * Handles a message that answers an agent's question in the conversation. It opens no new task. Its
 * sender gets the id of the task that asked, and can follow that one. A repeated message gets the
 * same task, by its key or by the id that the new task would have had.
 */
import { type CommandResult, labelsOf, type OpenTask } from "@triad/protocol";
import { checkRequestFiles, takeFiles } from "../features/files/files.ts";
import { keys } from "../records/keys.ts";
import { type Application, ok } from "../store/application.ts";
import { writeEffect } from "../store/journal.ts";
import { findDuplicate } from "../tasks/lifecycle/admission.ts";
import { openTask } from "../tasks/lifecycle/open-task.ts";
import { applyEffectResolved } from "../tasks/waits/effect-resolved.ts";
import { appendAnswer } from "./answer-events.ts";

export function openOrAnswer(app: Application, command: OpenTask): CommandResult {
  const { answers, assign, input, requestDigest } = command;
  if (answers === undefined) return openTask(app, command);
  const earlyResult = findDuplicate(app, command) ?? checkRequestFiles(app.tx, command);
  if (earlyResult !== undefined) return earlyResult;
  const { value, body, ...questionAddress } = answers;
  const request = `chat ${command.task}`;
  const by = command.user === undefined ? {} : { by: command.user };
  const result = applyEffectResolved(app, {
    type: "EffectResolved",
    ...questionAddress,
    ...by,
    verdict: { kind: "done", value, ...(body && { body }) },
    request,
    assign,
  });
  // Somebody else answered first, so this is an ordinary message.
  if (result.outcome !== "ok") return openTask(app, command);
  const key = command.key ?? command.task;
  const followedTask = findAskingTask(app, command.conversation, answers.task);
  app.tx.put(keys.idempotency(key), { task: followedTask, requestDigest, at: app.at });
  app.tx.put(keys.answerKey(followedTask, app.seq), { at: app.at, id: key });
  const question = app.tx.effect(answers.task, answers.step, answers.member, answers.n)!;
  const message = { followedTask, ...labelsOf(command), ...takeFiles(app, command) };
  // The verdict of the guardrails brings a held message into the conversation (message-check.ts).
  if (question.answer?.needsCheck) writeEffect(app, answers, { ...question, heldMessage: message });
  else {
    const text = { text: input, ...(command.inputBody && { body: command.inputBody }) };
    appendAnswer(app, answers, question, { ...message, ...text });
  }
  return {
    ...ok,
    task: followedTask,
    conversation: command.conversation,
    status: app.tx.task(followedTask)?.status ?? "running",
  };
}

/** The task of this conversation that asked, or that called the agent that asked. */
function findAskingTask(app: Application, conversation: string, asker: string): string {
  for (
    let task = app.tx.task(asker);
    task !== undefined;
    task = task.parent && app.tx.task(task.parent.task)
  ) {
    if (task.conversation === conversation) return task.id;
  }
  return asker;
}
