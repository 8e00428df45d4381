/**
 * The commands and messages that upload, read and delete files. A file's bytes are an *object* in
 * the file store.
 *
 * The log records an object's name before the first byte is written, and keeps the name until the
 * object has been deleted. So a crash never leaves an orphaned object.
 */
import { z } from "zod";
import * as limits from "../limits.ts";
import {
  bytesMax,
  id,
  list,
  optional,
  type Shape,
  text,
  token,
  whole,
} from "../wire/schema-parts.ts";

const fileName = text(256);
const fileType = text(128);

export const fileSchema = z.object({ id, name: fileName, type: fileType, bytes: whole });

export const answerFiles = list(fileSchema, limits.FILES_MAX);

/** The files of a request. The state knows their types and sizes. */
export const namedFiles = list(z.object({ id, name: fileName }), limits.FILES_MAX, 1);

/** `by`: the coordinator that writes the object. */
export const beginUpload = z.object({
  type: z.literal("BeginUpload"),
  object: token,
  by: token,
  space: text(limits.SPACE_LENGTH_MAX),
});
export interface BeginUpload extends Shape<typeof beginUpload> {}

/**
 * `made` is set if a task has created the file. With `attach`, the file is attached to the task's
 * answer: with `atCommit` only if the step commits it, and otherwise at once.
 */
export const addFile = z.object({
  type: z.literal("AddFile"),
  object: token,
  file: fileSchema,
  /** An earlier object with the same bytes, which the store has lost. Only that one is replaced. */
  replaces: optional(token),
  /** The user who has uploaded the file with the permission `chat`. */
  user: optional(text(limits.NAME_LENGTH_MAX)),
  made: optional(z.object({ task: id, attach: z.boolean(), atCommit: optional(z.literal(true)) })),
});
/** Makes an object a file, once the object has been written completely. */
export interface AddFile extends Shape<typeof addFile> {}

export const dropObjects = z.object({
  type: z.literal("DropObjects"),
  objects: list(token, limits.OBJECTS_DROPPED_MAX, 1),
  abandoned: z.boolean(),
});
/**
 * With `abandoned`, the uploads of these objects have failed, so the objects become garbage.
 * Without it, the command confirms that these garbage objects were deleted from the store.
 */
export interface DropObjects extends Shape<typeof dropObjects> {}

/** A backup copies files, so retention removes none for RETENTION_PAUSE_MS. */
export const pauseRetention = z.object({ type: z.literal("PauseRetention") });

const part = bytesMax(limits.FILE_PART_BYTES);

/** A step reads a part of a file of its conversation. */
export const readFile = z.object({ kind: z.literal("readFile"), task: id, file: id, from: whole });
export interface ReadFile extends Shape<typeof readFile> {}

/** `total` is the size of the whole file. */
export const filePart = z.object({
  kind: z.literal("filePart"),
  bytes: part,
  type: fileType,
  total: whole,
});

/**
 * A step stores a file in parts, which must all go to the same coordinator. From the second part
 * on, `at` names that coordinator.
 */
export const writeFile = z.object({
  kind: z.literal("writeFile"),
  task: id,
  upload: token,
  at: optional(token),
  from: whole,
  bytes: part,
  isLast: z.boolean(),
  name: fileName,
  attach: z.boolean(),
  /** See AddFile. */
  atCommit: optional(z.literal(true)),
});
export interface WriteFile extends Shape<typeof writeFile> {}

export const fileWritten = z.object({
  kind: z.literal("fileWritten"),
  at: token,
  file: optional(fileSchema),
});
