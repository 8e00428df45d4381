/**
 * Tells whether a user has edited a message or the browser has only sent it again. Mistaking a
 * resent message for an edit would cancel and repeat work. So only the text and the files are
 * compared, with the version that first arrived.
 */
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { getAgentInput } from "../../rules/state/records/input-records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { wasRedacted } from "../chats/sent-text.ts";
import { readUiMessage, type SentMessage } from "./ui-messages.ts";

const hash = (content: unknown): string =>
  createHash("sha256").update(JSON.stringify(content)).digest("hex").slice(0, 20);

/**
 * Joins three hashes: of the text, of the files' names, and of the files' contents. The third is
 * empty if any file is given only as a URL.
 */
export function digestMessage(message: SentMessage): string {
  const { text, files = [] } = readUiMessage(message);
  const contents = files.map((file) => file.hash);
  const bytes = contents.includes(undefined) ? "" : hash(contents);
  return [hash(text.trim().toWellFormed()), hash(files.map(({ name }) => name)), bytes].join(".");
}

/**
 * Compares a sent message with the digest of its first version. File URLs are ignored, because a
 * URL may be signed again or replace a data URL.
 * @param task the task that the first version opened. If its guardrails rewrote the text, the
 *   original and the rewritten text both match, because the chat UI may resend either
 */
export function isSameMessage(
  state: StateReader,
  task: string,
  first: string,
  sent: SentMessage,
): boolean {
  const [firstText, firstNames, firstBytes] = first.split(".");
  const [text, names, bytes] = digestMessage(sent).split(".");
  if (firstBytes && bytes ? firstBytes !== bytes : firstNames !== names) return false;
  if (text === firstText) return true;
  const input = state.input(task);
  if ((input?.originals ?? input?.rewritten) === undefined) return false;
  return (
    text === hash(getAgentInput(input).trim()) || wasRedacted(state, task, readUiMessage(sent).text)
  );
}

/**
 * Like `isSameMessage`, for callers that have the first version itself. A route resends the whole
 * chat with each request, so equal messages are recognized without hashing.
 */
export function isSentAgain(
  state: StateReader,
  task: string,
  first: SentMessage,
  sent: SentMessage,
): boolean {
  return (
    isDeepStrictEqual(first.parts, sent.parts) ||
    isSameMessage(state, task, digestMessage(first), sent)
  );
}
