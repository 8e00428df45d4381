/**
 * Reference counting for large texts. A body is a text such as a step's output. A short one is
 * stored inline, and a long one as chunks that are named by their hashes. A record retains its
 * chunks when it is first written, and releases them when it is removed. Coordinators delete a
 * chunk without references (docs/internals/state.md, Large outputs).
 *
 * Requests, schedules, steps, partial answers, questions, results of calls, signals, typed replies
 * and transcript events count as references. A task's own
 * output does not: it is the same text as that of its last step, and is removed with it.
 */
import type { Body, StoredBody } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { Transaction } from "./transaction.ts";

/** A text that may be missing, or stored inline. */
export type MaybeStored = Body | StoredBody | null | undefined;

/** Call this when a record with this text is written. Returns the chunks that it refers to. */
export function retainBody(tx: Transaction, body: MaybeStored): readonly string[] {
  const chunks = listChunks(body);
  for (const hash of chunks) {
    const before = tx.chunk(hash);
    tx.put(keys.chunk(hash), { ...before, uses: (before?.uses ?? 0) + 1 });
  }
  return chunks;
}

/** Call this when a record with this text is removed. */
export function releaseBody(tx: Transaction, body: MaybeStored): void {
  for (const hash of listChunks(body)) {
    const before = tx.chunk(hash);
    const uses = (before?.uses ?? 0) - 1;
    if (uses > 0) tx.put(keys.chunk(hash), { ...before, uses });
    else tx.remove(keys.chunk(hash));
  }
}

function listChunks(body: MaybeStored): readonly string[] {
  return typeof body === "object" && body !== null ? [...new Set(body.chunks)] : [];
}

/**
 * The transcript's form of a text: the text itself, or its beginning and a reference to the rest.
 */
export function toEventText(body: Body): { readonly text: string; readonly body?: StoredBody } {
  if (typeof body === "string") return { text: body };
  const { head, ref, bytes, chunks } = body;
  return { text: head, body: { ref, bytes, chunks } };
}

/** The value by which two answers are compared: the text itself, or the hash of a stored text. */
export function toComparableText(body: Body): string {
  return typeof body === "string" ? body : `stored ${body.ref}`;
}

export const sumBodyBytes = (bodies: readonly (StoredBody | undefined)[]): number =>
  bodies.reduce((sum, body) => sum + (body?.bytes ?? 0), 0);
