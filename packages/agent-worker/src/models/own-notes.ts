/**
 * Keeps untrusted text in a step's own requests from passing for a note of Triad. The step's code
 * gets real notes from `turn.messages()`, so those are remembered, and all other tags are escaped.
 * That happens when a request is sent, so it does not change what identifies a recorded call.
 */
import { escapeForgedTags, listOwnTags } from "@triad/protocol/internal";
import type { Turn } from "../authoring/turn.ts";

const notesByTurn = new WeakMap<Turn, ReadonlySet<string>>();
const NONE: ReadonlySet<string> = new Set();

/** Call this with the messages that Triad renders for the step's code. Returns them. */
export function rememberNotes<T extends readonly object[]>(turn: Turn, messages: T): T {
  notesByTurn.set(turn, new Set([...(notesByTurn.get(turn) ?? []), ...listOwnTags(messages)]));
  return messages;
}

export const escapeForgedNotes = <T>(turn: Turn, request: T): T =>
  escapeForgedTags(request, notesByTurn.get(turn) ?? NONE);
