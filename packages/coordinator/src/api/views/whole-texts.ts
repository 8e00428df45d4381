/**
 * Builds views that contain whole stored texts. A view is a pure function of the state, but stored
 * texts must be read from disks and other coordinators. So the view is built with the texts at
 * hand, the missing ones are fetched, and the view is built again until none is missing.
 */
import { type Body, type BodyRef, limits, type StoredBody, TriadError } from "@triad/protocol";

/**
 * Returns the text to show: the whole text, or its beginning if the answer would grow too large.
 */
export type TextOf = (body: Body) => string;

/** @throws the error of `read` if a text is unavailable */
export async function withWholeTexts<T>(
  build: (textOf: TextOf) => T,
  read: (body: StoredBody) => Promise<string>,
): Promise<T> {
  const loadedTexts = new Map<string, string>();
  for (;;) {
    const missing = new Map<string, BodyRef>();
    let totalBytes = 0;
    const view = build((body) => {
      if (typeof body === "string") return body;
      // Counted for each occurrence, because the answer contains the text that often.
      if (totalBytes + body.bytes > limits.VIEW_BODIES_BYTES_MAX) return body.head;
      totalBytes += body.bytes;
      const text = loadedTexts.get(body.ref);
      if (text === undefined) missing.set(body.ref, body);
      return text ?? body.head;
    });
    if (missing.size === 0) return view;
    for (const body of missing.values()) loadedTexts.set(body.ref, await read(body));
  }
}

/**
 * Falls back to a text's beginning if the whole is unavailable, because one lost text must not
 * block a search or an export.
 */
export async function readWholeText(
  read: (body: StoredBody) => Promise<string>,
  body: Body,
): Promise<{ readonly text: string; readonly isCut: boolean }> {
  if (typeof body === "string") return { text: body, isCut: false };
  try {
    return { text: await read(body), isCut: false };
  } catch (error) {
    if (!(error instanceof TriadError && error.code === "TRIAD_BODY_UNAVAILABLE")) throw error;
    return { text: body.head, isCut: true };
  }
}

/** Returns a small text whole, and of a large text its beginning with a note of its size. */
export function markBeginning(body: Body): string {
  return typeof body === "string" ? body : `${body.head}… [the beginning of ${body.bytes} bytes]`;
}
