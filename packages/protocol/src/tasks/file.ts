/**
 * Checks the references by which tasks, tools and transcripts name a file. The file's bytes are in
 * the cluster's file store.
 */
import type { FileView } from "../api/api-types.ts";
import { nameIn } from "./ids.ts";

const SHA_256 = /^[0-9a-f]{64}$/;

/** A file's id is the SHA-256 of its bytes, followed by its tenant if it has one. */
export const isFileId = (id: string): boolean => SHA_256.test(nameIn(id));

export function isFile(value: unknown): value is FileView {
  if (typeof value !== "object" || value === null) return false;
  const { id, name, type, bytes } = value as Partial<Record<keyof FileView, unknown>>;
  return (
    typeof id === "string" &&
    typeof name === "string" &&
    typeof type === "string" &&
    typeof bytes === "number" &&
    isFileId(id)
  );
}

/** Types that browsers and models show, and that can't hold a program. */
export const PICTURE_TYPES: readonly string[] = [
  "image/png",
  "image/jpeg",
  "image/gif",
  "image/webp",
];

const NAME_LENGTH_MAX = 200;

/**
 * The name without a folder, and without characters that could hide a part of it. A longer one
 * keeps its end, which has the extension.
 */
export function fileNameOf(given: string): string {
  const name = (given.split(/[/\\]/).at(-1) ?? "").replace(/[\p{Cc}\p{Bidi_Control}]/gu, "").trim();
  return name.slice(-NAME_LENGTH_MAX).toWellFormed() || "file";
}

/** The prefix of the URL with which a chat message names a file that was uploaded before. */
export const FILE_URL_PREFIX = "triad-file:";
