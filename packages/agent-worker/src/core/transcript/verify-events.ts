/**
 * Verifies the hash chain of events from a coordinator, so that an agent never sees an altered
 * past. An event's id is the SHA-256 of its canonical bytes, which include the id of the event
 * before it. The caller passes the hash function, because core has no crypto.
 */
import { encodeCanonical, type TranscriptEvent, TriadError } from "@triad/protocol";

export type Sha256Hex = (bytes: Uint8Array) => string;

export function eventIdOf(event: Omit<TranscriptEvent, "id">, sha256: Sha256Hex): string {
  const { seq, prev, type, at, task, step, by, text, body, facts, files } = event;
  const named = files === undefined ? {} : { files: files.map((file) => ({ ...file })) };
  const all = { seq, prev, type, at, task, step, by, text, facts, ...named };
  if (body === undefined) return sha256(encodeCanonical(all));
  const { ref, bytes, chunks } = body;
  return sha256(encodeCanonical({ ...all, body: { ref, bytes, chunks } }));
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
  let before: TranscriptEvent | undefined;
  for (const event of events) {
    if (before !== undefined && event.seq !== before.seq + 1)
      throw broken(event.seq, "the event before it is missing");
    if (before !== undefined && event.prev !== before.id)
      throw broken(event.seq, "it does not refer to the event before it");
    if (before === undefined && event.seq === 1 && event.prev !== "")
      throw broken(event.seq, "it is the first event, but refers to an earlier one");
    if (eventIdOf(event, sha256) !== event.id)
      throw broken(event.seq, "its id is not the hash of its content");
    before = event;
  }
  if (before !== undefined && before.id !== next)
    throw broken(before.seq, "the event after it refers to another one");
}

function broken(seq: number, problem: string): TriadError {
  return new TriadError(
    "TRIAD_FRAME_INVALID",
    `event ${seq} of the transcript breaks its hash chain: ${problem}`,
    { seq },
  );
}
