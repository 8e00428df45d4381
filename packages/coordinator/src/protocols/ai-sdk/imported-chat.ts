/**
 * Turns the messages of a chat from before Triad into events of a transcript. A call with its
 * result becomes an event in the cluster's voice, which each agent's model gets as a real call.
 * What is too large is left out, and a note takes its place.
 */
import {
  CLUSTER_VOICE,
  type ConversationMessage,
  createToolOutput,
  type ImportedMessage,
  type Json,
  limits,
  truncateText,
  utf8Length,
} from "@triad/protocol";
import type { SentMessage } from "./ui-messages.ts";

type Part = SentMessage["parts"][number];
type ImportedEvent = ImportedMessage["events"][number];

/** A longer text or value is cut to this many bytes of JSON, so that three fit into one event. */
const VALUE_BYTES_MAX = 40_000;

const REPLACED =
  "An earlier version of this chat has made these calls, and they were not undone:\n";

const countBytes = (value: unknown): number => utf8Length(JSON.stringify(value));

export function importMessages(messages: readonly SentMessage[]): readonly ImportedMessage[] {
  const kept: ImportedMessage[] = [];
  let [bytes, events] = [0, 0];
  for (const message of messages.toReversed()) {
    const imported = importMessage(message);
    bytes += countBytes(imported);
    events += Math.max(1, imported.events.length);
    if (bytes > limits.CHAT_IMPORT_BYTES_MAX || events >= limits.CHAT_IMPORT_EVENTS_MAX) break;
    kept.unshift(imported);
  }
  if (kept.length === messages.length) return kept;
  const text = `[Earlier messages left out, because the chat is too long: ${messages.length - kept.length}]`;
  return [createNote("left-out", text), ...kept];
}

function createNote(id: string, text: string): ImportedMessage {
  const shown = JSON.stringify({ id, role: "assistant", parts: [{ type: "text", text }] });
  return { shown, events: [{ by: CLUSTER_VOICE, text }] };
}

/**
 * An edit or a regenerate drops these messages. A model that forgot their calls would pay again.
 */
export function noteReplacedCalls(
  replaced: readonly ImportedMessage[],
): readonly ImportedMessage[] {
  const lines = replaced
    .flatMap(({ events }) => events)
    .flatMap(({ by, text, messages }) => {
      if (messages !== undefined) return `- ${text}`;
      const isEarlierNote = by === CLUSTER_VOICE && text.startsWith(REPLACED);
      return isEarlierNote ? text.slice(REPLACED.length) : [];
    });
  return lines.length === 0
    ? []
    : [createNote("replaced-calls", fitText(REPLACED + lines.join("\n")))];
}

function importMessage({ id, role, metadata, parts: given }: SentMessage): ImportedMessage {
  const parts = given.map(convertInvocation).map(settlePart);
  const events: ImportedEvent[] = [];
  const texts: string[] = [];
  const takeText = (): string => fitText(texts.splice(0).join("\n\n").trim());
  for (const part of parts) {
    if (part.type === "text") texts.push(part.text ?? "");
    if (part.type === "file") texts.push(describeFile(part));
    if (role === "assistant" && isCall(part)) events.push(importCall(part, takeText()));
  }
  const text = takeText();
  if (text !== "") events.push({ by: role, text });
  return { shown: JSON.stringify({ id, role, metadata, parts }), events };
}

const isCall = ({ type }: Part): boolean => type.startsWith("tool-") || type === "dynamic-tool";

const describeFile = ({ filename = "" }: Part): string =>
  `[File ${JSON.stringify(filename)}, left out]`;

/** Version 4 of the AI SDK stored a call in this form. */
function convertInvocation(part: Part): Part {
  if (part.type !== "tool-invocation" || part["toolInvocation"] === undefined) return part;
  const { toolName, toolCallId, args, state, result } = Object(part["toolInvocation"]);
  const call = { type: `tool-${toolName}`, toolCallId, input: args };
  return state === "result" ? { ...call, state: "output-available", output: result } : call;
}

/** No task waits for an open call of the old chat, so a page must not offer to answer it. */
function settlePart(part: Part): Part {
  if (part.type === "file" && String(part.url).startsWith("data:"))
    return { type: "text", text: describeFile(part) };
  if (!isCall(part) || part.state?.startsWith("output-")) return part;
  const { approval: _, ...call } = part;
  return { ...call, state: "output-error", errorText: "This call has no result." };
}

/** @param text what the assistant has said before the call */
function importCall(part: Part, text: string): ImportedEvent {
  const name =
    part.type === "dynamic-tool" ? String(part["toolName"]) : part.type.slice("tool-".length);
  const call = { toolCallId: "imported", toolName: name.slice(0, limits.NAME_LENGTH_MAX) };
  const hasFailed = part.state !== "output-available";
  const result = hasFailed ? (part.errorText ?? "The call was not approved.") : part.output;
  const input = fitValue(part["input"] ?? {});
  const output = createToolOutput(fitValue(result ?? null), hasFailed);
  const said = text === "" ? [] : [{ type: "text", text } as const];
  const messages: readonly ConversationMessage[] = [
    {
      role: "assistant",
      by: "assistant",
      // Providers want an object as the input.
      parts: [
        ...said,
        { type: "tool-call", ...call, input: typeof input === "object" ? input : { input } },
      ],
    },
    { role: "tool", by: "assistant", parts: [{ type: "tool-result", ...call, output }] },
  ];
  const summary = `${call.toolName} with ${shorten(input)} ${hasFailed ? "failed with" : "gave"} ${shorten(output.value)}`;
  return { by: CLUSTER_VOICE, text: summary.toWellFormed(), messages: JSON.stringify(messages) };
}

const shorten = (value: unknown): string => truncateText(JSON.stringify(value), 200);

const fitValue = (value: unknown): Json =>
  countBytes(value) <= VALUE_BYTES_MAX ? (value as Json) : fitText(JSON.stringify(value));

function fitText(text: string): string {
  let length = Math.min(text.length, VALUE_BYTES_MAX);
  while (countBytes(text.slice(0, length)) > VALUE_BYTES_MAX) length = Math.floor(length * 0.9);
  return truncateText(text, length).toWellFormed();
}
