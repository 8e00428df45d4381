/**
 * Commands and messages about files.
 *
 * The log has an object's name before the store has any of its bytes, and until the store has none.
 * So no crash leaves an object that nobody knows.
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
 * `task` has made the file. With `attach`, the file is for its answer: with `atCommit` only if its
 * step commits it, and otherwise at once.
 */
export const addFile = z.object({
  type: z.literal("AddFile"),
  object: token,
  file: fileSchema,
  /** The object that had these bytes, and that the store has lost. Any other one stays. */
  replaces: optional(token),
  /** The person who has uploaded it with the right `chat`. */
  user: optional(text(limits.NAME_LENGTH_MAX)),
  made: optional(z.object({ task: id, attach: z.boolean(), atCommit: optional(z.literal(true)) })),
});
/** The object is whole. */
export interface AddFile extends Shape<typeof addFile> {}

export const dropObjects = z.object({
  type: z.literal("DropObjects"),
  objects: list(token, limits.OBJECTS_DROPPED_MAX, 1),
  abandoned: z.boolean(),
});
/**
 * With `abandoned`, these uploads have failed, and their objects are garbage. Otherwise the store
 * no longer has this garbage.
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

/** A step stores a file in parts, all at one coordinator. `at` names it from the second part on. */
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
