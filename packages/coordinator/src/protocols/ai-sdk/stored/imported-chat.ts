/**
 * Imports chat messages that Triad has not recorded, such as those from before the application used
 * Triad, as events of a transcript. A tool call with its result becomes an event by
 * `CLUSTER_VOICE`, which every agent's model reads as a real call. Content that is too large is
 * left out, and replaced by a note.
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
import {
  encodeLinkedFiles,
  isLinkedFile,
} from "../../../rules/state/features/chats/linked-files.ts";
import { digestMessage } from "../message-digest.ts";
import type { SentMessage } from "../ui-messages.ts";

type Part = SentMessage["parts"][number];
type ImportedEvent = ImportedMessage["events"][number];

/** A longer text or value is cut to this many bytes of JSON, so that three fit into one event. */
const VALUE_BYTES_MAX = 40_000;

/** A message counts twice: as the chat UI shows it, and as a model gets it. Both are JSON in JSON. */
const IMPORT_BYTES_MAX = 3 * limits.VALUE_BYTES_MAX;

const REPLACED_CALLS_HEADING =
  "An earlier version of this chat has made these calls, and they were not undone:\n";

const countBytes = (value: unknown): number => utf8Length(JSON.stringify(value));

/**
 * The most bytes for each text and value: in what the chat UI shows (`shown`), and in what the
 * model gets (`heard`).
 */
interface Sizes {
  readonly shown: number;
  readonly heard: number;
}

/** These sizes are tried in order, so large values are cut before any message is left out. */
const SIZES: readonly Sizes[] = [
  { shown: Number.POSITIVE_INFINITY, heard: VALUE_BYTES_MAX },
  { shown: VALUE_BYTES_MAX, heard: VALUE_BYTES_MAX },
  { shown: 4_000, heard: VALUE_BYTES_MAX },
  { shown: 4_000, heard: 4_000 },
];

/** Nothing is cut as long as the whole history fits. */
const UNTRUNCATED: Sizes = { shown: Number.POSITIVE_INFINITY, heard: limits.VALUE_BYTES_MAX };

interface ImportOptions {
  /** The messages only become a note of their calls, so their long values are always cut. */
  readonly isForNote?: boolean;
  /** A route sends the messages again with each request, and a browser may have written them. */
  readonly isFromRoute?: boolean;
}

function takeNewest(
  messages: readonly SentMessage[],
  sizes: Sizes,
  options: ImportOptions,
): readonly ImportedMessage[] {
  const { isFromRoute = false, isForNote } = options;
  const bytesMax = isForNote ? limits.CHAT_IMPORT_BYTES_MAX : IMPORT_BYTES_MAX;
  const newest: ImportedMessage[] = [];
  let [bytes, events] = [0, 0];
  for (const message of messages.toReversed()) {
    let imported = importMessage(message, sizes, isFromRoute);
    const isHuge =
      countBytes(imported) > bytesMax / 2 ||
      imported.events.length > limits.CHAT_IMPORT_EVENTS_MAX / 2;
    if (isHuge && sizes === SIZES.at(-1))
      imported = createNote(
        `left-out-${newest.length}`,
        "[A message is left out, because it is too long]",
      );
    bytes += countBytes(imported);
    events += Math.max(1, imported.events.length);
    if (bytes > bytesMax || events >= limits.CHAT_IMPORT_EVENTS_MAX) break;
    newest.unshift(imported);
  }
  return newest;
}

export function importMessages(
  messages: readonly SentMessage[],
  options: ImportOptions = {},
): readonly ImportedMessage[] {
  let best: readonly ImportedMessage[] = [];
  for (const sizes of options.isForNote ? SIZES : [UNTRUNCATED, ...SIZES]) {
    if (best.length === messages.length) break;
    const candidate = takeNewest(messages, sizes, options);
    if (candidate.length > best.length) best = candidate;
  }
  if (best.length === messages.length) return best;
  const text = `[Earlier messages left out, because the chat is too long: ${messages.length - best.length}]`;
  return [createNote("left-out", text), ...best];
}

function createNote(id: string, text: string): ImportedMessage {
  const shown = JSON.stringify({ id, role: "assistant", parts: [{ type: "text", text }] });
  return { shown, events: [{ by: CLUSTER_VOICE, text }] };
}

/**
 * Returns a note that lists the tool calls of messages that an edit or a regenerate drops. A model
 * that did not know of these calls might repeat them, and for example pay twice.
 */
export function noteReplacedCalls(
  replaced: readonly ImportedMessage[],
): readonly ImportedMessage[] {
  const lines = replaced
    .flatMap(({ events }) => events)
    .flatMap(({ by, text, messages }) => {
      if (messages !== undefined && by === CLUSTER_VOICE) return `- ${text}`;
      const isEarlierNote = by === CLUSTER_VOICE && text.startsWith(REPLACED_CALLS_HEADING);
      return isEarlierNote ? text.slice(REPLACED_CALLS_HEADING.length) : [];
    });
  return lines.length === 0
    ? []
    : [createNote("replaced-calls", fitText(REPLACED_CALLS_HEADING + lines.join("\n")))];
}

