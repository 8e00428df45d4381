/**
 * Finds out whether bytes are a text, and in which encoding. Excel and PowerShell write UTF-16, or
 * the code page of their country.
 */
import { isAscii, isUtf8 } from "node:buffer";
import { guessCodePage } from "./code-page.ts";

const SAMPLE_BYTES = 65_536;
/** A longer text may have a stray control character. */
const SHORT_TEXT_LENGTH = 16;
const BYTE_ORDER_MARKS: readonly (readonly [encoding: string, hex: string])[] = [
  ["utf-8", "efbbbf"],
  ["utf-16le", "fffe"],
  ["utf-16be", "feff"],
];
/**
 * Texts have hardly any of these. Tabs, line ends, escapes and the end mark of DOS are not among
 * them.
 */
const CONTROL = /(?![\t-\r\cZ\p{Cf}\u0080-\u009f])\p{Cc}(?!\[)/gu;

/** Leaves out a last character that is not whole. */
export const decoded = (bytes: Uint8Array, encoding: string): string =>
  new TextDecoder(encoding).decode(bytes, { stream: true });

/**
 * @param bytes the beginning of a file, or any piece that begins with a character
 * @returns a name for TextDecoder, or undefined if this is no text
 */
export async function detectTextEncoding(bytes: Uint8Array): Promise<string | undefined> {
  const start = Buffer.from(bytes.subarray(0, 3)).toString("hex");
  const [bomEncoding] = BYTE_ORDER_MARKS.find(([, hex]) => start.startsWith(hex)) ?? [];
  const encoding =
    bomEncoding ?? detectUtf16WithoutBom(bytes) ?? (isMostlyUtf8(bytes) ? "utf-8" : "windows-1252");
  const sample = decoded(bytes.subarray(0, SAMPLE_BYTES), encoding);
  // With more than about 1% of control characters, the data counts as binary.
  if (
    countMatches(sample, CONTROL) >
    (sample.length < SHORT_TEXT_LENGTH ? 0 : Math.ceil(sample.length / 100))
  )
    return undefined;
  return encoding === "windows-1252" ? guessCodePage(bytes) : encoding;
}

/** Whether later parts of the file may still turn out to have another encoding. */
export const isUndecided = (head: Uint8Array, encoding: string): boolean =>
  encoding === "utf-8" && isAscii(head);

const countMatches = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;

/** In a table or in Latin script, every second byte is zero. */
function detectUtf16WithoutBom(bytes: Uint8Array): string | undefined {
  const sample = bytes.subarray(0, 4_096);
  const [even = 0, odd = 0] = [0, 1].map(
    (side) => sample.filter((byte, i) => byte === 0 && i % 2 === side).length,
  );
  if (
    Math.max(even, odd) < Math.max(4, sample.length / 4) ||
    Math.min(even, odd) > sample.length / 100
  )
    return undefined;
  return odd > even ? "utf-16le" : "utf-16be";
}

/** A log in UTF-8 may have a few broken characters. */
function isMostlyUtf8(bytes: Uint8Array): boolean {
  if (isUtf8(bytes)) return true;
  const text = new TextDecoder().decode(bytes, { stream: bytes.length >= 4_096 });
  return countMatches(text, /\ufffd/g) * 2 <= countMatches(text, /[^\p{ASCII}\ufffd]/gu);
}
