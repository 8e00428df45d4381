/** The commands about stored chats. */

import { z } from "zod";
import { who } from "../api/access.ts";
import { historyShapeSchema } from "../conversation/hidden-events.ts";
import * as limits from "../limits.ts";
import { storedBodySchema } from "../wire/body.ts";
import { id, list, optional, type Shape, text, whole } from "../wire/schema-parts.ts";

/** SHA-256 in hex. */
const digest = text(64);
const messageId = text(limits.CHAT_ID_LENGTH_MAX);
/** A page's message as JSON, without its texts and without the bytes of its files. */
const form = text(limits.CHAT_FORM_BYTES_MAX);

export const chatSettingsSchema = z.object({
  /** How long a chat stays after its last message. Default: as long as a task. */
  retentionMs: optional(whole.min(1)),
  /** A model writes each chat's title. */
  title: optional(z.literal(true)),
});
export interface ChatSettings extends Shape<typeof chatSettingsSchema> {}

export const chatPlaceSchema = z.object({
  /** Digest of the chat's id and its person. */
  key: digest,
  /** Digest of its person, who has a list of chats. */
  list: digest,
  /** As the page names it. */
  id: messageId,
  /** For a new chat. */
  title: text(limits.CHAT_TITLE_LENGTH_MAX),
  /**
   * The chat's head as the sender knew it. Absent if there was no chat. If it has changed, the task
   * is refused with TRIAD_TASK_CONFLICT.
   */
  head: optional(id),
  message: messageId,
  form,
  /** Set if a route's messages are the history. */
  shape: optional(historyShapeSchema),
  /** What the person is told before the answer. */
  notice: optional(text(1_000)),
  /**
   * The task begins a conversation that goes on after this task of another one, with that one's
   * first `events`, and with its facts of that time.
   */
  after: optional(
    z.object({ task: id, events: whole, lastAgent: optional(text(limits.NAME_LENGTH_MAX)) }),
  ),
});
/** Where a new task stands in a stored chat. */
export interface ChatPlace extends Shape<typeof chatPlaceSchema> {}

const chatReply = z.object({
  message: messageId,
  form,
  text: text(limits.INLINE_BODY_BYTES_MAX),
  /** The whole text, if `text` is only its beginning. */
  body: optional(storedBodySchema),
  /** The id of the question's part. */
  question: text(1_000),
  /** Why it was not taken as the answer. */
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
  /** The page gets this task's answer again as one message, after the notice. */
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
 * A chat that its page has kept so far becomes a stored one, with the conversation of this task.
 */
export interface AdoptChat extends Shape<typeof adoptChat> {}

/** Empty for the whole cluster. */
const space = text(limits.SPACE_LENGTH_MAX);

export const removeChats = z.object({
  type: z.literal("RemoveChats"),
  chats: list(digest, limits.CHATS_REMOVED_MAX),
  usedBefore: whole,
  space,
  who,
});
/** Removes those of the chats that rest, and were last used before this time. */
export interface RemoveChats extends Shape<typeof removeChats> {}

/** Only for the audit log. */
export const noteExport = z.object({ type: z.literal("NoteExport"), space, who });
