/**
 * Requests of clients that name no idempotency key. Most libraries repeat a request after a lost
 * connection, and some don't say so. The log remembers the tasks of each request, so that a
 * repetition gets the same task at every coordinator, while equal requests of several people get a
 * task each.
 */
import type { CommandResult, NoteRequest, OpenTask, RequestSender } from "@triad/protocol";
import { type Application, ok, refuseCommand } from "../store/application.ts";
import { openOrAnswer } from "./chat-answers.ts";
import { addRequestTask, putRequestTasks } from "./known-requests.ts";

const LEFT_ANSWER_MS = 10 * 60_000;

export function openRequested(app: Application, command: OpenTask): CommandResult {
  const { sender, task: id } = command;
  if (sender === undefined || app.tx.task(id) !== undefined) return openOrAnswer(app, command);
  const tasks = app.tx.request(sender.digest)?.tasks ?? [];
  const found =
    sender.repeats === true
      ? tasks.at(-1)
      : tasks.find(
          ({ task, isLeft, insteadOf }) =>
            (isLeft === true && isFresh(app, task)) || insteadOf === id,
        );
  const earlier = found === undefined ? undefined : app.tx.task(found.task);
  if (found !== undefined && earlier !== undefined) {
    const { isLeft: _left, ...taken } = found;
    putRequestTasks(
      app,
      sender.digest,
      tasks.with(tasks.indexOf(found), { ...taken, insteadOf: id }),
    );
    return { ...ok, task: earlier.id, conversation: earlier.conversation, status: earlier.status };
  }
  if (!isNext(app, command, sender))
    return refuseCommand(
      "TRIAD_TASK_CONFLICT",
      `task ${sender.follows} is not the newest of its conversation`,
    );
  const result = openOrAnswer(app, command);
  if (result.outcome === "ok" && result.task !== undefined)
    for (const digest of [sender.digest, sender.chat])
      addRequestTask(app, digest, { task: result.task });
  return result;
}

/** Who asks the same again after a cancellation, or long after the answer, wants a new one. */
function isFresh({ tx, at }: Application, id: string): boolean {
  const task = tx.task(id);
  return (
    task !== undefined && task.status !== "cancelled" && at - (task.endedAt ?? at) <= LEFT_ANSWER_MS
  );
}

function isNext(
  { tx }: Application,
  { conversation }: OpenTask,
  { follows }: RequestSender,
): boolean {
  return follows === undefined || tx.task(follows)?.place === tx.conversation(conversation)?.opened;
}

export function noteRequest(
  app: Application,
  { digest, task, isLeft, shown }: NoteRequest,
): CommandResult {
  if (app.tx.task(task) === undefined)
    return refuseCommand("TRIAD_TASK_NOT_FOUND", `no task ${task}`);
  addRequestTask(app, digest, {
    task,
    ...(isLeft ? { isLeft } : {}),
    ...(shown === undefined ? {} : { shown }),
  });
  return { ...ok, task };
}
