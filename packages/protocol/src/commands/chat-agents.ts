/** The requests and the approvals of chat agents. */

import { z } from "zod";
import * as limits from "../limits.ts";
import { storedBodySchema } from "../wire/body.ts";
import { id, list, optional, type Shape, text, whole } from "../wire/schema-parts.ts";

/** SHA-256 in hex. */
const digest = text(64);
const inline = text(limits.INLINE_BODY_BYTES_MAX);

/** A request's `body`, its messages and their pictures are its pieces. */
export const CHAT_PIECES_MAX = 8_192;
/** The size of the requests that the leader expects one worker to keep. */
export const CHATS_KEPT_BYTES_MAX: number = 32 * 1024 * 1024;
/** Of one answer, and of the open ones in one request. */
export const CHAT_APPROVALS_MAX = 1_024;
/** The name of the notes that hold an answer's chunks. */
export const CHAT_ANSWER_NOTE = "chat.answer";
/** If a tool has written chunks for the page, its recorded result has this field beside `output`. */
export const TOOL_CHUNKS_FIELD = "triad:chunks";

/** Pieces that no earlier request of the chat had, one after the other. */
const pack = z.object({
  /** Empty if there is a `body`. */
  text: inline,
  body: optional(storedBodySchema),
  /** `DIGEST:LENGTH` of each piece, with spaces between them. */
  index: text(32 * CHAT_PIECES_MAX),
});

const span = z.object({ place: whole, pack: whole, from: whole, to: whole });
/** A part of a pack of the conversation's task at `place`. 0 is the request's own task. */
export interface ChatSpan extends Shape<typeof span> {}

export const chatRequestSchema = z.object({
  packs: list(pack, 64),
  /** Together they are lines of JSON: first the `body`, then each message. */
  spans: list(span, CHAT_PIECES_MAX),
  /** The keys of the approvals that its messages leave open or grant, and of those they deny. */
  kept: list(digest, CHAT_APPROVALS_MAX),
  denied: list(digest, CHAT_APPROVALS_MAX),
});
export interface ChatAgentRequest extends Shape<typeof chatRequestSchema> {}

/** The same request for a worker: the chat's id, and the text of each span. */
export const chatDispatchSchema = z.object({
  id: text(limits.CHAT_ID_LENGTH_MAX),
  spans: list(
    z.union([inline, z.object({ body: storedBodySchema, from: whole, to: whole })]),
    CHAT_PIECES_MAX,
  ),
});

/**
 * The spans that a dispatch leaves out, because the one with `fence` has brought them. Each run is
 * a range of that request's spans, and belongs before the sent span at the position `at`.
 */
export const keptSpansSchema = z.object({
  fence: whole,
  runs: list(z.object({ at: whole, from: whole, to: whole }), CHAT_PIECES_MAX),
});

export const chatApproval = z.object({
  type: z.literal("ChatApproval"),
  task: id,
  step: whole,
  member: whole.max(limits.ENSEMBLE_MAX),
  fence: whole,
  /** Tells the commands of one fence apart. */
  n: whole,
  /** `ask` comes before the page gets the question, and `use` before the tool runs. */
  action: z.enum(["ask", "use"]),
  /** See `nameApproval`. */
  key: digest,
  /** Of the agent, the tool and its input. */
  call: digest,
  /** The `inputDigest` of the effect with which this task would run the tool. */
  effect: digest,
});
export interface ChatApproval extends Shape<typeof chatApproval> {}

/** The hash of this text is an approval's key. So it holds in all chats of one person. */
export const nameApproval = (
  space: string,
  user: string | undefined,
  approvalId: string,
  toolCallId: string,
): string => JSON.stringify([space, user ?? null, approvalId, toolCallId]);
