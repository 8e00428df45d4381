/** Reads a file that a user names as text. For a known format that is no text, the error names it. */
import { isUtf8 } from "node:buffer";
import { createRequire } from "node:module";
import type * as Decoder from "@triad/agent-worker/text";
import { TriadError } from "@triad/protocol/words";

/** Most starts have no `.env`, so they need not load it. */
const loadDecoder = (): typeof Decoder =>
  createRequire(import.meta.url)("@triad/agent-worker/text");

export interface TextFile {
  readonly text: string;
  /** Names the encoding to the user, if it is a guess. */
  readonly guess?: string;
}

/** The first bytes of other formats, in hex. */
const OTHER_FORMATS: readonly (readonly [start: string, problem: string])[] = [
  ["1f8b", "is compressed: `gunzip -c FILE | triad run -` reads it"],
  [
    "d0cf11e0",
    "has a password, or the format of Office before 2007: save it as .xlsx, without a password",
  ],
];

/**
 * @param encoding the value of `--encoding`
 * @throws TriadError TRIAD_USAGE if the bytes are no text
 */
export function readTextFile(name: string, bytes: Uint8Array, encoding?: string): TextFile {
  const start = Buffer.from(bytes.subarray(0, 4)).toString("hex");
  const [, problem] = OTHER_FORMATS.find(([hex]) => start.startsWith(hex)) ?? [];
  if (problem !== undefined) throw new TriadError("TRIAD_USAGE", `${name} ${problem}`);

  const decoded = loadDecoder().decodeText(bytes, encoding);
  if (decoded === undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      encoding === undefined
        ? `no text encoding was detected in ${name}: save it as UTF-8 with a byte-order mark (in a spreadsheet: CSV UTF-8)`
        : `--encoding ${encoding} is not known: use a name such as utf-8, windows-1252 or shift_jis`,
    );
  // Old programs end lines with only a carriage return.
  const text = decoded.text.includes("\n") ? decoded.text : decoded.text.replaceAll("\r", "\n");
  // U+FFFD replaces bytes that the encoding lacks. A valid UTF-8 file may contain it itself.
  const invalidAt =
    /^utf-?8$/i.test(decoded.encoding) && isUtf8(bytes) ? -1 : text.indexOf("\ufffd");
  if (invalidAt >= 0)
    throw new TriadError(
      "TRIAD_USAGE",
      `${name}: line ${text.slice(0, invalidAt).split("\n").length}: is not valid ${decoded.encoding}; save the file again as UTF-8`,
    );
  return decoded.isGuess
    ? { text, guess: `${name} is not Unicode, and was read as ${decoded.encoding}` }
    : { text };
}
