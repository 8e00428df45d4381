import type { ModelMessage } from "ai";
import type { ToolRound } from "../model.ts";

/** A round as messages in the AI SDK's format. */
export function messagesOf({ text, calls, results, failed = [], outputs = [], parts, reply }: ToolRound): ModelMessage[] {
  const said = [
    ...(text === "" ? [] : [{ type: "text", text }]),
    ...calls.map(({ id, name, input, sent = input }) => ({ type: "tool-call", toolCallId: id, toolName: name, input: sent })),
  ];
  const told = calls.map(({ id, name }, i) => {
    const value = results[i] ?? null;
    const plain = { type: failed.includes(i) ? "error-json" : "json", value };
    return { type: "tool-result", toolCallId: id, toolName: name, output: outputs[i] ?? plain };
  });
  const messages = [
    { role: "assistant", content: parts ?? said },
    { role: "tool", content: told },
    { role: "user", content: reply ?? [] },
  ];
  return messages.filter(({ content }) => (content as readonly unknown[]).length > 0) as unknown as ModelMessage[];
}
