/**
 * Shortens the tool results in a prompt of the AI SDK, exactly as feature levels 0 to 2 do. Those
 * levels identify a model call by the shortened prompt, and files of recorded answers contain it,
 * so this code must never change. sdk-prompt.ts builds the prompt that a provider gets.
 */
import type { LanguageModelV4CallOptions, LanguageModelV4ToolResultPart } from "@ai-sdk/provider";
import { countTokens } from "../../core/index.ts";
import {
  FILE_TOKENS,
  type OutputContent,
  readOutputContent,
  replaceOutputContent,
} from "../output-size.ts";
import { truncateResults } from "../shown-text.ts";

type Prompt = LanguageModelV4CallOptions["prompt"];

export function truncatePromptResults(
  options: LanguageModelV4CallOptions,
  tokensMax: number,
): LanguageModelV4CallOptions {
  const results = options.prompt.flatMap(findResults);
  if (results.length === 0) return options;
  const contents = results.map(({ output }) => readOutputContent(output));
  const otherTokens = options.prompt.flatMap(({ content }) =>
    typeof content === "string" ? [countTokens(content)] : content.map(countPart),
  );
  const remainingTokens = Math.max(
    0,
    tokensMax - otherTokens.reduce((sum, tokens) => sum + tokens, 0),
  );
  const fittedContents = truncateResults(contents, remainingTokens);
  const truncatedByPart = new Map(
    results.flatMap((part, i) =>
      fittedContents[i] === contents[i]
        ? []
        : [[part, fittedContents[i] as OutputContent] as const],
    ),
  );
  if (truncatedByPart.size === 0) return options;
  const prompt = options.prompt.map((message) => {
    if (message.role !== "tool") return message;
    const content = message.content.map((part) => {
      const truncated = part.type === "tool-result" ? truncatedByPart.get(part) : undefined;
      return truncated === undefined || part.type !== "tool-result"
        ? part
        : { ...part, output: replaceOutputContent(part.output, truncated) };
    });
    return { ...message, content };
  });
  return { ...options, prompt: prompt as Prompt };
}

const findResults = (message: Prompt[number]): readonly LanguageModelV4ToolResultPart[] =>
  message.role === "tool" ? message.content.filter((part) => part.type === "tool-result") : [];

function countPart(part: { readonly type: string; readonly text?: string }): number {
  return part.type === "file" ? FILE_TOKENS : countTokens(part.text ?? "");
}
