/**
 * Most chat protocols have no idempotency key, so a repeated request is recognised by its digest.
 *
 * For example, a client sends "Book a room", gets task A, and loses its connection. `NoteRequest`
 * records that with `isLeft: true`. The client sends the same request again. Its `RequestSender`
 * has the same digest, so it gets task A, and no second room is booked. Had the first answer been
 * complete, the second request would have opened a new task.
 */
import { z } from "zod";
import { SEEN_QUESTIONS_MAX } from "../internal-limits.ts";
import { OTHER_VERSIONS_MAX, SHOWN_LENGTH_MAX } from "../limits.ts";
import { id, list, optional, type Shape, text } from "../wire/schema-parts.ts";
import { chatPlaceSchema } from "./chats.ts";

/** SHA-256 in hex. */
const digest = text(64);

export const sender = z.object({
  /** Digest of the whole request and its sender. */
  digest,
  /**
   * Digest of the sender and the messages so far. The chat's next message finds this task by it.
   */
  chat: digest,
  /**
   * The sender says that it repeats an earlier request. It gets the latest task of that request.
   */
  repeats: optional(z.literal(true)),
  /**
   * The new task must directly follow this task in its conversation. Otherwise it is rejected with
   * TRIAD_TASK_CONFLICT.
   */
  follows: optional(id),
  /**
   * The ids of the open `inChat` questions that the sender has seen. The message answers no other.
   * Absent if the protocol can't tell.
   */
  seenQuestions: optional(list(text(512), SEEN_QUESTIONS_MAX)),
  /** The task is a message of a stored chat. */
  place: optional(chatPlaceSchema),
  /** The user asks for another answer than this task's. */
  regenerates: optional(id),
  /** Tasks of other versions of the chat. */
  otherVersions: optional(
    z.object({
      /** The new message replaces these tasks. They are cancelled in this order. */
      replaced: list(id, OTHER_VERSIONS_MAX),
      /** The model is told which calls these tasks have made. The newest task comes first. */
      reported: list(id, OTHER_VERSIONS_MAX),
    }),
  ),
});
/**
 * A request without an idempotency key. If an equal one lost its connection before the answer was
 * complete, this one gets its task.
 */
export interface RequestSender extends Shape<typeof sender> {}

export const noteRequest = z.object({
  type: z.literal("NoteRequest"),
  digest,
  task: id,
  /** The connection broke before the answer was complete. */
  isLeft: z.boolean(),
  /** The text that the client has received. It is used if the next request brings no history. */
  shown: optional(text(SHOWN_LENGTH_MAX)),
});
/** Notes the task that a request got. See RequestSender. */
export interface NoteRequest extends Shape<typeof noteRequest> {}
