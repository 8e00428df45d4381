/**
 * The schemas for chat agents (`defineChatAgent`): how their requests are stored, and the command
 * that records their tool approvals.
 *
 * Each request contains all messages of the chat, so storing every request whole would repeat most
 * of the data. A request is therefore split into *pieces*. Only the new pieces are stored, in a
 * *pack*, and the request becomes a list of *spans* that point into its own and earlier packs.
 */

import { z } from "zod";
import * as limits from "../limits.ts";
import { storedBodySchema } from "../wire/body.ts";
import { id, list, optional, type Shape, text, whole } from "../wire/schema-parts.ts";

/** SHA-256 in hex. */
const digest = text(64);
const inline = text(limits.INLINE_BODY_BYTES_MAX);

/** The most pieces in one request. A piece is the request's `body`, a message or a picture. */
export const CHAT_PIECES_MAX = 8_192;
/** The size of the requests that the leader expects one worker to keep. */
export const CHATS_KEPT_BYTES_MAX: number = 32 * 1024 * 1024;
/** The most approvals in one answer, and the most open approvals in one request. */
export const CHAT_APPROVALS_MAX = 1_024;
/** The name of the notes that hold an answer's chunks. */
export const CHAT_ANSWER_NOTE = "chat.answer";
/** The note with which a run records that its stream has ended with an error, after `onFinish`. */
export const CHAT_END_NOTE = "chat.end";
/** How often a stopped run reports that it is still saving its answer. */
export const STOP_REPORT_MS = 1_000;
/**
 * If a tool has written chunks for the browser, its recorded result has this field beside `output`.
 */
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
/**
 * A range within a pack. `place` is the position, in the conversation, of the task that has the
 * pack. 0 means the request's own task.
 */
export interface ChatSpan extends Shape<typeof span> {}

export const chatRequestSchema = z.object({
  packs: list(pack, 64),
  /** Concatenated, the spans give lines of JSON: first the `body`, then each message. */
  spans: list(span, CHAT_PIECES_MAX),
  /**
   * The keys of the approvals that the messages leave open or grant (`kept`), or deny (`denied`).
   */
  kept: list(digest, CHAT_APPROVALS_MAX),
  denied: list(digest, CHAT_APPROVALS_MAX),
});
export interface ChatAgentRequest extends Shape<typeof chatRequestSchema> {}

/** The request in the form that a worker gets: the chat's id, and the text of each span. */
export const chatDispatchSchema = z.object({
  id: text(limits.CHAT_ID_LENGTH_MAX),
  spans: list(
    z.union([inline, z.object({ body: storedBodySchema, from: whole, to: whole })]),
    CHAT_PIECES_MAX,
  ),
});

/**
 * The spans that a dispatch leaves out, because the worker already got them in the dispatch with
 * `fence`. Each run is a range of that earlier request's spans. The worker inserts the run before
 * the sent span at the position `at`.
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
  /** Numbers the commands that are sent under one fence. */
  n: whole,
  /** `ask` is sent before the browser gets the question, and `use` before the tool runs. */
  action: z.enum(["ask", "use"]),
  /** See `nameApproval`. */
  key: digest,
  /** A digest of the agent, the tool and the tool's input. */
  call: digest,
  /** The `inputDigest` of the effect with which this task would run the tool. */
  effect: digest,
});
export interface ChatApproval extends Shape<typeof chatApproval> {}

export const chatStopped = z.object({
  type: z.literal("ChatStopped"),
  task: id,
  /** The fence that the run had when it was stopped. */
  fence: whole,
  /** Numbers the reports of this run. */
  n: whole,
  /** In the first report: what the run has streamed and used beyond its records. */
  cutOff: optional(inline),
  /** In the last report: the answer is saved, so it needs no replay. */
  isDone: optional(z.literal(true)),
});
/** Says that a stopped run is saving and billing its answer. From level 11 on. */
export interface ChatStopped extends Shape<typeof chatStopped> {}

/** The tokens that one subagent of a chat agent has used of one model, with its own subagents. */
export const calledUsageSchema = z.object({
  task: id,
  model: text(512),
  tokensIn: whole,
  tokensOut: whole,
});
export interface CalledUsage extends Shape<typeof calledUsageSchema> {}

/**
 * Returns the text whose hash is an approval's key. The text names no chat, so the key is the same
 * in all chats of one person.
 */
export const nameApproval = (
  space: string,
  user: string | undefined,
  approvalId: string,
  toolCallId: string,
): string => JSON.stringify([space, user ?? null, approvalId, toolCallId]);
