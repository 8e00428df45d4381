/**
 * The commands and messages for a team's memory of its users: the facts about each user, and their
 * earlier messages with the answers (*exchanges*).
 *
 * A step also uses the request `readMemory` for several other reads of the state.
 */
import { z } from "zod";
import { who } from "../api/access.ts";
import {
  OPEN_CALLS_MAX,
  openCallSchema,
  openCallStateSchema,
} from "../conversation/interrupted-calls.ts";
import { omittedCallsQuerySchema, omittedCallsSchema } from "../conversation/omitted-calls.ts";
import * as limits from "../limits.ts";
import { outcomeSchema } from "../tasks/effects.ts";
import { lessonQuerySchema, nearLessonsSchema } from "../wire/near-lessons.ts";
import {
  factsDeltaSchema,
  id,
  list,
  optional,
  type Shape,
  text,
  whole,
} from "../wire/schema-parts.ts";

const name = text(limits.NAME_LENGTH_MAX);
const person = { space: text(limits.SPACE_LENGTH_MAX), user: name.min(1), who };

export const setUserFacts = z.object({
  type: z.literal("SetUserFacts"),
  ...person,
  facts: factsDeltaSchema,
});
/** A person corrects what is known about a user. */
export interface SetUserFacts extends Shape<typeof setUserFacts> {}

export const forgetUser = z.object({ type: z.literal("ForgetUser"), ...person });
/** Removes a user's facts and remembered messages. */
export interface ForgetUser extends Shape<typeof forgetUser> {}

export const forgetUploads = z.object({
  type: z.literal("ForgetUploads"),
  ...person,
  files: list(id, limits.FILE_PAGE_MAX),
});
/** Removes those of a user's uploads that no task has used. */
export interface ForgetUploads extends Shape<typeof forgetUploads> {}

export const userFactHistorySchema = z.object({
  /** The facts at the conversation's first step. */
  first: factsDeltaSchema,
  /** The new and changed facts, oldest first. `after` is the last event before they arrived. */
  later: z.array(z.object({ after: whole, facts: factsDeltaSchema })),
});
/** A user's facts as they have reached a conversation, without those that were deleted since. */
export interface UserFactHistory extends Shape<typeof userFactHistorySchema> {}

const rememberedText = text(limits.REMEMBERED_LENGTH_MAX);
/** `n` counts from 1 for each user. */
const exchange = z.object({
  n: whole,
  conversation: id,
  task: id,
  at: whole,
  input: rememberedText,
  agent: name,
  output: rememberedText,
});
/** A user's message and the answer to it. */
export interface Exchange extends Shape<typeof exchange> {}

/**
 * A step reads the exchanges of its task's user, newest first, below the number `before`. If one of
 * the optional fields is set, the request reads what that field describes instead of exchanges.
 */
export const readMemory = z.object({
  kind: z.literal("readMemory"),
  task: id,
  before: whole,
  most: whole,
  /** Reads the result of a call outside this step that has this digest, or the key of effect `n`. */
  equalCall: optional(
    z.object({ digest: text(64), step: whole, member: whole, n: optional(whole) }),
  ),
  /** Reads the routing feedback (`lessons`) that the router has collected. */
  lessons: optional(lessonQuerySchema),
  /** Reads whether the task has ended. */
  taskEnd: optional(z.literal(true)),
  /** Reads the calls that a shortened history leaves out. */
  omittedCalls: optional(omittedCallsQuerySchema),
  /** Reads what became of these tool calls of a chat agent. */
  openCalls: optional(list(openCallSchema, OPEN_CALLS_MAX)),
});
export interface ReadMemory extends Shape<typeof readMemory> {}

/** The reply to `readMemory`. `exchanges` is empty if there are no more. */
export const memoryPage = z.object({
  kind: z.literal("memory"),
  exchanges: list(exchange, limits.EXCHANGES_MAX),
  /**
   * When the task's conversation began. An older exchange with its id is from an earlier
   * conversation, which retention has removed.
   */
  begunAt: optional(whole),
  /** For `equalCall`, if such a call is done. */
  outcome: optional(outcomeSchema),
  /** For `equalCall`, if another step is making such a call. */
  isRunning: optional(z.literal(true)),
  /** For `equalCall`, if no such call stands in the way of a new one. */
  isFree: optional(z.literal(true)),
  /** For `taskEnd`. */
  hasEnded: optional(z.boolean()),
  /** For `taskEnd`, if the task was cancelled or has failed, and its work is being undone. */
  isUndoing: optional(z.literal(true)),
  omittedCalls: optional(omittedCallsSchema),
  /** For `openCalls`, in their order. It may end early. */
  openCalls: optional(list(openCallStateSchema, OPEN_CALLS_MAX)),
  lessons: optional(list(nearLessonsSchema, limits.COMPARED_AGENTS_MAX)),
});
