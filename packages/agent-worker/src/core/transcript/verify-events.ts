/**
 * Verifies the hash chain of events from a coordinator, so that an agent never sees an altered
 * past. An event's id is the SHA-256 of its canonical bytes, which include the id of the event
 * before it. The caller passes the hash function, because core has no crypto.
 */
import { encodeCanonical, type TranscriptEvent, TriadError } from "@triad/protocol";

export type Sha256Hex = (bytes: Uint8Array) => string;

export function eventIdOf(event: Omit<TranscriptEvent, "id">, sha256: Sha256Hex): string {
  const { seq, prev, type, at, task, step, by, text, body, facts, files } = event;
  const filesField = files === undefined ? {} : { files: files.map((file) => ({ ...file })) };
  const fields = { seq, prev, type, at, task, step, by, text, facts, ...filesField };
  if (body === undefined) return sha256(encodeCanonical(fields));
  const { ref, bytes, chunks } = body;
  return sha256(encodeCanonical({ ...fields, body: { ref, bytes, chunks } }));
}

/**
 * @param events consecutive, oldest first
 * @param next `prev` of the event after them, or the root if there is none
 * @throws TriadError TRIAD_FRAME_INVALID if an id, a link or a number does not fit
 */
export function verifyEvents(
  events: readonly TranscriptEvent[],
  next: string,
  sha256: Sha256Hex,
): void {
  let previous: TranscriptEvent | undefined;
  for (const event of events) {
    if (previous !== undefined && event.seq !== previous.seq + 1)
      throw createChainError(event.seq, "the event before it is missing");
    if (previous !== undefined && event.prev !== previous.id)
      throw createChainError(event.seq, "it does not refer to the event before it");
    if (previous === undefined && event.seq === 1 && event.prev !== "")
      throw createChainError(event.seq, "it is the first event, but refers to an earlier one");
    if (eventIdOf(event, sha256) !== event.id)
      throw createChainError(event.seq, "its id is not the hash of its content");
    previous = event;
  }
  if (previous !== undefined && previous.id !== next)
    throw createChainError(previous.seq, "the event after it refers to another one");
}

function createChainError(seq: number, problem: string): TriadError {
  return new TriadError(
    "TRIAD_FRAME_INVALID",
    `event ${seq} of the transcript breaks its hash chain: ${problem}`,
    { seq },
  );
}
