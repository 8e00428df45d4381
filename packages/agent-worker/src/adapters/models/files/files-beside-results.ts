/**
 * The chat completions API takes only texts as tool results. So pictures and other files of a
 * result follow in a message of the user. Otherwise the model would get their bytes as text.
 */
import type {
  LanguageModelV4FilePart,
  LanguageModelV4Prompt,
  LanguageModelV4ToolResultPart,
} from "@ai-sdk/provider";
import type { LanguageModelMiddleware } from "ai";

type Message = LanguageModelV4Prompt[number];

export const filesBesideResults: LanguageModelMiddleware = {
  specificationVersion: "v4",
  transformParams: async ({ params }) => ({
    ...params,
    prompt: params.prompt.flatMap(separateFiles),
  }),
};

function separateFiles(message: Message): readonly Message[] {
  if (message.role !== "tool") return [message];
  const hasFiles = message.content.some(
    (part) =>
      part.type === "tool-result" &&
      part.output.type === "content" &&
      part.output.value.some(({ type }) => type === "file"),
  );
  if (!hasFiles) return [message];
  const files: LanguageModelV4FilePart[] = [];
  const content = message.content.map((part) =>
    part.type === "tool-result" ? withoutFiles(part, files) : part,
  );
  if (files.length === 0) return [{ ...message, content }];
  const intro = { type: "text", text: "The files of the tool results, in their order:" } as const;
  return [
    { ...message, content },
    { role: "user", content: [intro, ...files] },
  ];
}

/** @param files gets the files of the result */
function withoutFiles(
  part: LanguageModelV4ToolResultPart,
  files: LanguageModelV4FilePart[],
): LanguageModelV4ToolResultPart {
  const { output } = part;
  if (output.type !== "content") return part;
  const texts = output.value.map((item) => {
    if (item.type === "text") return item.text;
    if (item.type !== "file") return "";
    if (!isSupportedType(item.mediaType))
      return `[a file of type ${item.mediaType}, which can't be shown]`;
    files.push(item);
    return `[file ${files.length}: see the next message]`;
  });
  return {
    ...part,
    output: { type: "text", value: texts.filter((text) => text !== "").join("\n") },
  };
}

/** The types that the API knows. */
const isSupportedType = (mediaType: string): boolean =>
  /^(image|video|text)(\/|$)|^application\/pdf$|^audio\/(wav|mp3|mpeg)$/.test(mediaType);
