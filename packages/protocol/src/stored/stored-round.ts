/**
 * Encodes and decodes the text of a `round` event in the transcript. From feature level 4 on, the
 * text is a list of messages as JSON. Before, it has the form of released-round.ts.
 */
import { type ConversationMessage, findParts, TRANSFER } from "../conversation/message.ts";
import { jsonBeginning, parsedJson } from "../text/json-beginning.ts";
import { messagesOfRound, type ReleasedText } from "./released-round.ts";

/** The text of a `round` event. */
export const encodeRound = (messages: readonly ConversationMessage[]): string =>
  JSON.stringify({ messages });

/**
 * Whether the round is stored as messages.
 * @param text the event's text, or only its beginning
 */
export const holdsMessages = (text: string): boolean => text.startsWith('{"messages":');

export function decodeRound(by: string, text: string): readonly ConversationMessage[] {
  const stored = (parsedJson(text) ?? jsonBeginning(text) ?? {}) as unknown as
    | ReleasedText
    | { readonly messages: Partial<ConversationMessage>[] };
  if ("messages" in stored)
    return stored.messages.filter(
      (message): message is ConversationMessage => message.parts !== undefined,
    );
  if ("summary" in stored)
    return [
      { role: "triad", by, parts: [{ type: "summary", text: stored.summary, from: stored.from }] },
    ];
  const messages = messagesOfRound(by, stored);
  // Level 3 does not store a hand-off. Its tool's result names the agent.
  const transfer = findParts(messages, "tool-result").find(
    ({ toolName, output }) =>
      toolName === TRANSFER + (output.value as { readonly assistant?: string } | null)?.assistant,
  );
  if (transfer === undefined) return messages;
  return [
    ...messages,
    {
      role: "triad",
      by,
      parts: [{ type: "handoff", to: transfer.toolName.slice(TRANSFER.length) }],
    },
  ];
}
