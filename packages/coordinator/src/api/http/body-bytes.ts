/**
 * Decompresses a request body and decodes it as UTF-8.
 *
 * - B1: A decompressed body has the same size limit as a plain one. A few compressed bytes can
 *   stand for gigabytes.
 * - B2: Invalid UTF-8 is rejected. Replacing it with U+FFFD would commit another text than was
 *   sent.
 */
import { brotliDecompress, gunzip, inflate, type ZlibOptions } from "node:zlib";
import { TriadError } from "@triad/protocol/words";
import { quoted } from "./problems.ts";

type Unpack = (
  packed: Buffer,
  options: Pick<ZlibOptions, "maxOutputLength">,
  done: (error: Error | null, plain: Buffer) => void,
) => void;
const UNPACK: ReadonlyMap<string, Unpack> = new Map([
  ["gzip", gunzip],
  ["x-gzip", gunzip],
  ["deflate", inflate],
  ["br", brotliDecompress],
]);
/** Used in messages, and in the `Accept-Encoding` header of a 415 response. */
export const BODY_ENCODINGS = "gzip, deflate, br";

export const bodyTooLarge = (bytesMax: number): TriadError =>
  new TriadError("TRIAD_BODY_TOO_LARGE", `The body is larger than ${bytesMax} bytes.`, {
    bytesMax,
  });

/** Passes the decompressed bytes to `done`, synchronously if they are not compressed. */
export function unpacked(
  bytes: Buffer,
  contentEncoding: string | undefined,
  bytesMax: number,
  done: (error: TriadError | null, bytes: Buffer) => void,
): void {
  const encoding = (contentEncoding ?? "identity").trim().toLowerCase();
  if (encoding === "identity" || encoding === "") {
    done(null, bytes);
    return;
  }
  const unpack = UNPACK.get(encoding);
  if (unpack === undefined) {
    const message = `The Content-Encoding ${quoted(encoding)} is not supported. Use one of ${BODY_ENCODINGS}, or none.`;
    done(new TriadError("TRIAD_UNSUPPORTED_MEDIA_TYPE", message), bytes);
    return;
  }
  unpack(bytes, { maxOutputLength: bytesMax }, (error, plain) => {
    if (error === null) {
      done(null, plain);
      return;
    }
    const isLarge = (error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE"; // Follows B1.
    const refusal = isLarge
      ? bodyTooLarge(bytesMax)
      : new TriadError(
          "TRIAD_MALFORMED_JSON",
          `The body is not valid ${encoding}, although its Content-Encoding says so.`,
          undefined,
          {
            cause: error,
          },
        );
    done(refusal, bytes);
  });
}

const UTF8 = /^(?:utf-?8|us-ascii|ascii)$/i;

/**
 * Throws if the bytes are not UTF-8. The error names the charset that the client declared, if that
 * is the cause.
 */
export function textOf(bytes: Buffer, contentType: string | undefined): string {
  const charset = /;\s*charset\s*=\s*"?([^\s;"]+)/i.exec(contentType ?? "")?.[1];
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes); // Follows B2.
    // Many clients declare another charset but send UTF-8 anyway. UTF-16 is recognised by the null
    // byte in each letter of JSON.
    if (charset === undefined || UTF8.test(charset) || !text.includes("\0")) return text;
  } catch (cause) {
    if (charset === undefined || UTF8.test(charset))
      throw new TriadError("TRIAD_MALFORMED_JSON", "The body is not UTF-8.", undefined, { cause });
  }
  throw new TriadError(
    "TRIAD_UNSUPPORTED_MEDIA_TYPE",
    `The charset ${quoted(charset)} is not supported. Send JSON as UTF-8.`,
  );
}
