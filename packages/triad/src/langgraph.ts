/**
 * Runs LangGraph.js graphs in a step. It needs `@langchain/core`, which Triad does not install.
 *
 * ```ts
 * const model = new TurnChatModel(turn.model());
 * await graphWith(model, turn.tools(tools)).invoke({ messages: langChainMessages(turn.messages()) });
 * ```
 */
import type {
  LanguageModelV4Content,
  LanguageModelV4Message,
  LanguageModelV4ToolChoice,
} from "@ai-sdk/provider";
import {
  BaseChatModel,
  type BaseChatModelCallOptions,
  type BindToolsInput,
} from "@langchain/core/language_models/chat_models";
import {
  AIMessage,
  AIMessageChunk,
  type BaseMessage,
  HumanMessage,
  SystemMessage,
  ToolMessage,
} from "@langchain/core/messages";
import type { ChatResult } from "@langchain/core/outputs";
import { convertToOpenAITool } from "@langchain/core/utils/function_calling";
import type { Turn } from "@triad/agent-worker";
import type { ModelMessage } from "ai";
import { onlyTexts, plainHistory } from "./plain-history.ts";

type Model = ReturnType<Turn["model"]>;
type AnswerPart = Extract<LanguageModelV4Message, { role: "assistant" }>["content"][number];

/**
 * In `additional_kwargs` of an answer: its parts as the provider wants them back, with thoughts and
 * signatures. It is JSON, so checkpoints keep it.
 */
const PARTS = "triad_parts";

/** `turn.messages()` as messages of LangChain. */
export function langChainMessages(messages: readonly ModelMessage[]): BaseMessage[] {
  return plainHistory(messages).map((message) => {
    const { text: content } = message;
    if (message.role === "tool")
      return new ToolMessage({ content, tool_call_id: message.id, name: message.name });
    if (message.role !== "assistant")
      return message.role === "system" ? new SystemMessage(content) : new HumanMessage(content);
    return new AIMessage({
      content,
      tool_calls: message.calls.map(({ id, name, input }) => ({ id, name, args: input as object })),
    });
  });
}

/** `turn.model()` as a chat model of LangChain, for texts and tool calls. It does not stream. */
export class TurnChatModel extends BaseChatModel {
  readonly #model: Model;
  readonly #tools: readonly BindToolsInput[];
  readonly #options: Partial<BaseChatModelCallOptions>;

  constructor(
    model: Model,
    tools: readonly BindToolsInput[] = [],
    options: Partial<BaseChatModelCallOptions> = {},
  ) {
    super({});
    this.#model = model;
    this.#tools = tools;
    this.#options = options;
  }

  _llmType(): string {
    return "triad";
  }

  override bindTools(
    tools: BindToolsInput[],
    options?: Partial<BaseChatModelCallOptions>,
  ): TurnChatModel {
    return new TurnChatModel(this.#model, tools, options);
  }

  async _generate(
    messages: BaseMessage[],
    options: this["ParsedCallOptions"],
  ): Promise<ChatResult> {
    const tools = this.#tools.map((tool) => {
      const { name, description = "", parameters } = convertToOpenAITool(tool).function;
      return { type: "function" as const, name, description, inputSchema: parameters as object };
    });
    const { tool_choice: choice, stop } = { ...this.#options, ...options };
    const { content, usage } = await this.#model.doGenerate({
      prompt: messages.map((message) => promptMessage(message, messages)),
      tools,
      ...(choice === undefined ? {} : { toolChoice: toolChoiceOf(choice) }),
      ...(stop === undefined ? {} : { stopSequences: stop }),
    });
    const parts = content.flatMap(answerPart);
    const [input = 0, output = 0] = [usage.inputTokens.total, usage.outputTokens.total];
    // `withStructuredOutput` takes only a chunk. Everything else takes both.
    const message = new AIMessageChunk({
      content: textOf(parts),
      tool_calls: parts.flatMap((part) =>
        part.type === "tool-call"
          ? [{ id: part.toolCallId, name: part.toolName, args: part.input as object }]
          : [],
      ),
      additional_kwargs: { [PARTS]: parts },
    });
    // With `exactOptionalPropertyTypes`, the constructor's type does not allow this field.
    Object.assign(message, {
      usage_metadata: { input_tokens: input, output_tokens: output, total_tokens: input + output },
    });
    return { generations: [{ text: message.text, message }] };
  }
}

