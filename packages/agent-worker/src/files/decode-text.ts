/** Turns bytes into text, for attachments, the files of `triad run` and `.env`. */
import { isAscii } from "node:buffer";
import { createRequire } from "node:module";
import type * as Detector from "./detect-encoding.ts";

// Both libraries are large, so they are loaded at their first use.
export const loadIconv = (): typeof import("iconv-lite") =>
  createRequire(import.meta.url)("iconv-lite");
const loadDetector = (): typeof Detector =>
  createRequire(import.meta.url)("@triad/agent-worker/detect-encoding");

export interface DecodedText {
  /** Without a byte-order mark. */
  readonly text: string;
  /** A name for iconv-lite. */
  readonly encoding: string;
  /** The encoding was detected, and is not Unicode. It may be wrong, so name it to the reader. */
  readonly isGuess: boolean;
}

/**
 * @param named the encoding, if the user has named one
 * @returns undefined if no encoding is detected, as in binary data, or if it is not supported
 */
export function decodeText(bytes: Uint8Array, named?: string): DecodedText | undefined {
  // The detector rejects a `maxBytes` of 0.
  if (bytes.length === 0) return { text: "", encoding: "utf-8", isGuess: false };
  const iconv = loadIconv();
  const encoding = named ?? loadDetector().detectEncoding(bytes);
  if (encoding === null || !iconv.encodingExists(encoding)) return undefined;
  const text = iconv.decode(bytes, encoding);
  // The detector calls ASCII by the name of a superset, Windows-1252. Nothing is guessed there.
  if (text.length === bytes.length && isAscii(bytes))
    return { text, encoding: "utf-8", isGuess: false };
  return { text, encoding, isGuess: named === undefined && !/^utf-/i.test(encoding) };
}
