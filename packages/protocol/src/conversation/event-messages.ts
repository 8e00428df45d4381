/**
 * Converts an event of the transcript into messages. `decodeEvent` is the only function that knows
 * all stored forms, including those of earlier releases. Old events can't be migrated, because they
 * are part of a hash chain.
 */
import type { FileView } from "../api/api-types.ts";
import { decodeRound } from "../stored/stored-round.ts";
import { parsedJson } from "../text/json-beginning.ts";
import type { ConversationMessage, MessagePart, TriadPart } from "./message.ts";

/**
 * The author of the notes that the cluster itself adds to a conversation, as `observed` events with
 * a step number. No agent can have this name.
 */
export const CLUSTER_VOICE = "[triad]";
/** The text of the `ended` event of a task whose message a guardrail has refused. */
export const REFUSED = "refused";

/** The value of an event's `messages` if the real messages are stored in the event's body. */
export const MESSAGES_IN_BODY = "in body";

export interface StoredEvent {
  /**
   * `opened` is a task's input, `step` a step's output, and `ended` the task's final status.
   * `round` is a model response with its tool results. `observed` is any other message, such as
   * imported history.
   */
  readonly type: "observed" | "opened" | "step" | "ended" | "round";
  readonly by: string;
  readonly text: string;
  readonly files?: readonly FileView[] | undefined;
  readonly user?: string | undefined;
  /** Messages as JSON text, or MESSAGES_IN_BODY. */
  readonly messages?: string | undefined;
}

/** An event with its messages. */
export interface DecodedEvent extends Pick<StoredEvent, "type" | "by"> {
  readonly seq: number;
  readonly task: string;
  readonly step: number;
  readonly messages: readonly ConversationMessage[];
}

/** @param event if its text is only the beginning, the messages end early */
export function decodeEvent(event: StoredEvent): readonly ConversationMessage[] {
  const { type, by, text, files = [], user } = event;
  if (type === "round") return decodeRound(by, text);
  const storedMessages = readMessages(event);
  if (type === "ended")
    return [
      ...(storedMessages ?? []),
      { role: "triad", by, parts: [{ type, how: classifyEnd(text), text }] },
    ];
  // For a user's message, `messages` has only the files that are given by a URL.
  const linkedFiles = storedMessages?.[0]?.role === "user" ? storedMessages[0].parts : [];
  if (storedMessages !== undefined && linkedFiles.length === 0) return storedMessages;
  if (by === CLUSTER_VOICE) return [{ role: "triad", by, parts: [{ type: "note", text }] }];
  const parts: MessagePart[] = [
    ...(text === "" ? [] : [{ type: "text", text } as const]),
    ...files.map((file) => ({ type: "file", mediaType: file.type, file }) as const),
    ...linkedFiles,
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

function readMessages({ messages, text }: StoredEvent): readonly ConversationMessage[] | undefined {
  if (messages === undefined) return undefined;
  // Until the body is loaded, the text is a short description, which is no JSON.
  return (messages === MESSAGES_IN_BODY ? parsedJson(text) : JSON.parse(messages)) as never;
}

function classifyEnd(status: string): Extract<TriadPart, { type: "ended" }>["how"] {
  if (status === "completed" || status === REFUSED) return status;
  return status.endsWith(": TRIAD_INTERRUPTED") ? "interrupted" : "early";
}
