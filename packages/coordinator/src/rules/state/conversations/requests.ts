/**
 * Deduplicates requests that have no idempotency key. Most client libraries retry after a lost
 * connection, and that must not open a second task. But two people who both send "Hi" need a task
 * each.
 *
 * So tasks are remembered by the digest of their request. An equal request gets the earlier task
 * only if it says that it is a retry (`repeats`), or if the earlier client has disconnected before
 * its answer was complete (`isLeft`). `insteadOf` records that, so that a repeated command gets the
 * same task.
 */
import type { CommandResult, NoteRequest, OpenTask, RequestSender } from "@triad/protocol";
import { type Application, ok, refuseCommand } from "../store/application.ts";
import { openOrAnswer } from "./chat-answers.ts";
import { addRequestTask, putRequestTasks } from "./known-requests.ts";

export const ANSWER_REUSE_MS: number = 10 * 60_000;

export function openRequested(app: Application, command: OpenTask): CommandResult {
  const { sender, task: id } = command;
  if (sender === undefined || app.tx.task(id) !== undefined) return openOrAnswer(app, command);
  const tasks = app.tx.request(sender.digest)?.tasks ?? [];
  const match =
    sender.repeats === true
      ? tasks.at(-1)
      : tasks.find(
          ({ task, isLeft, insteadOf }) =>
            (isLeft === true && isReusable(app, task)) || insteadOf === id,
        );
  const earlier = match === undefined ? undefined : app.tx.task(match.task);
  if (match !== undefined && earlier !== undefined) {
    const { isLeft: _left, ...entry } = match;
    putRequestTasks(
      app,
      sender.digest,
      tasks.with(tasks.indexOf(match), { ...entry, insteadOf: id }),
    );
    return { ...ok, task: earlier.id, conversation: earlier.conversation, status: earlier.status };
  }
  if (!followsNewestTask(app, command, sender))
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

/** After a cancellation, or long after the answer, an equal request is meant as a new one. */
function isReusable({ tx, at }: Application, id: string): boolean {
  const task = tx.task(id);
  return (
    task !== undefined &&
    task.status !== "cancelled" &&
    at - (task.endedAt ?? at) <= ANSWER_REUSE_MS
  );
}

function followsNewestTask(
  { tx }: Application,
  { conversation }: OpenTask,
  { follows }: RequestSender,
): boolean {
  return follows === undefined || tx.task(follows)?.place === tx.conversation(conversation)?.opened;
}

/**
 * Records a task under any digest, so that every coordinator can find it. Protocol adapters may
 * store a string of their own with it, in `shown`.
 */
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
