/**
 * Converts `turn.messages()` to plain texts, tool calls and results, which every framework
 * understands. langgraph.ts and openai-agents.ts build on it. The reasoning of earlier answers is
 * left out, because no provider needs it again.
 */
import { TriadError } from "@triad/client";
import type { ModelMessage, ToolResultPart } from "ai";

export interface PlainCall {
  readonly id: string;
  readonly name: string;
  readonly input: unknown;
}

export type PlainMessage =
  | { readonly role: "system" | "user"; readonly text: string }
  | { readonly role: "assistant"; readonly text: string; readonly calls: readonly PlainCall[] }
  | { readonly role: "tool"; readonly text: string; readonly id: string; readonly name: string };

/** @throws TriadError TRIAD_STEP_INVALID if a message has a picture or a file */
export function plainHistory(messages: readonly ModelMessage[]): readonly PlainMessage[] {
  return messages.flatMap(({ role, content }): readonly PlainMessage[] => {
    const parts =
      typeof content === "string" ? [{ type: "text" as const, text: content }] : [...content];
    if (parts.some(({ type }) => type === "image" || type === "file")) throw onlyTexts();
    const text = parts.map((part) => (part.type === "text" ? part.text : "")).join("");
    const calls = parts.flatMap((part) =>
      part.type === "tool-call"
        ? [{ id: part.toolCallId, name: part.toolName, input: part.input }]
        : [],
    );
    const results = parts.flatMap((part) =>
      part.type === "tool-result"
        ? [
            {
              role: "tool" as const,
              id: part.toolCallId,
              name: part.toolName,
              text: resultText(part),
            },
          ]
        : [],
    );
    if (role === "tool") return results;
    return role === "assistant" ? [{ role, text, calls }, ...results] : [{ role, text }];
  });
}

export const onlyTexts = (): TriadError =>
  new TriadError(
    "TRIAD_STEP_INVALID",
    "Messages for another framework can have texts and tool calls, but no pictures or files.",
  );

function resultText({ output }: ToolResultPart): string {
  const value = "value" in output ? output.value : output;
  return typeof value === "string" ? value : JSON.stringify(value);
}
