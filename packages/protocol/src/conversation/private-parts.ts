/**
 * Keeps one user's memory private when several users share a conversation. The tasks of the other
 * users get the texts, and the calls of ordinary tools. They don't get:
 *
 * - the input and the result of a call that has used the memory,
 * - the reasoning of a model that had the memory in its prompt,
 * - a summary that covers such calls.
 */
import type { DecodedEvent } from "./event-messages.ts";
import { type ConversationMessage, findParts, type MessagePart } from "./message.ts";

const PRIVATE_RESULT = "[This call was made for another user, and is private.]";
const PRIVATE_ERROR = "[This call for another user has ended with an error, and is private.]";
const NO_SUMMARY = "Earlier messages are not shown.";

/**
 * Marks the messages that have parts which other users must not get.
 * @param calls the ids of the private calls
 */
export function markPrivateParts(
  user: string,
  messages: readonly ConversationMessage[],
  calls: ReadonlySet<string>,
): readonly ConversationMessage[] {
  return messages.map((message) => {
    const parts = message.parts.map((part) =>
      part.type === "tool-result" && calls.has(part.toolCallId)
        ? { ...part, isPrivate: true as const }
        : part,
    );
    return parts.some((part) => isThought(part) || "isPrivate" in part)
      ? { ...message, memoryOf: user, parts }
      : message;
  });
}

const isThought = ({ type }: MessagePart): boolean =>
  type === "reasoning" || type === "reasoning-file";

/** Whether a summary of these events could have something of a user's memory. */
export const hasPrivateCalls = (entries: readonly DecodedEvent[]): boolean =>
  entries.some(({ messages }) =>
    messages.some(({ memoryOf, role }) => memoryOf !== undefined && role !== "assistant"),
  );

/** The redacted entries. All other users get the same object, so its rendering stays cached. */
const redactedEntries = new WeakMap<DecodedEvent, DecodedEvent>();

/** The events as a task of this user gets them. */
export function redactForUser<E extends DecodedEvent>(
  entries: readonly E[],
  user: string | undefined,
): readonly E[] {
  return entries.map((entry) => {
    if (entry.messages.every(({ memoryOf = user }) => memoryOf === user)) return entry;
    if (!redactedEntries.has(entry))
      redactedEntries.set(entry, { ...entry, messages: redactMessages(entry.messages) });
    return redactedEntries.get(entry) as E;
  });
}

/** A redacted answer loses its `model`, so it is sent like an answer of another model. */
function redactMessages(messages: readonly ConversationMessage[]): readonly ConversationMessage[] {
  const calls = new Set(
    findParts(messages, "tool-result").flatMap(({ toolCallId, isPrivate }) =>
      isPrivate === true ? [toolCallId] : [],
    ),
  );
  const redactPart = (part: MessagePart): readonly MessagePart[] => {
    if (part.type === "summary") return [{ ...part, text: NO_SUMMARY }];
    if ((part.type !== "tool-call" && part.type !== "tool-result") || !calls.has(part.toolCallId))
      return isThought(part) ? [] : [part];
    const call = { toolCallId: part.toolCallId, toolName: part.toolName };
    return [
      part.type === "tool-call"
        ? { type: part.type, ...call, input: {} }
        : {
            type: part.type,
            ...call,
            output: {
              type: "text",
              value: part.output.type.startsWith("error") ? PRIVATE_ERROR : PRIVATE_RESULT,
            },
          },
    ];
  };
  return messages.map(({ memoryOf: _, hookData: _hookData, model, parts, ...message }) => {
    // A `left-out` part applies to one model (left-out.ts), so its message must still name that
    // model.
    const keepsModel = parts.some(({ type }) => type === "left-out") && model !== undefined;
    return { ...message, ...(keepsModel && { model }), parts: parts.flatMap(redactPart) };
  });
}
