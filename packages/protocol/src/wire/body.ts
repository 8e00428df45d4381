/**
 * Defines *bodies*: texts that are too large for the log. A body is cut into chunks, which the
 * coordinators store by their hash, and the log holds only a reference. The SHA-256 function is
 * passed in, because this package also runs in browsers.
 *
 * - A reference enters the log only after a majority has all its chunks on disk.
 * - The same text has the same reference, because chunks have a fixed size and are named by their
 *   hashes.
 * - B3: Each chunk and the whole text are checked before anyone sees them.
 */
import { z } from "zod";
import { BODY_BYTES_MAX, BODY_HEAD_LENGTH, CHUNK_BYTES_MAX } from "../limits.ts";
import { list, type Shape, text } from "./schema-parts.ts";

/** Returns SHA-256 as lower-case hex. */
export type BodyHash = (bytes: Uint8Array) => string;

/** Number of chunks of a text with this many bytes. */
export function chunkCount(bytes: number): number {
  return Math.ceil(bytes / CHUNK_BYTES_MAX);
}

export const hashSchema = z.string().regex(/^[0-9a-f]{64}$/, "not a SHA-256");
const stored = z.object({
  /** SHA-256 of the full text in UTF-8. */
  ref: hashSchema,
  /** Length of the full text in UTF-8. */
  bytes: z.number().int().min(1).max(BODY_BYTES_MAX),
  /** SHA-256 of each chunk, in order. All chunks but the last are CHUNK_BYTES_MAX long. */
  chunks: list(hashSchema, chunkCount(BODY_BYTES_MAX)),
});
const hasItsChunks = ({ bytes, chunks }: StoredBody): boolean =>
  chunks.length === chunkCount(bytes);
const WRONG_COUNT = "the number of chunks does not fit the number of bytes";

export const storedBodySchema = stored.refine(hasItsChunks, WRONG_COUNT);
/** A text that is stored in chunks. */
export interface StoredBody extends Shape<typeof stored> {}

export const bodyRefSchema = stored
  .extend({ head: text(BODY_HEAD_LENGTH) })
  .refine(hasItsChunks, WRONG_COUNT);
/**
 * A reference with the beginning of the text. Transcripts, views and searches show it without
 * reading a chunk.
 */
export interface BodyRef extends Shape<typeof bodyRefSchema> {}

/** A text in commands and records: the text itself or a reference. */
export type Body = string | BodyRef;

/** Combines a record's `text` with its reference, which is set if `text` is only the beginning. */
export const toBody = (text: string, stored: StoredBody | undefined): Body =>
  stored === undefined ? text : { ...stored, head: text };

/** The beginning of a text, without splitting a surrogate pair. */
export function bodyHead(text: string): string {
  if (text.length <= BODY_HEAD_LENGTH) return text;
  const last = text.charCodeAt(BODY_HEAD_LENGTH - 1);
  return text.slice(0, last >= 0xd800 && last < 0xdc00 ? BODY_HEAD_LENGTH - 1 : BODY_HEAD_LENGTH);
}

/**
 * Returns the reference of a text, and its chunks by hash. A chunk that occurs twice is stored
 * once. `bytes` is the text in UTF-8.
 */
export function splitBody(
  text: string,
  bytes: Uint8Array,
  sha256: BodyHash,
): { readonly body: BodyRef; readonly chunks: ReadonlyMap<string, Uint8Array> } {
  const hashes: string[] = [];
  const chunks = new Map<string, Uint8Array>();
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES_MAX) {
    const chunk = bytes.subarray(start, start + CHUNK_BYTES_MAX);
    const hash = sha256(chunk);
    hashes.push(hash);
    chunks.set(hash, chunk);
  }
  return {
    body: { ref: sha256(bytes), bytes: bytes.length, chunks: hashes, head: bodyHead(text) },
    chunks,
  };
}

/**
 * Joins the chunks. Undefined if one is missing or the result does not match the reference (B3).
 */
export function joinBody(
  body: StoredBody,
  chunks: ReadonlyMap<string, Uint8Array>,
  sha256: BodyHash,
): Uint8Array | undefined {
  const whole = new Uint8Array(body.bytes);
  let offset = 0;
  for (const hash of body.chunks) {
    const chunk = chunks.get(hash);
    if (chunk === undefined || offset + chunk.length > whole.length) return undefined;
    whole.set(chunk, offset);
    offset += chunk.length;
  }
  return offset === whole.length && sha256(whole) === body.ref ? whole : undefined;
}
