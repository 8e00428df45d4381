/**
 * Cuts a text into pages. A position in a text is a byte offset, so a page of a large file can be
 * read without all that comes before it. Pure.
 */
import { decoded } from "./text-encoding.ts";

export interface TextPage {
  readonly text: string;
  /** Where the next page begins. Absent on the last one. */
  readonly next?: number;
}

const CHARACTER_BYTES_MAX = 4;

/**
 * A page ends with a line if it can, and never within a character.
 * @param bytes the text from `from` on: more than `bytesMax`, or all that is left
 */
export function pageOf(
  bytes: Uint8Array,
  encoding: string,
  from: number,
  bytesMax: number,
): TextPage {
  if (bytes.length <= bytesMax) return { text: new TextDecoder(encoding).decode(bytes) };
  const lineEnd = Buffer.from(
    encoding === "utf-16le" ? [10, 0] : encoding === "utf-16be" ? [0, 10] : [10],
  );
  const at = Buffer.from(bytes.subarray(0, bytesMax)).lastIndexOf(lineEnd);
  const most = at >= bytesMax / 2 && at % lineEnd.length === 0 ? at + lineEnd.length : bytesMax;
  const text = decoded(bytes.subarray(0, most), encoding);
  let length = most;
  // The bytes of a character that is not whole add nothing to the text.
  while (
    most - length < CHARACTER_BYTES_MAX - 1 &&
    decoded(bytes.subarray(0, length - 1), encoding).length === text.length
  )
    length--;
  return { text, next: from + length };
}
