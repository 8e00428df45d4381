/**
 * Converts text files from editors, spreadsheets and shells to UTF-8 without a byte-order mark. For
 * known formats that are not text, the error names the format.
 */
import { isUtf8 } from "node:buffer";
import { TriadError } from "@triad/protocol/words";

const NEWLINE = 0x0a;
const RETURN = 0x0d;

const startsWith = (bytes: Uint8Array, ...start: readonly number[]): boolean =>
  start.every((byte, index) => bytes[index] === byte);

/** Throws TRIAD_USAGE if the bytes can't be decoded unambiguously. */
export function utf8Of(name: string, bytes: Uint8Array): Uint8Array {
  const problem = describeUnsupportedFormat(bytes);
  if (problem !== undefined) throw new TriadError("TRIAD_USAGE", `${name} ${problem}`);
  const utf16Encoding = utf16Of(bytes);
  if (utf16Encoding !== undefined)
    return withNewlines(Buffer.from(decodeUtf16(name, bytes, utf16Encoding), "utf8"));
  if (!isUtf8(bytes)) {
    const advice = "save the file again as UTF-8 (in a spreadsheet: CSV UTF-8)";
    throw new TriadError(
      "TRIAD_USAGE",
      `${name}: line ${firstBrokenLine(bytes)}: is not UTF-8; ${advice}`,
    );
  }
  return withNewlines(startsWith(bytes, 0xef, 0xbb, 0xbf) ? bytes.subarray(3) : bytes);
}

/** Detected by the first bytes: a byte-order mark, or an ASCII character next to a null. */
export function utf16Of(bytes: Uint8Array): "utf-16le" | "utf-16be" | undefined {
  if (startsWith(bytes, 0xff, 0xfe) || (bytes.length > 1 && bytes[0] !== 0 && bytes[1] === 0))
    return "utf-16le";
  return startsWith(bytes, 0xfe, 0xff) || (bytes.length > 1 && bytes[0] === 0 && bytes[1] !== 0)
    ? "utf-16be"
    : undefined;
}

function describeUnsupportedFormat(bytes: Uint8Array): string | undefined {
  if (startsWith(bytes, 0x50, 0x4b, 0x03, 0x04))
    return "is a workbook or a zip file: save the sheet as CSV UTF-8 and use that file";
  if (startsWith(bytes, 0x1f, 0x8b))
    return "is compressed: `gunzip -c FILE | triad run -` reads it";
  if (startsWith(bytes, 0xff, 0xfe, 0, 0) || startsWith(bytes, 0, 0, 0xfe, 0xff))
    return "is UTF-32: save it again as UTF-8";
  return undefined;
}

function decodeUtf16(name: string, bytes: Uint8Array, encoding: string): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new TriadError(
      "TRIAD_USAGE",
      `${name} is broken UTF-16: save it again as UTF-8`,
      undefined,
      { cause },
    );
  }
}

/** Old programs end lines with only a carriage return. */
function withNewlines(bytes: Uint8Array): Uint8Array {
  if (bytes.includes(NEWLINE) || !bytes.includes(RETURN)) return bytes;
  return bytes.map((byte) => (byte === RETURN ? NEWLINE : byte));
}

function firstBrokenLine(bytes: Uint8Array): number {
  for (let line = 1, start = 0; ; line++) {
    const end = bytes.indexOf(NEWLINE, start);
    if (end < 0 || !isUtf8(bytes.subarray(start, end))) return line;
    start = end + 1;
  }
}
