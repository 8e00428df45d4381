/**
 * Represents a file in a prompt by one line of text, such as
 * `<triad-file>{"name":"a.pdf",…}</triad-file>`. The file's bytes are added only when a model is
 * called, so prompts, their digests and the log stay small.
 */
import type { FileView } from "../api/api-types.ts";
import { isFile } from "../tasks/file.ts";
import { parsedJson } from "../text/json-beginning.ts";
import type { FilePart } from "./message.ts";

const TAG = "<triad-file>";
const LINE = /(<triad-file>[^<]*<\/triad-file>)/;

export function fileLine({ name, type, bytes, id }: FileView): string {
  return `${TAG}${JSON.stringify({ name, type, bytes, id }).replaceAll("<", "\\u003c")}</triad-file>`;
}

export function withFileLines(text: string, files: readonly FileView[] = []): string {
  return files.length === 0 ? text : [text, ...files.map(fileLine)].join("\n");
}

/** Returns the lines for files that have only a URL. The worker's linked-files.ts reads them. */
export function createLinkLines(files: readonly FilePart[]): string {
  return files
    .filter(({ url }) => url !== undefined)
    .map(({ url, mediaType, filename }) => JSON.stringify({ url, mediaType, filename }))
    .map((link) => `${TAG}${link.replaceAll("<", "\\u003c")}</triad-file>\n`)
    .join("");
}

/** Splits a text at its file lines, and inserts each file after the line that names it. */
export function splitAtFiles(text: string): readonly (string | FileView)[] {
  if (!text.includes(TAG)) return [text];
  return text.split(LINE).flatMap((piece, i): (string | FileView)[] => {
    const file =
      i % 2 === 0 ? undefined : parsedJson(piece.slice(TAG.length, piece.lastIndexOf("<")));
    return isFile(file) ? [piece, file] : [piece];
  });
}

const DEPTH_MAX = 4;

/** The files in a tool's result. */
export function filesIn(value: unknown, depth = 0): readonly FileView[] {
  if (typeof value !== "object" || value === null || depth > DEPTH_MAX) return [];
  return isFile(value)
    ? [value]
    : Object.values(value).flatMap((inner) => filesIn(inner, depth + 1));
}