function importMessage(message: SentMessage, sizes: Sizes, isFromRoute: boolean): ImportedMessage {
  const { id, role, metadata, parts: rawParts } = message;
  const parts = rawParts.map(convertInvocation).map(settlePart);
  const isUserInput = isFromRoute && role === "user";
  const linked = isUserInput ? parts.filter(isLinkedFile).slice(0, limits.FILES_MAX) : [];
  const events: ImportedEvent[] = [];
  const texts: string[] = [];
  const takeText = (): string => fitText(texts.splice(0).join("\n\n").trim(), sizes.heard);
  for (const part of parts) {
    if (part.type === "text") texts.push(part.text ?? "");
    if (part.type === "file" && !linked.includes(part)) texts.push(describeFile(part));
    if (role === "assistant" && isCall(part))
      events.push(importCall(part, takeText(), sizes.heard));
  }
  const text = takeText();
  if (text !== "" || linked.length > 0)
    events.push({ by: role, text, ...encodeLinkedFiles(linked) });
  const uiMessage = {
    id,
    role,
    ...fitFields({ metadata }, sizes.shown),
    parts: parts.map((part) => fitFields(part, sizes.shown)),
  };
  return {
    shown: JSON.stringify({ ...uiMessage, ...(isUserInput && { digest: digestMessage(message) }) }),
    events,
    ...(isUserInput && events.length > 0 && { needsCheck: true }),
  };
}

function fitFields(fields: object, bytesMax: number): object {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries.map(([name, value]) => [name, fitValue(value, bytesMax)]));
}

const toText = (value: unknown): string => (typeof value === "string" ? value : "");

const isCall = ({ type }: Part): boolean => type.startsWith("tool-") || type === "dynamic-tool";

const describeFile = ({ filename = "" }: Part): string =>
  `[File ${JSON.stringify(filename)}, left out]`;

/** Version 4 of the AI SDK stored a call in this form. */
function convertInvocation(part: Part): Part {
  if (part.type !== "tool-invocation" || part["toolInvocation"] === undefined) return part;
  const { toolName, toolCallId, args, state, result } = Object(part["toolInvocation"]);
  const call = { type: `tool-${toText(toolName)}`, toolCallId, input: args };
  return state === "result" ? { ...call, state: "output-available", output: result } : call;
}

/**
 * Replaces an inline file by its name, and ends an open call with an error. No task waits for an
 * imported call, so the chat UI must not offer to answer it.
 */
function settlePart(part: Part): Part {
  if (part.type === "file" && toText(part.url).startsWith("data:"))
    return { type: "text", text: describeFile(part) };
  if (!isCall(part) || part.state?.startsWith("output-")) return part;
  const { approval: _, ...call } = part;
  return { ...call, state: "output-error", errorText: "This call has no result." };
}

/** @param text what the assistant has said before the call */
function importCall(part: Part, text: string, bytesMax: number): ImportedEvent {
  const name =
    part.type === "dynamic-tool" ? toText(part["toolName"]) : part.type.slice("tool-".length);
  const call = { toolCallId: "imported", toolName: name.slice(0, limits.NAME_LENGTH_MAX) };
  const hasFailed = part.state !== "output-available";
  const result = hasFailed ? (part.errorText ?? "The call was not approved.") : part.output;
  const input = fitValue(part["input"] ?? {}, bytesMax);
  const output = createToolOutput(fitValue(result ?? null, bytesMax), hasFailed);
  const textParts = text === "" ? [] : [{ type: "text", text } as const];
  const messages: readonly ConversationMessage[] = [
    {
      role: "assistant",
      by: "assistant",
      // Providers want an object as the input.
      parts: [
        ...textParts,
        { type: "tool-call", ...call, input: typeof input === "object" ? input : { input } },
      ],
    },
    { role: "tool", by: "assistant", parts: [{ type: "tool-result", ...call, output }] },
  ];
  const summary = `${call.toolName} with ${shorten(input)} ${hasFailed ? "failed with" : "gave"} ${shorten(output.value)}`;
  return { by: CLUSTER_VOICE, text: summary.toWellFormed(), messages: JSON.stringify(messages) };
}

const shorten = (value: unknown): string => truncateText(JSON.stringify(value), 200);

function fitValue(value: unknown, bytesMax: number): Json {
  if (countBytes(value) <= bytesMax) return value as Json;
  return fitText(typeof value === "string" ? value : JSON.stringify(value), bytesMax);
}

function fitText(text: string, bytesMax = VALUE_BYTES_MAX): string {
  let length = Math.min(text.length, bytesMax);
  while (countBytes(text.slice(0, length)) > bytesMax) length = Math.floor(length * 0.9);
  return truncateText(text, length).toWellFormed();
}
