/**
 * What a step records so that its replay can cope with an edit of its code: the random values that
 * the code has drawn, and the details of a *stop*. A step stops and asks an operator when its code
 * no longer fits its recorded calls.
 */
import { z } from "zod";
import * as limits from "../limits.ts";
import { list, optional, type Shape, text, whole } from "../wire/schema-parts.ts";
import { seqSchema } from "./result-order.ts";
import { taskErrorSchema } from "./task.ts";

/** The most runs that are recorded with one call. Further runs are recorded with the next call. */
export const DRAW_RUNS_MAX = 256;

const drawRun = z.object({ path: text(64), from: whole, count: whole, after: seqSchema });
/** Random values that the code drew in a row, on one path of calls and after one result. */
export interface DrawRun extends Shape<typeof drawRun> {}
export const drawsSchema = list(drawRun, DRAW_RUNS_MAX);

/** Marks the question with which a step stops, because its code no longer fits its records. */
export const stopSchema = z.object({
  /** The number of the record that does not fit. */
  recorded: optional(whole),
  /** The call that the code makes now, with the beginning of its input. */
  call: optional(
    z.object({ name: text(limits.NAME_LENGTH_MAX), arguments: text(limits.INPUT_SHOWN_BYTES_MAX) }),
  ),
  /** The fields of a typed input that the new schema would change, as JSON. */
  input: optional(
    z.object({
      recorded: text(limits.INPUT_SHOWN_BYTES_MAX),
      current: text(limits.INPUT_SHOWN_BYTES_MAX),
    }),
  ),
  /** What the code has thrown. */
  error: optional(taskErrorSchema),
});

/** The name of the note that holds the result of `turn.patched`. Its input is the patch's name. */
export const PATCHED_NOTE = "turn.patched";

/** A call's fingerprint (`like`) has this many characters of the version that has made the call. */
export const SHORT_VERSION_LENGTH = 4;
const VERSION_OFFSET = 28;

/** Empty if the fingerprint has no version. effect-matcher.ts of the worker describes its format. */
export const readShortVersion = (like: string): string =>
  like.slice(VERSION_OFFSET, VERSION_OFFSET + SHORT_VERSION_LENGTH);

export const taskPatchesSchema = z.object({
  /** The results of `turn.patched` so far, by the `inputDigest` of their notes. */
  results: z.record(z.string(), z.boolean()),
  /** The short versions of the code that has run other steps. */
  versions: z.array(z.string()),
});
/** What `turn.patched` must know of the rest of a task, including its callers and subagents. */
export interface TaskPatches extends Shape<typeof taskPatchesSchema> {}
