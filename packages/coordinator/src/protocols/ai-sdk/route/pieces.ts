/**
 * Imports the missing pieces of a chat's history into the conversation. The history comes from a
 * route: the application's HTTP handler, which calls `client.streamChat` with the messages from its
 * own database.
 *
 * A piece is one text or tool call that no task has recorded in this form, such as a message that
 * the route has added or rewritten. A piece is identified by its content, so it is imported only
 * once, although the route sends it with every request.
 */
import { hash } from "node:crypto";
import { CLUSTER_VOICE, type ImportedMessage, limits } from "@triad/protocol";
import { isLinkedFile } from "../../../rules/state/features/chats/linked-files.ts";
import type { EventRecord } from "../../../rules/state/records/event-record.ts";
import { importMessages } from "../stored/imported-chat.ts";
import type { SentMessage } from "../ui-messages.ts";
import { isCall, type Part } from "./recorded-answer.ts";

export interface Piece {
  /** Equal for equal content, whatever the id of its message. */
  readonly key: string;
  readonly message: SentMessage;
  /** Whether the input guardrails must check it. */
  readonly needsCheck: boolean;
  readonly files: NonNullable<EventRecord["files"]>;
}

/**
 * An item of the history that the model should read: a recorded event, or a piece that is still to
 * be imported. The test `"key" in item` identifies a piece.
 */
export type Wanted = EventRecord | Piece;

const digest = (content: unknown): string => hash("sha256", JSON.stringify(content)).slice(0, 32);

export function createPiece(
  { id, role }: SentMessage,
  parts: readonly Part[],
  { needsCheck = false, files = [] }: Partial<Piece> = {},
): Piece {
  // A file's URL may be signed again for each request, so its query is left out of the key.
  const content = parts.map((part) =>
    isCall(part) ? part : [part.text, part.filename, String(part.url).split("?")[0]],
  );
  return { key: digest([role, content, files]), message: { id, role, parts }, needsCheck, files };
}

const LEFT_OUT = "Earlier messages are left out, because the chat is too long.";
/** The key of the note (`LEFT_OUT`) that replaces this piece and the new pieces before it. */
const getCutKey = ({ key, message }: Piece): string => digest(["cut", key, message.id]);

interface ImportContext {
  /** The pieces that the conversation has, by their keys. */
  readonly stored: ReadonlyMap<string, EventRecord>;
  readonly hasGuardrails: boolean;
  /** Whether an opened chat shows these pieces. It shows only the history of its first task. */
  readonly isShown: boolean;
  readonly warnings: string[];
}

/**
 * Replaces each piece by its stored event, or by a message to import. Such a message has `events`
 * for the model, and `shown`, the JSON of the message for the chat UI. If the new pieces exceed the
 * limits, the oldest are dropped.
 */
