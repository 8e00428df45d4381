/** Knows a file's type by its content. Its name and what its sender says don't count. */
import { isUtf8 } from "node:buffer";

/** Enough for the first entries of an Office document. */
export const HEAD_BYTES = 65_536;

/** Each text is `text/plain`, also HTML and SVG. So no browser runs one. */
export async function typeOfFile(head: Uint8Array): Promise<string> {
  const isText =
    !head.includes(0) &&
    [0, 1, 2, 3].some((cut) => isUtf8(head.subarray(0, Math.min(head.length, HEAD_BYTES - cut))));
  const { fileTypeFromBuffer } = await import("file-type");
  // It throws for some archives that are cut off.
  const { mime = "application/octet-stream" } =
    (await fileTypeFromBuffer(head).catch(() => undefined)) ?? {};
  // A text may begin with the two letters of a binary format, such as "BM". But a PDF may be all
  // text.
  return isText && mime !== "application/pdf" ? "text/plain" : mime;
}
