/**
 * The messages, arguments and results of a trace, in the forms of OpenTelemetry's conventions. They
 * are sent only if the operator turns that on.
 */
import {
  type CallMessage,
  decodeModelCall,
  describeParts,
  type EffectView,
  effectKind,
  type Json,
  type PartWords,
  parsedJson,
  textOf,
} from "@triad/protocol";
import { FINISH_REASONS } from "./answer-attributes.ts";

type Attributes = Readonly<Record<string, string>>;

/**
 * Limits in characters. Each round repeats the conversation, and collectors reject large requests.
 */
export const TEXT_MAX = 8_000;
export const MESSAGES_MAX = 32_000;
export const TRACE_MAX = 2_000_000;

const truncate = (text: string): string =>
  text.length <= TEXT_MAX
    ? text
    : `${text.slice(0, TEXT_MAX).toWellFormed()}… [${text.length - TEXT_MAX} more characters]`;

function toSpanPart({ kind, text: fullText, tool }: PartWords): Json {
  const text = truncate(fullText);
  if (kind === "call")
    return { type: "tool_call", name: tool ?? "", arguments: parsedJson(text) ?? text };
  if (kind === "result") return { type: "tool_call_response", response: text };
  return {
    type: kind === "thought" ? "reasoning" : "text",
    content: kind === "file" ? `[file: ${text}]` : text,
  };
}

/** Encodes the newest messages that fit, and at least one. */
function encodeNewestMessages(messages: readonly CallMessage[]): string {
  const encodedMessages: string[] = [];
  let remainingLength = MESSAGES_MAX;
  for (const { role, parts } of messages.toReversed()) {
    const text = JSON.stringify({
      role: role || "system",
      parts: describeParts({ role, parts }).map(toSpanPart),
    });
    remainingLength -= text.length;
    if (remainingLength < 0 && encodedMessages.length > 0) break;
    encodedMessages.unshift(text);
  }
  return `[${encodedMessages.join()}]`;
}

const createTextMessage = (role: string, text: string): CallMessage => ({
  role,
  parts: [{ type: "text", text }],
});
const encodeOutputMessage = ({ role, parts }: CallMessage, reason: string): string =>
  JSON.stringify([
    { role, parts: describeParts({ role, parts }).map(toSpanPart), finish_reason: reason },
  ]);

/** Builds the content attributes of one trace, and keeps their total size within TRACE_MAX. */
export class SpanContent {
  private remainingLength = TRACE_MAX;

  get hasRoom(): boolean {
    return this.remainingLength > 0;
  }

  ofTask(input: string, output: string | undefined): Attributes {
    const answer =
      output === undefined
        ? {}
        : {
            "gen_ai.output.messages": encodeOutputMessage(
              createTextMessage("assistant", output),
              "stop",
            ),
          };
    return {
      "gen_ai.input.messages": encodeNewestMessages([createTextMessage("user", input)]),
      ...answer,
    };
  }

  ofEffect(effect: EffectView): Attributes {
    if (!this.hasRoom) return { "triad.content": "left out, because the trace is too large" };
    const { operation } = effectKind(effect);
    const attributes =
      operation === "chat"
        ? describeModelCall(effect)
        : operation === "execute_tool"
          ? describeToolCall(effect)
          : {};
    for (const text of Object.values(attributes)) this.remainingLength -= text.length;
    return attributes;
  }
}

function describeModelCall(effect: EffectView): Attributes {
  const { messages: requestMessages = [], response } = decodeModelCall(effect) ?? {};
  const [first, ...others] = requestMessages;
  const hasSystem = first?.role === "system";
  return {
    ...(hasSystem && {
      "gen_ai.system_instructions": JSON.stringify(describeParts(first).map(toSpanPart)),
    }),
    "gen_ai.input.messages": encodeNewestMessages(hasSystem ? others : requestMessages),
    ...(response && {
      "gen_ai.output.messages": encodeOutputMessage(
        response.message,
        FINISH_REASONS[response.finishReason],
      ),
    }),
  };
}

const describeToolCall = ({ input, output }: EffectView): Attributes => ({
  ...(input !== undefined && { "gen_ai.tool.call.arguments": truncate(input) }),
  ...(output !== undefined && { "gen_ai.tool.call.result": truncate(textOf(output)) }),
});
