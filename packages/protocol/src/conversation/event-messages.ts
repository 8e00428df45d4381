/**
 * The messages of an event. This is the one function that knows all stored forms, also those of
 * earlier releases. The events themselves never change, because they are a hash chain.
 */
import type { FileView } from "../api/api-types.ts";
import { messagesOfRound, type ReleasedText, releasedRound } from "../compat/released-round.ts";
import { jsonBeginning, parsedJson } from "../text/json-beginning.ts";
import {
  type ConversationMessage,
  findParts,
  type MessagePart,
  type TriadPart,
} from "./message.ts";

/**
 * The author of what the cluster itself tells a conversation, in an `observed` event with a step.
 * No agent can have this name.
 */
export const CLUSTER_VOICE = "[triad]";
/** The text of the `ended` event of a task whose message a guardrail has refused. */
export const REFUSED = "refused";
/** The model hands off with a tool of this name, followed by the agent's. */
export const TRANSFER = "transfer_to_";
/** The same for a call of another agent. */
export const ASK = "ask_";
/** From this feature level on, a round is stored as messages. */
export const MESSAGES_LEVEL = 4;

export interface StoredEvent {
  readonly type: "observed" | "opened" | "step" | "ended" | "round";
  readonly by: string;
  readonly text: string;
  readonly files?: readonly FileView[] | undefined;
  readonly user?: string | undefined;
  readonly messages?: string | undefined;
}

/** An event with its messages. */
export interface DecodedEvent extends Pick<StoredEvent, "type" | "by"> {
  readonly seq: number;
  readonly task: string;
  readonly step: number;
  readonly messages: readonly ConversationMessage[];
}

/** The text of a `round` event. */
export function encodeRound(
  messages: readonly ConversationMessage[],
  level: number = MESSAGES_LEVEL,
): string {
  return JSON.stringify(level >= MESSAGES_LEVEL ? { messages } : releasedRound(messages));
}

/** The text of a `round` event as the API has shown it since feature level 3. */
export const releasedText = (text: string): string =>
  holdsMessages(text) ? JSON.stringify(releasedRound(decodeRound("", text))) : text;

/** Whether a worker of level 3 could not read this round. @param text its beginning is enough */
export const holdsMessages = (text: string): boolean => text.startsWith('{"messages":');

/** @param event if its text is only the beginning, the messages end early */
export function decodeEvent(event: StoredEvent): readonly ConversationMessage[] {
  const { type, by, text, files = [], user } = event;
  if (type === "round") return decodeRound(by, text);
  const stored =
    event.messages === undefined
      ? undefined
      : (JSON.parse(event.messages) as readonly ConversationMessage[]);
  if (type === "ended")
    return [
      ...(stored ?? []),
      { role: "triad", by, parts: [{ type, how: classifyEnd(text), text }] },
    ];
  if (stored !== undefined) return stored;
  if (by === CLUSTER_VOICE) return [{ role: "triad", by, parts: [{ type: "note", text }] }];
  const parts: MessagePart[] = [
    ...(text === "" ? [] : [{ type: "text", text } as const]),
    ...files.map((file) => ({ type: "file", mediaType: file.type, file }) as const),
  ];
  const isOfUser = by === "user" && type !== "step";
  return parts.length === 0
    ? []
    : [
        {
          role: isOfUser ? "user" : "assistant",
          by,
          ...(user === undefined ? {} : { user }),
          parts,
        },
      ];
}

function classifyEnd(status: string): Extract<TriadPart, { type: "ended" }>["how"] {
  if (status === "completed" || status === REFUSED) return status;
  return status.endsWith(": TRIAD_INTERRUPTED") ? "interrupted" : "early";
}

function decodeRound(by: string, text: string): readonly ConversationMessage[] {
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
