/** Converts a tool round (a response and the results of its calls) to messages of the AI SDK. */
import type { Json } from "@triad/protocol";
import type { ModelMessage } from "ai";
import type { ToolRound } from "../../tool-round.ts";

/**
 * A round of `turn.generate` as messages in the AI SDK's format. Each result is JSON, as it has
 * been since the first release.
 */
export const toSdkMessages = (round: ToolRound): ModelMessage[] =>
  convertRound(round, () => "json");

/**
 * A round of an agent with instructions. A text stays a text: as JSON, its quotes and line breaks
 * would be escaped, which costs tokens.
 */
export const toLoopMessages = (round: ToolRound): ModelMessage[] =>
  convertRound(round, (result) => (typeof result === "string" && result !== "" ? "text" : "json"));

function convertRound(
  round: ToolRound,
  getOutputType: (result: Json) => "json" | "text",
): ModelMessage[] {
  const { text, calls, results, failed = [], outputs = [], parts, reply } = round;
  const responseParts = [
    ...(text === "" ? [] : [{ type: "text", text }]),
    ...calls.map(({ id, name, input, sent = input }) => ({
      type: "tool-call",
      toolCallId: id,
      toolName: name,
      input: sent,
    })),
  ];
  const resultParts = calls.map(({ id, name }, i) => {
    const value = results[i] ?? null;
    const plain = {
      type: failed.includes(i) ? `error-${getOutputType(value)}` : getOutputType(value),
      value,
    };
    return { type: "tool-result", toolCallId: id, toolName: name, output: outputs[i] ?? plain };
  });
  const messages = [
    { role: "assistant", content: parts ?? responseParts },
    { role: "tool", content: resultParts },
    { role: "user", content: reply ?? [] },
  ];
  return messages.filter(
    ({ content }) => (content as readonly unknown[]).length > 0,
  ) as unknown as ModelMessage[];
}
