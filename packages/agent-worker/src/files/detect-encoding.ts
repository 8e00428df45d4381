/** Only `decodeText` loads this file. The published package contains jschardet in its bundle. */
import { chardet } from "jschardet";

/** Returns a name for iconv-lite, or null if the bytes are no text. */
export const detectEncoding = (bytes: Uint8Array): string | null =>
  chardet.detect(bytes, {
    encodingEra: chardet.EncodingEra.MODERN_WEB,
    preferSuperset: true,
    // iconv-lite does not know this name for UTF-8 with a byte-order mark.
    excludeEncodings: ["utf-8-sig"],
    maxBytes: bytes.length,
  }).encoding;