function toolChoiceOf(
  choice: NonNullable<BaseChatModelCallOptions["tool_choice"]>,
): LanguageModelV4ToolChoice {
  if (choice === "auto" || choice === "none") return { type: choice };
  if (choice === "any" || choice === "required") return { type: "required" };
  return {
    type: "tool",
    toolName: typeof choice === "string" ? choice : (choice["function"]?.name ?? choice["name"]),
  };
}

const textOf = (parts: readonly AnswerPart[]): string =>
  parts.map((part) => (part.type === "text" ? part.text : "")).join("");

function answerPart(part: LanguageModelV4Content): readonly AnswerPart[] {
  const providerData =
    part.providerMetadata === undefined ? {} : { providerOptions: part.providerMetadata };
  if (part.type === "text" || part.type === "reasoning")
    return [{ type: part.type, text: part.text, ...providerData }];
  if (part.type !== "tool-call") return [];
  return [
    {
      type: part.type,
      toolCallId: part.toolCallId,
      toolName: part.toolName,
      input: JSON.parse(part.input || "{}"),
      ...providerData,
    },
  ];
}

function promptMessage(message: BaseMessage, all: readonly BaseMessage[]): LanguageModelV4Message {
  const { text, content } = message;
  if (Array.isArray(content) && content.some(({ type }) => type !== "text")) throw onlyTexts();
  if (AIMessage.isInstance(message)) return { role: "assistant", content: restoreParts(message) };
  if (message.type === "system") return { role: "system", content: text };
  if (!ToolMessage.isInstance(message))
    return { role: "user", content: text === "" ? [] : [{ type: "text", text }] };
  const { tool_call_id: toolCallId } = message;
  const calls = all.flatMap((one) => (AIMessage.isInstance(one) ? (one.tool_calls ?? []) : []));
  const toolName = message.name ?? calls.find(({ id }) => id === toolCallId)?.name ?? "";
  return {
    role: "tool",
    content: [{ type: "tool-result", toolCallId, toolName, output: { type: "text", value: text } }],
  };
}

/**
 * A node may have changed the text or the calls. Then those of the message count, and the thoughts
 * stay.
 */
function restoreParts({
  text,
  tool_calls: calls = [],
  additional_kwargs: extras,
}: AIMessage): AnswerPart[] {
  const originalParts = (extras[PARTS] ?? []) as readonly AnswerPart[];
  const callParts = calls.map(({ id = "", name, args }) => ({
    type: "tool-call" as const,
    toolCallId: id,
    toolName: name,
    input: args,
  }));
  const isSameText = textOf(originalParts) === text;
  const updatedParts = originalParts.flatMap((part): readonly AnswerPart[] => {
    if (part.type === "text")
      return isSameText && (part.text !== "" || part.providerOptions !== undefined) ? [part] : [];
    if (part.type !== "tool-call") return [part];
    return callParts
      .filter(({ toolCallId }) => toolCallId === part.toolCallId)
      .map((call) => ({ ...part, ...call }));
  });
  const addedCalls = callParts.filter(
    (call) =>
      !originalParts.some(
        (part) => part.type === "tool-call" && part.toolCallId === call.toolCallId,
      ),
  );
  const parts = [...updatedParts, ...addedCalls];
  const firstCall = parts.findIndex(({ type }) => type === "tool-call");
  return isSameText || text === ""
    ? parts
    : parts.toSpliced(firstCall < 0 ? parts.length : firstCall, 0, { type: "text", text });
}
