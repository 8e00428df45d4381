/** `turn.model()` as a chat model of LangChain, for texts and tool calls. Copy this file into your project. */
import { BaseChatModel, type BindToolsInput } from "@langchain/core/language_models/chat_models";
import { AIMessage, type BaseMessage, ToolMessage } from "@langchain/core/messages";
import type { ChatResult } from "@langchain/core/outputs";
import { convertToOpenAITool } from "@langchain/core/utils/function_calling";
import type { Turn } from "triad";

type Model = ReturnType<Turn["model"]>;
type Message = Parameters<Model["doGenerate"]>[0]["prompt"][number];

export class TurnChatModel extends BaseChatModel {
  readonly #model: Model;
  readonly #tools: readonly BindToolsInput[];

  constructor(model: Model, tools: readonly BindToolsInput[] = []) {
    super({});
    this.#model = model;
    this.#tools = tools;
  }

  _llmType(): string {
    return "triad";
  }

  override bindTools(tools: BindToolsInput[]): TurnChatModel {
    return new TurnChatModel(this.#model, tools);
  }

  async _generate(messages: BaseMessage[]): Promise<ChatResult> {
    const tools = this.#tools.map((tool) => {
      const { name, description = "", parameters } = convertToOpenAITool(tool).function;
      return { type: "function" as const, name, description, inputSchema: parameters as object };
    });
    const { content } = await this.#model.doGenerate({ prompt: messages.map(messageOf), tools });
    const text = content.map((part) => (part.type === "text" ? part.text : "")).join("");
    const calls = content.flatMap((part) =>
      part.type === "tool-call" ? [{ id: part.toolCallId, name: part.toolName, args: JSON.parse(part.input || "{}") }] : [],
    );
    return { generations: [{ text, message: new AIMessage({ content: text, tool_calls: calls }) }] };
  }
}

function messageOf(message: BaseMessage): Message {
  const { text, content, name = "" } = message;
  if (Array.isArray(content) && content.some(({ type }) => type !== "text")) throw new Error("TurnChatModel takes only texts");
  if (ToolMessage.isInstance(message))
    return {
      role: "tool",
      content: [{ type: "tool-result", toolCallId: message.tool_call_id, toolName: name, output: { type: "text", value: text } }],
    };
  const texts = text === "" ? [] : [{ type: "text" as const, text }];
  if (!AIMessage.isInstance(message))
    return message.type === "system" ? { role: "system", content: text } : { role: "user", content: texts };
  const calls = (message.tool_calls ?? []).map((call) => ({
    type: "tool-call" as const,
    toolCallId: call.id ?? "",
    toolName: call.name,
    input: call.args,
  }));
  return { role: "assistant", content: [...texts, ...calls] };
}
