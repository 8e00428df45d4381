/**
 * Keeps the files that a chat message gives by URL instead of by content. Triad never fetches them.
 * It passes the URLs to models that accept them.
 */
import { type ConversationMessage, fileNameOf, limits } from "@triad/protocol";
import type { StateReader } from "../../store/state-reader.ts";
import { readChatMessage } from "./chat-store.ts";

interface UiMessagePart {
  readonly type: string;
  readonly url?: unknown;
  readonly mediaType?: unknown;
  readonly filename?: unknown;
}

export const isLinkedFile = ({ type, url, mediaType }: UiMessagePart): boolean =>
  type === "file" &&
  typeof url === "string" &&
  /^(?:https?|gs|s3):\/\/[^\n]{1,3000}$/.test(url) &&
  typeof mediaType === "string" &&
  mediaType.length <= limits.NAME_LENGTH_MAX;

/** Encodes the linked files as the field `messages` of the event of a user's message. */
export function encodeLinkedFiles(uiParts: readonly UiMessagePart[]): {
  readonly messages?: string;
} {
  const parts = uiParts.filter(isLinkedFile).map(({ url, mediaType, filename }) => ({
    type: "file" as const,
    mediaType: String(mediaType),
    url: String(url),
    ...(typeof filename === "string" && { filename: fileNameOf(filename) }),
  }));
  const message: ConversationMessage = { role: "user", by: "user", parts };
  return parts.length === 0 ? {} : { messages: JSON.stringify([message]) };
}

export function readLinkedFiles(
  tx: StateReader,
  { id, chat }: { readonly id: string; readonly chat?: string },
): { readonly messages?: string } {
  const uiMessageJson = chat === undefined ? undefined : readChatMessage(tx, id).form;
  return uiMessageJson?.includes("://") ? encodeLinkedFiles(JSON.parse(uiMessageJson).parts) : {};
}