export function importPieces(
  history: readonly Wanted[],
  context: ImportContext,
): readonly (EventRecord | ImportedMessage)[] {
  const { hasGuardrails, isShown, warnings } = context;
  const items = findStoredPieces(history, context);
  const newPieces = items.filter((item) => "key" in item);
  // Guardrails check a limited number of pieces per request, so older pieces are dropped.
  const oldestCheckablePiece = hasGuardrails
    ? newPieces.filter(({ needsCheck }) => needsCheck).at(-limits.SHAPED_CHECKS_MAX)
    : undefined;
  const importablePieces = newPieces.slice(
    oldestCheckablePiece === undefined ? 0 : newPieces.indexOf(oldestCheckablePiece),
  );
  const messages = importablePieces.map(({ message }, n) => ({
    ...message,
    id: message.id === importablePieces[n - 1]?.message.id ? `${message.id}-${n}` : message.id,
    parts: message.parts.map((part) => explainDenial(part, hasGuardrails)),
  }));
  // The filter removes the truncation note that `importMessages` may put first.
  const importedMessages = importMessages(messages, {
    isFromRoute: true,
  }).filter(({ shown }, n) => n > 0 || JSON.parse(shown).id === messages[0]?.id);
  const droppedCount = newPieces.length - importedMessages.length;
  if (droppedCount > 0)
    warnings.push(
      `the history is too long to import, so the model lacks its oldest ${droppedCount} texts and calls`,
    );

  let piecesVisited = 0;
  return items.flatMap((item, at): (EventRecord | ImportedMessage)[] => {
    if (!("key" in item)) return [item];
    const {
      key,
      message: { id, role },
      needsCheck,
      files,
    } = item;
    const imported = importedMessages[piecesVisited++ - droppedCount];
    const emptyUiMessage = JSON.stringify({ id, role, parts: [] });
    // The last of the dropped pieces becomes a note that stands for them all.
    if (imported === undefined)
      return piecesVisited < droppedCount
        ? []
        : [
            {
              key: getCutKey(item),
              shown: emptyUiMessage,
              events: [{ by: CLUSTER_VOICE, text: LEFT_OUT }],
            },
          ];
    const [event = { by: role, text: "" }] = imported.events;
    warnings.push(...describeLosses(item, event));
    return [
      {
        key,
        shown: isShown ? imported.shown : emptyUiMessage,
        events: [{ ...event, ...(files.length > 0 && { files }) }],
        ...(needsCheck && { needsCheck }),
        ...("key" in (items[at - 1] ?? {}) && { follows: true }),
      },
    ];
  });
}

/**
 * Replaces each piece that is already stored by its event. Also drops what an earlier request has
 * dropped: the beginning of a history that was too long, and exchanges that a guardrail rejected.
 */
function findStoredPieces(
  history: readonly Wanted[],
  { stored, warnings }: ImportContext,
): readonly Wanted[] {
  const cutAt = history.findLastIndex((item) => "key" in item && stored.has(getCutKey(item)));
  let isInRejectedExchange = false;
  return history.flatMap((item, at) => {
    if (!("key" in item)) {
      isInRejectedExchange = false;
      return item;
    }
    if (at <= cutAt) return at === cutAt ? (stored.get(getCutKey(item)) ?? []) : [];
    const { id, role, parts } = item.message;
    const event = stored.get(item.key);
    // A piece that a guardrail has rejected is stored as an empty event.
    const isEmpty = event?.text === "" && (event.messages ?? event.files) === undefined;
    if (isEmpty)
      warnings.push(`a guardrail has refused a text of the message ${JSON.stringify(id)}`);
    if (role === "user") isInRejectedExchange = isEmpty;
    else if (isInRejectedExchange && !parts.some(isCall)) return [];
    return event ?? item;
  });
}

/** Returns warnings about files and text that the import has left out of a piece. */
function describeLosses(
  { message: { id, role, parts } }: Piece,
  { text, messages = "" }: ImportedMessage["events"][number],
): readonly string[] {
  const name = `the earlier message ${JSON.stringify(id)}`;
  const lacksFile = parts.some(
    (part) => part.type === "file" && !(role === "user" && isLinkedFile(part)),
  );
  const isCut = /… \[\d+ more characters are not shown\]/.test(
    parts.some(isCall) ? messages : text,
  );
  return [
    ...(lacksFile ? [`the model gets only the name of a file in ${name}`] : []),
    ...(isCut ? [`the model gets only the beginning of a long part of ${name}`] : []),
  ];
}

/**
 * Turns a denied call into its final form. No guardrail checks an imported call, so the reason that
 * a user typed is included only if the team has no guardrails.
 */
export function explainDenial(part: Part, hasGuardrails: boolean): Part {
  const { approval } = part;
  if (approval?.approved !== false) return part;
  const reason = hasGuardrails && approval["isAutomatic"] !== true ? undefined : approval.reason;
  return {
    ...part,
    state: "output-denied",
    ...(reason && { errorText: `The call was not approved: ${reason}` }),
  };
}
