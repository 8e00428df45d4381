/** Provides what the chat UI needs to show the tool calls of a round as the AI SDK does. */
import type { LanguageModelV4StreamPart, LanguageModelV4ToolCall } from "@ai-sdk/provider";
import {
  createToolOutput,
  type Json,
  type MessagePart,
  parsedJson,
  type ToolCall,
} from "@triad/protocol";
import type { AnyLivePart } from "@triad/protocol/internal";
import type { ToolSet } from "./round-context.ts";

/** Lists the calls of dynamic tools, for the record of a response. */
export function listDynamicCalls(
  calls: readonly ToolCall[],
  tools: ToolSet,
): { readonly dynamicCalls?: readonly string[] } {
  const dynamicCalls = calls.flatMap(({ id, name }) => (tools[name]?.type === "dynamic" ? id : []));
  return dynamicCalls.length === 0 ? {} : { dynamicCalls };
}

/**
 * Streams the calls of tools that the provider runs. Such a call comes before the text that uses
 * it, so the browser can't wait for the record. The call is shown together with its result, so that
 * a broken stream leaves no call open.
 */
export function watchProviderCalls(
  show: (part: AnyLivePart) => void,
): (part: LanguageModelV4StreamPart) => void {
  const calls = new Map<string, LanguageModelV4ToolCall>();
  return (part) => {
    if (part.type === "tool-call" && part.providerExecuted === true)
      calls.set(part.toolCallId, part);
    if (part.type !== "tool-result" || part.preliminary === true) return;
    const { toolCallId, toolName, result, isError = false, providerMetadata } = part;
    const call = calls.get(toolCallId);
    if (call === undefined) return;
    const output = createToolOutput(result as Json, isError);
    const parts = [
      { ...call, input: parsedJson(call.input) ?? {}, providerOptions: call.providerMetadata },
      { type: "tool-result", toolCallId, toolName, output, providerOptions: providerMetadata },
    ];
    show({ type: "providerCall", toolCall: toolCallId, parts: parts as MessagePart[] });
  };
}
