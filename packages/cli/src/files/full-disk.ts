/** Gives the error of a full disk its code, whichever file was being written. */
import { TriadError } from "@triad/protocol/words";

const NO_ROOM: ReadonlySet<unknown> = new Set(["ENOSPC", "EDQUOT", "EFBIG", 28]);

/** Returns any other error as it is. lmdb names an error by its number, which is 28 for ENOSPC. */
export function translateFullDisk(error: unknown): unknown {
  if (!(error instanceof Error && "code" in error && NO_ROOM.has(error.code))) return error;
  const message = `the disk is full: ${error.message}`;
  return new TriadError("TRIAD_STORE_FAILED", message, undefined, { cause: error });
}
