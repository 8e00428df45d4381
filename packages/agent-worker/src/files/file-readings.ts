/**
 * Converts a file to a `Reading`, which is what a model gets of it: a text, pictures, the stored
 * bytes, or the reason why it can't be read. Each thread caches the readings, so a file is not
 * converted in each round. Nothing is stored, because the same bytes give the same result on every
 * worker.
 */

import { isAscii } from "node:buffer";
import { PICTURE_TYPES } from "@triad/protocol";
import { ExpiringMap } from "@triad/protocol/internal";
import { CONVERSION, type Conversion, type Converted, MIB } from "./conversion.ts";
import { alignOffset, findPageEncoding, pageOf, type TextPage } from "./text-page.ts";

export interface FilePart {
  readonly bytes: Uint8Array;
  /** Of the whole file, as the cluster knows it. */
  readonly type: string;
  readonly total: number;
}

/**
 * The files of one conversation. Each method rejects with a TriadError if the file can't be read.
 */
export interface FileSource {
  readonly conversation: string;
  part(id: string, from: number): Promise<FilePart>;
  bytes(id: string): Promise<Uint8Array>;
  convert(conversion: Conversion): Promise<Converted>;
  warn(message: string): void;
}

export interface TextReading {
  readonly kind: "text";
  /** The bytes of the text, or of its beginning if the store has the rest. */
  readonly head: Uint8Array;
  readonly total: number;
  readonly encoding: string;
  /** The cluster knows it as a text, so the history has counted its tokens. */
  readonly isPlain: boolean;
  readonly note?: string;
}

/** `asItIs`: the model gets the stored bytes. */
export type Reading =
  | TextReading
  | Exclude<Converted, { kind: "text" }>
  | { readonly kind: "asItIs"; readonly type: string; readonly total: number };

export const PDF = "application/pdf";
/** For all files of a request. Providers take 20 to 50 MB. */
export const REQUEST_BYTES_MAX: number = 20 * MIB;
const CACHE_BYTES_MAX = 64 * MIB;
const ENTRY_OVERHEAD_BYTES = 200;
const OTHER_PICTURES = /^image\/(?:tiff|hei[cf]|avif|apng)/;

export class FileReadings {
  private readonly cache = new ExpiringMap<Promise<Reading>>(CACHE_BYTES_MAX);

  get bytes(): number {
    return this.cache.bytes;
  }

  /**
   * Returns the reading of a file, from the cache if possible.
   * @param asText extract the text of a PDF, instead of passing the PDF on
   * @throws TriadError
   */
  async of(source: FileSource, id: string, asText: boolean): Promise<Reading> {
    const key = `${source.conversation} ${id} ${asText}`;
    const reading =
      this.cache.get(key) ?? (asText ? this.readAsText(source, id) : read(source, id));
    if (this.cache.get(key) === undefined) this.cache.set(key, reading, ENTRY_OVERHEAD_BYTES);
    try {
      this.cache.set(key, reading, ENTRY_OVERHEAD_BYTES + countBytes(await reading));
    } catch (error) {
      this.cache.delete(key);
      throw error;
    }
    return reading;
  }

  private async readAsText(source: FileSource, id: string): Promise<Reading> {
    const reading = await this.of(source, id, false);
    return reading.kind === "asItIs" && reading.type === PDF
      ? convertFile(source, id, "pdf", reading.total)
      : reading;
  }
}

/**
 * Reads a page of a text, beginning at the byte offset `from`.
 * @throws TriadError
 */
export async function pageAt(
  source: FileSource,
  id: string,
  reading: TextReading,
  from: number,
  bytesMax: number,
): Promise<TextPage> {
  const { head, total, encoding } = reading;
  const start = alignOffset(from, encoding);
  if (start + bytesMax < head.length || head.length === total)
    return pageOf(head.subarray(start), encoding, start, bytesMax);
  const { bytes } = await source.part(id, start);
  // A beginning that has only ASCII says nothing about the encoding of the rest.
  const later = encoding === "utf-8" && isAscii(head) ? findPageEncoding(bytes) : undefined;
  const page = pageOf(bytes, later?.encoding ?? encoding, start, bytesMax);
  return later?.note === undefined ? page : { ...page, note: later.note };
}

