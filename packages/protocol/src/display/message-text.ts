/** Describes the messages of a model's call for people. */

import type { MessagePart, ToolOutput } from "../conversation/message.ts";
import type { CallMessage, ModelResponse } from "../conversation/model-response.ts";
import { decodeModelResponse } from "../conversation/recorded-response.ts";
import type { Json } from "../text/json.ts";

/** One part of a message, prepared for display. */
export interface PartWords {
  /**
   * `call`: a tool's arguments. `result`: what it returned. `file`: its type, without the content.
   */
  readonly kind: "text" | "thought" | "call" | "result" | "file";
  readonly text: string;
  readonly tool?: string;
}

const toText = (value: unknown): string =>
  typeof value === "string" ? value : (JSON.stringify(value) ?? "");

/** Without sources and empty texts. */
export function describeParts({ parts }: CallMessage): readonly PartWords[] {
  return parts
    .filter(({ type }) => type !== "source")
    .map(describePart)
    .filter(({ text, tool }) => text !== "" || tool !== undefined);
}

/** A part of a shortened record may lack any field. */
function describePart(part: MessagePart): PartWords {
  // `used` is the input after the tool's schema has parsed it, if that differs.
  if (part.type === "tool-call")
    return { kind: "call", tool: toText(part.toolName), text: toText(part.used ?? part.input) };
  if (part.type === "tool-result")
    return { kind: "result", tool: toText(part.toolName), text: describeOutput(part.output) };
  if ("mediaType" in part) {
    const name = "filename" in part ? toText(part.filename) : "";
    return { kind: "file", text: `${name} ${part.mediaType}`.trim() };
  }
  return {
    kind: part.type === "reasoning" ? "thought" : "text",
    text: toText("text" in part ? part.text : part),
  };
}

function describeOutput(output: ToolOutput | undefined): string {
  const { type, value = output } = output ?? {};
  if (type !== "content" || !Array.isArray(value)) return toText(value);
  return value
    .map((part) =>
      typeof part === "object" && part !== null ? describePart(part).text : toText(part),
    )
    .join("\n");
}

export function formatParts(parts: readonly PartWords[]): string {
  const lines = parts.map(({ kind, text, tool }) => {
    if (tool !== undefined)
      return kind === "call" ? `calls tool ${tool} with ${text}` : `${tool} returned ${text}`;
    return kind === "text" ? text : `[${kind}: ${text}]`;
  });
  return lines.join("\n");
}

/** A message as plain text. */
export const formatMessage = (message: CallMessage): string => formatParts(describeParts(message));

/** What the model said, without its reasoning. */
export function formatRecordedResponse(record: Json): string {
  const parts = describeParts(decodeModelResponse(record).message);
  if (parts.length === 0)
    return toText((record as { readonly text?: Json } | null)?.text ?? record);
  return formatParts(parts.filter(({ kind }) => kind !== "thought"));
}

/** Why a response is incomplete. Undefined if it is complete. */
export function describeEarlyEnd({ finishReason }: ModelResponse): string | undefined {
  if (finishReason === "length") return "The answer reached its limit of tokens.";
  return finishReason === "content-filter"
    ? "The provider withheld the rest of the answer."
    : undefined;
}
