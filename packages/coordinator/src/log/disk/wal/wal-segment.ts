/**
 * Names and headers of segment files. A segment is preallocated; the space after its last batch is
 * zeros.
 */
import { TriadError } from "@triad/protocol";

const SEGMENT_NAME = /^wal-([0-9]{12})\.log$/;
/** A segment being prepared. A file with this name was never part of the log. */
export const SPARE_NAME = "wal-spare.tmp";
export const SEGMENT_NUMBER_FIRST = 1;
const FORMAT_VERSION = 1;

export function segmentName(number: number): string {
  return `wal-${String(number).padStart(12, "0")}.log`;
}

/** The numbers of the segment files among `names`, ascending. */
export function segmentNumbers(names: readonly string[]): number[] {
  const numbers: number[] = [];
  for (const name of names) {
    const match = SEGMENT_NAME.exec(name);
    if (match !== null) numbers.push(Number(match[1]));
  }
  return numbers.sort((a, b) => a - b);
}

/**
 * Payload of a `segment` record: format version and file number. The number reveals a renamed file.
 */
export function segmentHeader(number: number): Uint8Array {
  const bytes = new Uint8Array(16);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, FORMAT_VERSION, true);
  view.setUint32(8, number, true);
  return bytes;
}

export function segmentHeaderFits(payload: Uint8Array, number: number): boolean {
  if (payload.length !== 16) return false;
  const view = new DataView(payload.buffer, payload.byteOffset, 16);
  return view.getUint32(0, true) === FORMAT_VERSION && view.getUint32(8, true) === number;
}

/** The error for the operator: which file, where, what is wrong, and what to do. */
export function corruptLog(path: string, offset: number, reason: string): TriadError {
  return new TriadError(
    "TRIAD_STORE_CORRUPT",
    `${path} is damaged at byte ${offset}: ${reason}. Synced data is lost, so this coordinator must not vote or answer. ` +
      "Replace this coordinator, or restore a backup if it is the only one. Do not repair the file by hand.",
    { file: path, offset, reason },
  );
}
