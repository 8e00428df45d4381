/**
 * Escapes bytes so that they survive just-bash, like Python's `surrogateescape`. just-bash decodes
 * files and pipes as UTF-8, which destroys other encodings and drops a byte order mark (BOM).
 *
 * Within the shell, each invalid byte is the private-use character U+EF00 + byte, and the BOM is
 * U+EF7F. Where a file has these characters itself, their bytes are escaped. Pure.
 */
import { isUtf8 } from "node:buffer";

export const ESCAPED_MARK = "\uef7f";
const BOM = Buffer.from("\ufeff");
const ESCAPED_BOM_BYTES = Buffer.from(ESCAPED_MARK);
/** How the private characters begin in UTF-8. */
const ESCAPE_PREFIXES = [ESCAPED_BOM_BYTES, Buffer.from([0xee, 0xbe]), Buffer.from([0xee, 0xbf])];

export const toBuffer = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

const hasEscapes = (bytes: Buffer): boolean =>
  ESCAPE_PREFIXES.some((beginning) => bytes.includes(beginning));

/** The code point of the three bytes at this place, or 0 if they are not from U+E000 to U+FFFF. */
function readHighCharacter(bytes: Buffer, at: number): number {
  const [first, second, third] = [bytes[at] ?? 0, bytes[at + 1] ?? 0, bytes[at + 2] ?? 0];
  // The lead byte must be 0xEE or 0xEF, followed by two continuation bytes (10xxxxxx).
  if (first >> 1 !== 0xee >> 1 || second >> 6 !== 2 || third >> 6 !== 2) return 0;
  return ((first & 0xf) << 12) | ((second & 0x3f) << 6) | (third & 0x3f);
}

const isEscape = (code: number): boolean => code >= 0xef7f && code <= 0xefff;

/** The length of the valid character at this place, or 0. */
function measureCharacter(bytes: Buffer, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return 1;
  if (first < 0xc2 || (bytes[at + 1] ?? 0) >> 6 !== 2) return 0;
  if (first < 0xe0) return 2;
  const length = first < 0xf0 ? 3 : 4;
  return isUtf8(bytes.subarray(at, at + length)) ? length : 0;
}

/** Returns valid UTF-8: the same object if nothing had to change. */
export function escapeBytes(bytes: Buffer): Buffer {
  if (isUtf8(bytes) && !hasEscapes(bytes) && !bytes.includes(BOM)) return bytes;
  const escaped = Buffer.alloc(3 * bytes.length);
  let end = 0;
  for (let at = 0; at < bytes.length; ) {
    const length = measureCharacter(bytes, at);
    const code = length === 3 ? readHighCharacter(bytes, at) : 0;
    if (code === 0xfeff) {
      end += ESCAPED_BOM_BYTES.copy(escaped, end);
      at += length;
    } else if (length === 0 || isEscape(code)) {
      const byte = bytes[at++] as number;
      // Write U+EF00 + byte as UTF-8.
      escaped[end++] = 0xee;
      escaped[end++] = 0xbc | (byte >> 6);
      escaped[end++] = 0x80 | (byte & 0x3f);
    } else for (let left = length; left > 0; left--) escaped[end++] = bytes[at++] as number;
  }
  return escaped.subarray(0, end);
}

/** Returns the same object if nothing had to change. */
export function restoreBytes(escaped: Buffer): Buffer {
  if (!hasEscapes(escaped)) return escaped;
  const bytes = Buffer.alloc(escaped.length);
  let end = 0;
  for (let at = 0; at < escaped.length; ) {
    const code = escaped[at] === 0xee ? readHighCharacter(escaped, at) : 0;
    if (code === 0xef7f) end += BOM.copy(bytes, end);
    else bytes[end++] = isEscape(code) ? code & 0xff : (escaped[at] as number);
    at += isEscape(code) ? 3 : 1;
  }
  return bytes.subarray(0, end);
}

/** For the model. A byte that is no UTF-8 shows as in Latin-1. */
export function showEscapes(text: string): string {
  return text.replace(/[\uef7f-\uefff]+/g, (escapes) => {
    const bytes = restoreBytes(Buffer.from(escapes));
    return bytes.toString(isUtf8(bytes) ? "utf8" : "latin1");
  });
}
