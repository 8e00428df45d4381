/**
 * Tells an edited message of the user from one that is only sent again. A false edit would cancel
 * and repeat work. So only the text and the files count, as they first arrived.
 */
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { getAgentInput } from "../../rules/state/records/input-records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { readUiMessage, type SentMessage } from "./ui-messages.ts";

const hash = (content: unknown): string =>
  createHash("sha256").update(JSON.stringify(content)).digest("hex").slice(0, 20);

/** Has the text, the names of the files, and their bytes unless one has only an address. */
export function digestMessage(message: SentMessage): string {
  const { text, files = [] } = readUiMessage(message);
  const contents = files.map((file) => file.hash);
  const bytes = contents.includes(undefined) ? "" : hash(contents);
  return [hash(text.trim().toWellFormed()), hash(files.map(({ name }) => name)), bytes].join(".");
}

/**
 * An address says nothing of a file: it may be signed anew, or replace a data URL.
 * @param task that of the first message. A page may show what its guardrails have made of the text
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
  return input?.rewritten !== undefined && text === hash(getAgentInput(input).trim());
}

/** For a first message that is at hand. A route sends a whole chat again, so most need no digest. */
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
