/**
 * The commands that change stored chats. A stored chat is one whose messages, title and branches
 * the cluster keeps, so that the browser does not have to.
 */

import { z } from "zod";
import { who } from "../api/access.ts";
import { historyShapeSchema } from "../conversation/hidden-events.ts";
import * as limits from "../limits.ts";
import { storedBodySchema } from "../wire/body.ts";
import { id, list, optional, type Shape, text, whole } from "../wire/schema-parts.ts";

/** SHA-256 in hex. */
const digest = text(64);
const messageId = text(limits.CHAT_ID_LENGTH_MAX);
/** A message of the chat UI as JSON, without its texts and without the bytes of its files. */
const form = text(limits.CHAT_FORM_BYTES_MAX);

export const chatSettingsSchema = z.object({
  /** How long a chat stays after its last message. Default: as long as a task. */
  retentionMs: optional(whole.min(1)),
  /** A model writes each chat's title. */
  title: optional(z.literal(true)),
});
export interface ChatSettings extends Shape<typeof chatSettingsSchema> {}

export const chatPlaceSchema = z.object({
  /** A digest of the chat's id and its owner. */
  key: digest,
  /** A digest of the owner. It identifies the owner's list of chats. */
  list: digest,
  /** The chat's id in the browser. */
  id: messageId,
  /** The title, if the chat is new. */
  title: text(limits.CHAT_TITLE_LENGTH_MAX),
  /**
   * The chat's head (the task that ends the shown branch) as the sender knew it. Absent if there
   * was no chat. If the head has changed, the task is rejected with TRIAD_TASK_CONFLICT.
   */
  head: optional(id),
  message: messageId,
  form,
  /** Set if the history is the list of messages that the application's route has passed. */
  shape: optional(historyShapeSchema),
  /** A text that the user sees before the answer. */
  notice: optional(text(1_000)),
  /**
   * Set if the task begins a new conversation that branches off another one after `task`. The new
   * conversation gets the first `events` events of the other one, and its facts of that time.
   */
  after: optional(
    z.object({ task: id, events: whole, lastAgent: optional(text(limits.NAME_LENGTH_MAX)) }),
  ),
});
/** The position of a new task in a stored chat. */
export interface ChatPlace extends Shape<typeof chatPlaceSchema> {}

const chatReply = z.object({
  message: messageId,
  form,
  text: text(limits.INLINE_BODY_BYTES_MAX),
  /** The whole text, if `text` is only its beginning. */
  body: optional(storedBodySchema),
  /** The id of the question's part. */
  question: text(1_000),
  /** Why the message was not accepted as the answer. */
  complaint: optional(text(limits.QUESTION_LENGTH_MAX)),
});
/** A message that a person has typed while a question was open. It opens no task. */
export interface ChatReply extends Shape<typeof chatReply> {}

export const changeChat = z.object({
  type: z.literal("ChangeChat"),
  chat: digest,
  title: optional(text(limits.CHAT_TITLE_LENGTH_MAX)),
  archived: optional(z.boolean()),
  /** JSON. */
  metadata: optional(text(limits.CHAT_FORM_BYTES_MAX)),
  /** The task that ends the shown branch. */
  head: optional(id),
  /** The browser gets this task's answer again as one message, after the text `notice`. */
  shownAgain: optional(z.object({ task: id, notice: optional(text(1_000)) })),
  reply: optional(z.object({ task: id, ...chatReply.shape })),
});
export interface ChangeChat extends Shape<typeof changeChat> {}

export const adoptChat = z.object({
  type: z.literal("AdoptChat"),
  ...chatPlaceSchema.pick({ key: true, list: true, id: true, title: true }).shape,
  task: id,
});
/**
 * Turns a chat that the browser has kept so far into a stored chat, with the conversation of
 * `task`.
 */
export interface AdoptChat extends Shape<typeof adoptChat> {}

/** The tenant. Empty for the whole cluster. */
const space = text(limits.SPACE_LENGTH_MAX);

export const removeChats = z.object({
  type: z.literal("RemoveChats"),
  chats: list(digest, limits.CHATS_REMOVED_MAX),
  usedBefore: whole,
  space,
  who,
});
/** Removes those of the `chats` that are idle, and were last used before `usedBefore`. */
export interface RemoveChats extends Shape<typeof removeChats> {}

/** Writes an export of chats into the audit log, and changes nothing else. */
export const noteExport = z.object({ type: z.literal("NoteExport"), space, who });
