/**
 * Handles a message that answers an agent's question in the conversation. It opens no new task. Its
 * sender gets the id of the task that asked, and can follow that one. A repeated message gets the
 * same task, by its key or by the id that the new task would have had.
 */
import { type CommandResult, labelsOf, limits, type OpenTask } from "@triad/protocol";
import { checkRequestFiles, takeFiles } from "../features/files/files.ts";
import { keys } from "../records/keys.ts";
import { type Application, ok } from "../store/application.ts";
import { findDuplicate } from "../tasks/lifecycle/admission.ts";
import { openTask } from "../tasks/lifecycle/open-task.ts";
import { applyEffectResolved } from "../tasks/waits/effect-resolved.ts";

/** Each answer takes two events, and all must fit the message that sends a step to its worker. */
const ANSWERS_KEPT = limits.DISPATCH_EVENTS_MAX / 2;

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
  const conversation = app.tx.conversation(command.conversation);
  if (conversation !== undefined) {
    // Recorded together with its question, because "four" alone means nothing to a later reader.
    const questionEffect = app.tx.effect(answers.task, answers.step, answers.member, answers.n);
    const agent = app.tx.task(answers.task)?.step?.members[answers.member]?.agent ?? "";
    const eventFields = {
      type: "observed",
      task: answers.task,
      step: answers.step,
      facts: {},
    } as const;
    const withQuestion = app.append(conversation, {
      ...eventFields,
      by: agent,
      text: questionEffect?.question ?? "",
      ...(questionEffect?.questionBody && { body: questionEffect.questionBody }),
    });
    app.putConversation(
      app.append(withQuestion, {
        ...eventFields,
        by: "user",
        ...labelsOf(command),
        text: input,
        ...(command.inputBody && { body: command.inputBody }),
        ...takeFiles(app, command),
      }),
    );
    const asker = app.tx.task(followedTask);
    if (asker !== undefined)
      app.putTask({
        ...asker,
        answered: [...(asker.answered ?? []), withQuestion.events].slice(-ANSWERS_KEPT),
      });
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
