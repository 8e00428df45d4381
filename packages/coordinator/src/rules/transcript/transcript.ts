/**
 * The hash chain of a conversation: adds number, link and id to events, and verifies whole chains.
 * SHA-256 is an argument, because core code must not import Node.
 *
 * C1: `seq` counts from 1 without gaps.
 * C2: `prev` is the id of the previous event, or empty for the first. So the last id (the root)
 * fixes the whole history.
 * C3: `id` is the SHA-256 of the canonical bytes of all other fields, except `user` and `messages`.
 * Changing this form would break every stored chain; golden files protect it.
 */
import { CanonicalError, hashCanonical, type TranscriptEvent } from "@triad/protocol";

/** SHA-256 in hex. */
export type Sha256 = (bytes: Uint8Array) => string;

/**
 * The end of a chain: its root and the number of its last event. An empty chain is
 * `{ root: "", seq: 0 }`.
 */
export interface ChainEnd {
  readonly root: string;
  readonly seq: number;
}

/**
 * The start of a part of a chain: the number of its first event, and the id of the event before it.
 */
export interface ChainStart {
  readonly seq: number;
  readonly prev: string;
}

/**
 * What is wrong with an event: its number (C1), its link (C2), its id (C3), or a field without a
 * canonical form. `root`: the chain does not end at the expected root.
 */
export type ChainFault = "sequence" | "link" | "identity" | "form" | "root";

export type ChainVerdict =
  | { readonly verified: true }
  | {
      readonly verified: false;
      /** The expected number of the first bad event, or the last event if only the root differs. */
      readonly seq: number;
      readonly reason: ChainFault;
    };

/** The id of an event. Throws `CanonicalError` if a field has no canonical form. */
export function eventId(event: Omit<TranscriptEvent, "id">, sha256: Sha256): string {
  // Lists each field, so that a field added to the object later does not silently change the id.
  const { seq, prev, type, at, task, step, by, text, body, facts, files } = event;
  const fileFields = files?.map(({ id, name, type, bytes }) => ({ id, name, type, bytes }));
  const hashedFields = {
    seq,
    prev,
    type,
    at,
    task,
    step,
    by,
    text,
    facts,
    ...(fileFields === undefined ? {} : { files: fileFields }),
  };
  if (body === undefined) return hashCanonical(hashedFields, sha256);
  const { ref, bytes, chunks } = body;
  return hashCanonical({ ...hashedFields, body: { ref, bytes, chunks } }, sha256);
}

/** Returns the event as the next link of a chain. */
export function appendEvent(
  previous: ChainEnd,
  event: Omit<TranscriptEvent, "seq" | "prev" | "id">,
  sha256: Sha256,
): TranscriptEvent {
  const { type, at, task, step, by, text, body, facts, files, user, messages } = event;
  const bodyField = body === undefined ? {} : { body };
  const linked = {
    seq: previous.seq + 1,
    prev: previous.root,
    type,
    at,
    task,
    step,
    by,
    text,
    ...bodyField,
    facts,
    ...(files === undefined ? {} : { files }),
    ...(user === undefined ? {} : { user }),
    ...(messages === undefined ? {} : { messages }),
  };
  return { ...linked, id: eventId(linked, sha256) };
}

/**
 * Verifies a chain up to `root`, or the part of it that begins at `from`. Damaged events give a
 * verdict, never an exception.
 */
export function verifyChain(
  events: readonly TranscriptEvent[],
  root: string,
  sha256: Sha256,
  from?: ChainStart,
): ChainVerdict {
  let seq = from?.seq ?? 1;
  let prev = from?.prev ?? "";
  for (const event of events) {
    const reason = findFault(event, seq, prev, sha256);
    if (reason !== null) return { verified: false, seq, reason };
    prev = event.id;
    seq++;
  }
  return prev === root ? { verified: true } : { verified: false, seq: seq - 1, reason: "root" };
}

function findFault(
  event: TranscriptEvent,
  seq: number,
  prev: string,
  sha256: Sha256,
): ChainFault | null {
  if (event.seq !== seq) return "sequence";
  if (event.prev !== prev) return "link";
  try {
    return eventId(event, sha256) === event.id ? null : "identity";
  } catch (error) {
    if (error instanceof CanonicalError) return "form";
    throw error;
  }
}
