/**
 * Implements `chats.resume` for a chat agent: chooses the request whose answer the browser gets
 * again, and streams that answer.
 */
import type { AdapterCall } from "../../../api/http/routes/protocol-routes.ts";
import { readMessagesBackwards } from "../../../api/views/request-messages.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { PartPorts } from "../../parts/task-parts.ts";
import type { StoredChat } from "../stored/stored-chat.ts";
import { sendAnswer } from "./answer-events.ts";
import { replayContinuedMessage } from "./continued-message.ts";

/**
 * After an approval or a browser tool's result, the answer to a user's message continues in a later
 * request. Returns the task of the newest such request, or undefined if there is none.
 * @param userMessageId the id of the user's message
 * @param originalTask the task whose request ended with that message. It is undefined if Triad has only
 *   seen the continuation, as in a chat that began before the application moved to Triad
 */
export async function findContinuation(
  ports: PartPorts,
  chat: StoredChat,
  userMessageId: string,
  originalTask: TaskRecord | undefined,
): Promise<TaskRecord | undefined> {
  const latest = chat.latest();
  const later = originalTask
    ? latest.filter(({ place }) => place > originalTask.place)
    : latest.slice(-1);
  for (const task of later.toReversed()) {
    if (task.isForChatAgent && (await readLastUserMessageId(ports, task)) === userMessageId) {
      return task;
    }
  }
  return undefined;
}

async function readLastUserMessageId(
  ports: PartPorts,
  task: TaskRecord,
): Promise<string | undefined> {
  for await (const { id, role } of readMessagesBackwards(ports, task)) {
    if (role === "user") {
      return id;
    }
  }
  return undefined;
}

/** @param hasAnswerTo whether the browser has asked for this answer with `answerTo` */
export async function resumeAnswer(
  ports: PartPorts,
  call: AdapterCall,
  task: TaskRecord,
  hasAnswerTo: boolean,
): Promise<void> {
  // Without `answerTo`, the browser may already show this finished answer, or be waiting for a
  // later one.
  const isUnwanted = task.phase === "ended" && !hasAnswerTo;
  // A stopped answer has no record of its chunks.
  if (isUnwanted || (task.undoing ?? task).status === "cancelled") {
    await call.reply.code(204).send();
    return;
  }
  call.reply.raw.setHeader("triad-whole-message", "true");
  await sendAnswer(ports, call, task.id, await replayContinuedMessage(ports, task));
}
