/**
 * Cuts a text into pages. A position in a text is a byte offset, so a page of a large file can be
 * read without all that comes before it. Pure.
 */
import { decodeText, loadIconv } from "./decode-text.ts";

export interface TextPage {
  readonly text: string;
  /** Where the next page begins. Absent on the last one. */
  readonly next?: number;
  /** What the model must know about this page. */
  readonly note?: string;
}

export interface PageEncoding {
  readonly encoding: string;
  /** Names the encoding to the model, if it is a guess. */
  readonly note?: string;
}

const CHARACTER_BYTES_MAX = 4;

/**
 * The encoding in which the pages of a text are read. Undefined if the bytes are no text.
 * @param bytes the beginning of a file, or any piece that begins with a character
 */
export function findPageEncoding(bytes: Uint8Array): PageEncoding | undefined {
  const decoded = decodeText(bytes);
  if (decoded === undefined) return undefined;
  const { encoding, isGuess } = decoded;
  if (isGuess)
    return { encoding, note: `The file does not name its encoding. It was read as ${encoding}.` };
  // Only the first page has the byte-order mark, so the name must have the order.
  const order = bytes[0] === 0xff ? "le" : "be";
  return { encoding: /^utf-(?:16|32)$/i.test(encoding) ? `${encoding}-${order}` : encoding };
}

/** Moves an offset back to the beginning of a code unit, which has 2 bytes in UTF-16. */
export const alignOffset = (offset: number, encoding: string): number =>
  offset - (offset % loadIconv().encode("\n", encoding).length);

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
  const iconv = loadIconv();
  if (bytes.length <= bytesMax) return { text: iconv.decode(bytes, encoding) };
  // Leaves out a last character that is not whole.
  const decodeUpTo = (end: number): string =>
    iconv
      .getDecoder(encoding)
      .write(Buffer.from(bytes.subarray(0, end)))
      .replace(/\p{Surrogate}$/u, "");
  const lineEnd = iconv.encode("\n", encoding);
  const at = Buffer.from(bytes.subarray(0, bytesMax)).lastIndexOf(lineEnd);
  const most = at >= bytesMax / 2 && at % lineEnd.length === 0 ? at + lineEnd.length : bytesMax;
  const text = decodeUpTo(most);
  let length = most;
  // The bytes of a character that is not whole add nothing to the text.
  while (most - length < CHARACTER_BYTES_MAX - 1 && decodeUpTo(length - 1).length === text.length)
    length--;
  return { text, next: from + length };
}
