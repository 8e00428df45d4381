/**
 * Rewrites earlier tool calls as text for Amazon Bedrock. Its Converse API can't forbid tools, and
 * accepts no tool calls in a request without tools, so its SDK package would remove all calls and
 * results from such a request. This affects a summary, a last round, and an agent without tools.
 */
import type { LanguageModelV4Message, LanguageModelV4ToolResultPart } from "@ai-sdk/provider";
import type { LanguageModelMiddleware } from "ai";

type UserPart = Extract<LanguageModelV4Message, { role: "user" }>["content"][number];

export const callsAsText: LanguageModelMiddleware = {
  specificationVersion: "v4",
  transformParams: async ({ model, params }) => {
    const { tools = [], toolChoice, prompt } = params;
    const offersTools = tools.length > 0 && toolChoice?.type !== "none";
    if (model.provider !== "amazon-bedrock" || offersTools) return params;
    return { ...params, prompt: prompt.map(convertMessage) };
  },
};

function convertMessage(message: LanguageModelV4Message): LanguageModelV4Message {
  if (message.role === "tool") {
    const results = message.content.filter((part) => part.type === "tool-result");
    return { ...message, role: "user", content: results.flatMap(convertResult) };
  }
  if (message.role !== "assistant") return message;
  const content = message.content.flatMap((part): typeof message.content => {
    if (part.type === "tool-result") return convertResult(part);
    if (part.type !== "tool-call") return [part];
    return [
      { type: "text", text: `[${part.toolName} was called with ${JSON.stringify(part.input)}]` },
    ];
  });
  return { ...message, content };
}

/** The value is quoted, so that a tool's output can't pass for a message of the user. */
function convertResult({ toolName, output }: LanguageModelV4ToolResultPart): UserPart[] {
  const verb = output.type.startsWith("error") ? "failed with" : "gave";
  const quote = (value: unknown): UserPart => ({
    type: "text",
    text: `[The tool ${toolName} ${verb} ${JSON.stringify(value)}]`,
  });
  if (output.type !== "content") return [quote("value" in output ? output.value : output)];
  return output.value.map((part) =>
    part.type === "file" ? part : quote(part.type === "text" ? part.text : part),
  );
}
