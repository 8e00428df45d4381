/**
 * Lets a model write the title of a stored chat, once, after the chat's first answer. Like a score,
 * the title is produced by a task of the built-in scoring agent (scoring.ts).
 */
import { chatTitleOf, SCORING_AGENT } from "@triad/protocol";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { findTaskChat, putChat, readChatMessage } from "./chat-store.ts";

/**
 * Starts to generate a title, if the team wants titles and the task's chat has none yet.
 * @param openTitleTask opens the task that writes the title, and returns its id. It returns
 * undefined if too many scoring tasks are open, and the chat's next answer then tries again
 */
export function beginTitle(
  app: Application,
  task: TaskRecord,
  openTitleTask: () => string | undefined,
): void {
  const { tx } = app;
  if (task.chat === undefined || task.status !== "completed" || task.refusal !== undefined) return;
  if (tx.team()?.chats?.title !== true || tx.agent(SCORING_AGENT) === undefined) return;
  const chat = findTaskChat(tx, task);
  const titling = chat === undefined || chat.titledBy !== undefined ? undefined : openTitleTask();
  if (chat === undefined || titling === undefined) return;
  tx.put(keys.chatMessage(task.id), { ...readChatMessage(tx, task.id), titling });
  putChat(app, { ...chat, titledBy: "pending" });
}

/**
 * Stores the output of an ended title task. If the model has failed, the title from the chat's
 * first words stays. A title that a person gave meanwhile stays too.
 */
export function storeGeneratedTitle(
  app: Application,
  { output }: TaskRecord,
  answeredTaskId: string,
): void {
  const chat = findTaskChat(app.tx, app.tx.task(answeredTaskId));
  if (chat?.titledBy !== "pending") return;
  putChat(app, {
    ...chat,
    title: chatTitleOf(typeof output === "string" ? output : "") || chat.title,
    titledBy: "model",
  });
}
