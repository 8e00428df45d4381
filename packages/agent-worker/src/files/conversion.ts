/** What a step asks of the converters, which run in a process of their own. */

export interface Conversion {
  /** `office`: any ZIP archive. Its entries tell what it is. */
  readonly of: "picture" | "pdf" | "office";
  readonly bytes: Uint8Array;
}

export interface Picture {
  readonly type: string;
  readonly base64: string;
}

export type Converted =
  /** `note`: what the model must know about the form that it gets. */
  | { readonly kind: "text"; readonly text: string; readonly note?: string }
  | { readonly kind: "pictures"; readonly pictures: readonly Picture[]; readonly note?: string }
  /**
   * `why` follows the word "because". `install` is the command for the packages that are missing.
   */
  | { readonly kind: "none"; readonly why: string; readonly install?: string };

export const MIB: number = 1024 * 1024;

type Limit =
  | "bytesMax"
  | "unpackedBytesMax"
  | "textLengthMax"
  | "timeMs"
  | "memoryMib"
  | "sideMax"
  | "pictureBytesMax"
  | "picturesMax";

export const CONVERSION: Readonly<Record<Limit, number>> = {
  /** Of the file. */
  bytesMax: 64 * MIB,
  /** Of the parts of a document that have its text. */
  unpackedBytesMax: 128 * MIB,
  textLengthMax: 8_000_000,
  timeMs: 30_000,
  memoryMib: 1_024,
  /** Providers reject or scale larger pictures. */
  sideMax: 2_000,
  pictureBytesMax: 3 * MIB,
  /** The pieces of a long picture, or the pages of a scan. */
  picturesMax: 8,
};

/** The format of an iPhone's photos. The builds of sharp can't read it. */
export const isHeic = (bytes: Uint8Array): boolean =>
  /^.{4}ftyp(?:hei|hev|m[is]f1)/s.test(Buffer.from(bytes.subarray(0, 12)).toString("latin1"));
