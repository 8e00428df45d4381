/**
 * Replaces the references to a provider's stored items in a history with their content. If an
 * earlier answer has item ids, the AI SDK sends only a reference to it, which fails once the
 * provider has deleted the item.
 */
import type { LanguageModelV4CallOptions, LanguageModelV4Message } from "@ai-sdk/provider";
import { truncateText } from "@triad/protocol";

type Answer = Extract<LanguageModelV4Message, { role: "assistant" }>;
type Part = Answer["content"][number];

const VALUE_LENGTH_MAX = 4_000;

const hasItemId = ({ providerOptions = {} }: Part): boolean =>
  Object.values(providerOptions).some((options) => "itemId" in options);

/** Only OpenAI's package sends references. Others, such as xAI's, send each item with its id. */
const isSentAsReference = ({ providerOptions = {} }: Part): boolean =>
  ["openai", "azure"].some((provider) => providerOptions[provider]?.["itemId"] !== undefined);

/** Returns the same answer if it names no item. */
export function inlineStoredItems(answer: Answer): Answer {
  const isStored = answer.content.some((part) => hasItemId(part) || part.type === "tool-result");
  return isStored ? { ...answer, content: answer.content.flatMap(inlinePart) } : answer;
}

/**
 * Inlines the answers before the user's last message. Later ones keep their items, because only the
 * provider has all that its tools have found. So does a picture, which the model may have to edit.
 */
export function inlineEarlierAnswers({
  prompt,
  tools = [],
}: LanguageModelV4CallOptions): LanguageModelV4Message[] {
  const hasReferences = prompt.some(
    ({ role, content }) => role === "assistant" && content.some(isSentAsReference),
  );
  if (!hasReferences) return prompt;
  const lastUserIndex = prompt.findLastIndex(({ role }) => role === "user");
  const imageTool = tools.find(
    (tool) => tool.type === "provider" && tool.id.endsWith(".image_generation"),
  );
  const isPicture = (part: Part): boolean =>
    part.type === "tool-result" && part.toolName === imageTool?.name;
  return prompt.map((message, i) =>
    message.role === "assistant" && i < lastUserIndex && !message.content.some(isPicture)
      ? inlineStoredItems(message)
      : message,
  );
}

function inlinePart(part: Part): Part[] {
  // Reasoning is bound to the item after it.
  if (part.type === "reasoning") return [];
  if (part.type === "tool-result")
    return [
      describe(`${part.toolName} gave`, "value" in part.output ? part.output.value : part.output),
    ];
  if (part.type === "tool-call" && part.providerExecuted === true)
    return [describe(`${part.toolName} was called with`, part.input)];
  if (part.type !== "text" && part.type !== "tool-call") return [part];
  const options = Object.entries(part.providerOptions ?? {}).map(
    ([provider, { itemId: _, ...others }]) => [provider, others],
  );
  return [{ ...part, providerOptions: Object.fromEntries(options) }];
}

function describe(what: string, value: unknown): Part {
  return {
    type: "text",
    text: `[${what} ${truncateText(JSON.stringify(value ?? null), VALUE_LENGTH_MAX)}]`,
  };
}
