/**
 * Renders a round (one model response, with the results of its tool calls) for a prompt. The agent
 * and model that made the round get the *own* form, with all provider data. Every other reader gets
 * the *foreign* form, which any provider accepts. Both forms show a tool call as a real tool call,
 * because a model that sees calls described in text would imitate that.
 */

import type { Json } from "../text/json.ts";
import { isCreatedCallId } from "./call-ids.ts";
import { withFileLines } from "./file-lines.ts";
import {
  type CallPart,
  type ConversationMessage,
  findParts,
  type MessagePart,
  type ResultPart,
  type ToolOutput,
} from "./message.ts";
import {
  createNote,
  escapeNoteTags,
  escapeNoteTagsInJson,
  type PromptMessage,
  type PromptPart,
} from "./notes.ts";

/**
 * The part types that a model gets. Sources are only for people, and unknown types are not sent.
 */
const SENT_PART_TYPES: ReadonlySet<string> = new Set([
  "text",
  "reasoning",
  "file",
  "reasoning-file",
  "custom",
  "tool-call",
  "tool-result",
]);

/** All parts, with their provider data. Only the tag of a note is escaped. */
export function renderOwnRound(messages: readonly ConversationMessage[]): readonly PromptMessage[] {
  const calls = findParts(messages, "tool-call");
  return messages.flatMap(({ role, parts }): readonly PromptMessage[] => {
    if (role === "triad")
      return findParts([{ parts }], "again").map(({ text }) => ({
        role: "user",
        content: escapeNoteTags(text),
      }));
    const content = parts
      .filter(({ type }) => SENT_PART_TYPES.has(type))
      .map((part) => renderOwnPart(part, role === "tool" ? calls : []));
    return content.length === 0 ? [] : [{ role: role === "tool" ? role : "assistant", content }];
  });
}

function renderOwnPart(part: MessagePart, calls: readonly CallPart[]): PromptPart {
  if (part.type === "text") return { ...part, text: escapeNoteTags(part.text) } as PromptPart;
  if (part.type === "tool-call") {
    const { used: _, ...call } = part;
    return call;
  }
  if (part.type !== "tool-result") return part;
  const { isConverted: _, isPrivate: _private, ...result } = part;
  // A provider may need to know who made the call.
  const { providerOptions } = calls.find(({ toolCallId }) => toolCallId === part.toolCallId) ?? {};
  return {
    ...result,
    output: escapeNoteTagsInJson(part.output),
    ...(providerOptions && { providerOptions }),
  } as PromptPart;
}

/** The options of `renderForeignRound`. */
export interface Foreign {
  /** The number of the round's event. */
  readonly seq: number;
  /** False if the round's text must not be shown, or follows in an event of its own. */
  readonly hasWords: boolean;
  /** The calls of a provider's tools whose results begin this round. */
  readonly open: readonly CallPart[];
  /** Truncates a text that is too long for the prompt. */
  cut(text: string): string;
}

/**
 * Texts, files, and calls with their results. A tool that a provider ran becomes an ordinary one.
 */
export function renderForeignRound(
  messages: readonly ConversationMessage[],
  { seq, hasWords, open, cut }: Foreign,
): readonly PromptMessage[] {
  const calls = [...findParts(messages, "tool-call"), ...open];
  const rendered: PromptMessage[] = [];
  let assistantParts: PromptPart[] = [];
  let createdIds = 0;
  const flushResults = (results: readonly ResultPart[], isOfProvider: boolean): void => {
    const resultParts = results.flatMap(({ toolCallId: id, output }) => {
      const call = calls.find(({ toolCallId }) => toolCallId === id);
      if (call === undefined) return [];
      const callIdentity = {
        toolCallId: isCreatedCallId(id) ? id : createPortableId(seq, createdIds++),
        toolName: call.toolName.replace(/[^\w.-]/g, "_").slice(0, 64) || "tool",
      };
      assistantParts.push({
        type: "tool-call",
        ...callIdentity,
        input: truncateInput(escapeNoteTagsInJson(call.input), cut),
      } as PromptPart);
      return [
        {
          type: "tool-result",
          ...callIdentity,
          output: truncateOutput(
            escapeNoteTagsInJson(isOfProvider ? omitEncryptedFields(output) : output),
            cut,
          ),
        },
      ];
    });
    if (assistantParts.length > 0) rendered.push({ role: "assistant", content: assistantParts });
    if (resultParts.length > 0) rendered.push({ role: "tool", content: resultParts });
    assistantParts = [];
  };
  for (const { role, parts } of messages) {
    if (role === "tool") flushResults(findParts([{ parts }], "tool-result"), false);
    for (const part of role === "assistant" ? parts : []) {
      if (part.type === "tool-result") flushResults([part], true);
      else if (
        part.type === "text" &&
        hasWords &&
        part.text.trim() !== "" &&
        !isCompaction(part.providerOptions)
      )
        assistantParts.push({ type: "text", text: escapeNoteTags(cut(part.text)) } as PromptPart);
    }
  }
  flushResults([], false);
  // Most providers take files only from a user.
  const files = findParts(messages, "file").flatMap(({ file }) => file ?? []);
  if (files.length > 0)
    rendered.push({
      role: "user",
      content: withFileLines(
        createNote("The assistant has made these files.").content as string,
        files,
      ),
    });
  return rendered;
}

/** Claude's own summary of a history is a text, but no part of its answer. */
export const isCompaction = (
  data: Readonly<Record<string, Readonly<Record<string, unknown>>>> | undefined,
): boolean => data?.["anthropic"]?.["type"] === "compaction";

/** Nine letters and digits, unique in the conversation. All providers accept only this form. */
const createPortableId = (seq: number, n: number): string =>
  `c${seq.toString(36).padStart(5, "0")}${n.toString(36).padStart(3, "0")}`;

/** Arguments must be an object. */
function truncateInput(input: Json, cut: Foreign["cut"]): Json {
  const fullText = JSON.stringify(input);
  const text = cut(fullText);
  if (text !== fullText) return { beginning: text };
  return typeof input === "object" && input !== null && !Array.isArray(input) ? input : { input };
}

function truncateOutput({ type, value = null }: ToolOutput, cut: Foreign["cut"]): ToolOutput {
  if (type === "content" && Array.isArray(value)) {
    const parts = (value as readonly Readonly<Record<string, Json>>[]).filter(
      (part) => part["type"] !== "custom",
    );
    return {
      type,
      value: parts.map(({ providerOptions: _, ...part }) =>
        typeof part["text"] === "string" ? { ...part, text: cut(part["text"]) } : part,
      ),
    };
  }
  const fullText = typeof value === "string" ? value : JSON.stringify(value);
  const text = cut(fullText);
  return text === fullText && /^(error-)?(text|json)$/.test(type)
    ? { type, value }
    : { type: type.startsWith("error") ? "error-text" : "text", value: text };
}

/** Without the fields that only the provider can read. */
function omitEncryptedFields(output: ToolOutput): ToolOutput {
  return JSON.parse(
    JSON.stringify(output, (name, field: unknown) =>
      /^encrypted|signature$/i.test(name) ? undefined : field,
    ),
  ) as ToolOutput;
}
