/** Replaces what a stored chat has copied from a message that a guardrail has rewritten. */
import { chatTitleOf, type Heard } from "@triad/protocol";
import { putInput } from "../../conversations/input-store.ts";
import { addOriginal } from "../../conversations/redacted-texts.ts";
import { applyRewrite } from "../../records/input-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { findTaskChat, putChat, readChatMessage } from "./chat-store.ts";

/** A chat's first title is the beginning of its first message. */
export function redactTitle(
  app: Application,
  task: TaskRecord,
  original: string,
  text: string,
): void {
  const chat = findTaskChat(app.tx, task);
  if (chat?.title === chatTitleOf(original)) putChat(app, { ...chat, title: chatTitleOf(text) });
}

/**
 * @param task the task that the chat shows
 * @param question the id of the question's part
 */
export function redactReply(
  app: Application,
  task: TaskRecord,
  question: string,
  rewrite: Pick<Heard, "text" | "body">,
): void {
  const message = readChatMessage(app.tx, task.id);
  const { replies = [] } = message;
  const index = replies.findLastIndex((one) => one.question === question && !one.complaint);
  const [reply, input] = [replies[index], app.tx.input(task.id)];
  if (reply === undefined || input === undefined) return;
  app.retain(rewrite.body);
  app.release(reply.body);
  app.tx.put(keys.chatMessage(task.id), {
    ...message,
    replies: replies.with(index, applyRewrite(reply, rewrite)),
  });
  putInput(app, task, addOriginal(app, input, reply));
}