function countBytes(reading: Reading): number {
  if (reading.kind === "text") return reading.head.length;
  return reading.kind === "pictures"
    ? reading.pictures.reduce((sum, { base64 }) => sum + base64.length, 0)
    : 0;
}

const unreadable = (why: string): Reading => ({ kind: "none", why });

async function read(source: FileSource, id: string): Promise<Reading> {
  const { bytes: head, type, total } = await source.part(id, 0);
  if (type === PDF) return { kind: "asItIs", type, total };
  if (PICTURE_TYPES.includes(type)) return readPicture(source, id, { bytes: head, type, total });
  if (OTHER_PICTURES.test(type)) return convertFile(source, id, "picture", total);
  // This is the signature of ZIP, the container of .docx, .xlsx and .pptx.
  if (Buffer.from(head.subarray(0, 4)).toString("latin1") === "PK\x03\x04")
    return convertFile(source, id, "office", total);
  if (type === "application/x-cfb")
    return unreadable(
      "it has a password, or the format of Office before 2007. The user can save it as .docx, .xlsx or .pptx, without a password",
    );
  // The stored type of a text in another encoding than UTF-8 can be anything.
  const found = findPageEncoding(head);
  if (found === undefined)
    return unreadable(
      `no text encoding was detected in it${type === "application/octet-stream" ? "" : ` (its type is ${type})`}, and only texts, documents and pictures are shown to you`,
    );
  return { kind: "text", head, total, isPlain: type === "text/plain", ...found };
}

async function readPicture(
  source: FileSource,
  id: string,
  { bytes: head, type, total }: FilePart,
): Promise<Reading> {
  const asItIs: Reading = { kind: "asItIs", type, total };
  const fit = total <= CONVERSION.pictureBytesMax ? await checkPictureFit(head) : "no";
  if (fit === "yes") return asItIs;
  const smaller = await convertFile(source, id, "picture", total);
  if (smaller.kind !== "none") return smaller;
  // `install` is set if the converter is not installed. The provider may still take the original.
  if (smaller.install !== undefined) return total <= REQUEST_BYTES_MAX ? asItIs : smaller;
  if (fit === "no") return smaller;
  source.warn(
    `the size of the picture ${id} can't be read, because ${smaller.why}; the model gets it as it is`,
  );
  return asItIs;
}

/**
 * Whether a model takes the picture as it is. `unknown`: its header is damaged, or the size comes
 * after long metadata.
 */
async function checkPictureFit(head: Uint8Array): Promise<"yes" | "no" | "unknown"> {
  const { imageMeta } = await import("image-meta");
  try {
    const { width, height, orientation = 1 } = imageMeta(head);
    if (width === undefined || height === undefined) return "unknown";
    // A phone stores a photo sideways, with an EXIF orientation that providers don't read.
    return Math.max(width, height) <= CONVERSION.sideMax && orientation <= 1 ? "yes" : "no";
  } catch {
    return "unknown";
  }
}

async function convertFile(
  source: FileSource,
  id: string,
  of: Conversion["of"],
  total: number,
): Promise<Reading> {
  if (total > CONVERSION.bytesMax)
    return unreadable(
      `it has more than ${CONVERSION.bytesMax / MIB} MiB, which is too large to convert`,
    );
  const result = await source.convert({ of, bytes: await source.bytes(id) });
  if (result.kind === "none" && result.install !== undefined)
    source.warn(`the file ${id} can't be converted for the model; run ${result.install}`);
  if (result.kind !== "text") return result;
  const { text, ...rest } = result;
  const head = Buffer.from(text);
  return { ...rest, head, total: head.length, encoding: "utf-8", isPlain: false };
}
