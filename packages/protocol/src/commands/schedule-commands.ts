/**
 * The commands about schedules, which open a task at the times of a cron expression. Each such time
 * is called a slot. The leader computes the slots and writes them into the commands, so that
 * applying the log does not depend on a machine's time zone data.
 */
import { z } from "zod";
import { who } from "../api/access.ts";
import * as limits from "../limits.ts";
import { id, optional, type Shape, text, whole } from "../wire/schema-parts.ts";
import { assign, digest, name, textVector } from "./command-fields.ts";
import { taskOrder } from "./task-commands.ts";

export const addSchedule = z.object({
  type: z.literal("AddSchedule"),
  schedule: id,
  /** The digest of the request, which tells a repetition from another schedule with this id. */
  requestDigest: digest,
  /** Five fields: minute, hour, day of the month, month, day of the week. */
  cron: text(limits.CRON_LENGTH_MAX),
  /** A time zone, such as Europe/Berlin. */
  zone: name,
  /** The conversation of all its tasks. If absent, each task has its own. */
  conversation: optional(id),
  /** What each of its tasks is to do. */
  order: taskOrder,
  /** The log time of the first slot. Set by the leader, and absent if there is no slot. */
  nextAt: optional(whole),
  who,
  /** Replaces an existing schedule with the same id. */
  replace: optional(z.literal(true)),
});
/** Creates a schedule. */
export interface AddSchedule extends Shape<typeof addSchedule> {}

export const removeSchedule = z.object({ type: z.literal("RemoveSchedule"), schedule: id, who });
/** Deletes a schedule, so that it opens no more tasks. */
export interface RemoveSchedule extends Shape<typeof removeSchedule> {}

export const startSlot = z.object({
  type: z.literal("StartSlot"),
  schedule: id,
  /**
   * The schedule's `requestDigest` as the leader knew it. The command is ignored if the schedule
   * has been replaced since.
   */
  of: optional(digest),
  /**
   * The schedule's next slot as the leader knew it. The command is ignored if that has changed, so
   * no slot opens two tasks.
   */
  from: whole,
  /** The latest slot that has come: `from`, or a later one if there was no leader for a while. */
  slot: whole,
  /** The slots that were missed before `slot`: how many, and the last one. They open no task. */
  passed: optional(z.object({ count: whole, last: whole })),
  /** The next slot after `slot`. Absent if there is none. */
  nextAt: optional(whole),
  /** The id of the new task, and the embedding of its input, as in `OpenTask`. */
  task: id,
  embedding: optional(textVector),
  assign,
});
/** Opens the task of a slot whose time has come. Proposed by the leader. */
export interface StartSlot extends Shape<typeof startSlot> {}
