/**
 * Finds the files that a prompt names, and inserts each file's content after the line that names
 * it.
 */
import type {
  LanguageModelV4FilePart,
  LanguageModelV4Prompt,
  LanguageModelV4TextPart,
} from "@ai-sdk/provider";
import { type FileView, fileLine, filesIn, splitAtFiles } from "@triad/protocol";

type Message = LanguageModelV4Prompt[number];
export type Part = LanguageModelV4TextPart | LanguageModelV4FilePart;
type Piece = string | FileView | Part;

/** One occurrence of a file in the prompt. */
export interface FileMention {
  readonly file: FileView;
  /** The number of its message. */
  readonly message: number;
}

export interface PromptFiles {
  readonly mentions: readonly FileMention[];
  build(partsOf: (mention: FileMention) => readonly Part[]): LanguageModelV4Prompt;
}

export const createTextPart = (text: string): Part => ({ type: "text", text });

/** The messages of a history are the same objects in each round. */
const filesByToolResult = new WeakMap<object, readonly FileView[]>();

function findResultFiles({ role, content }: Message): readonly FileView[] {
  if (role !== "tool") return [];
  return content.flatMap((part) => {
    const value: unknown =
      part.type === "tool-result" && part.output.type === "json" ? part.output.value : undefined;
    if (typeof value !== "object" || value === null) return [];
    const files = filesByToolResult.get(value) ?? filesIn(value);
    filesByToolResult.set(value, files);
    return files;
  });
}

export function locateFiles(prompt: LanguageModelV4Prompt): PromptFiles {
  const mentions: FileMention[] = [];
  // A message without files gets undefined, and stays as it is.
  const contentByMessage = prompt.map((message, i): readonly (Part | FileMention)[] | undefined => {
    const addMention = (file: FileView): FileMention =>
      mentions[mentions.push({ file, message: i }) - 1] as FileMention;
    const earlierMentionCount = mentions.length;
    const messagePieces: readonly Piece[] =
      message.role === "user"
        ? message.content.flatMap((part): readonly Piece[] =>
            part.type === "text" ? splitAtFiles(part.text) : [part],
          )
        : findResultFiles(message).flatMap((file) => [fileLine(file), file]);
    const content = messagePieces.flatMap((one): (Part | FileMention)[] =>
      typeof one !== "string"
        ? ["id" in one ? addMention(one) : one]
        : one.trim() === ""
          ? []
          : [createTextPart(one)],
    );
    return mentions.length === earlierMentionCount ? undefined : content;
  });
  const build: PromptFiles["build"] = (partsOf) =>
    prompt.flatMap((message, i): Message[] => {
      const content = contentByMessage[i]?.flatMap((one) => ("file" in one ? partsOf(one) : [one]));
      if (content === undefined) return [message];
      // The files of a tool result follow it in an extra user message.
      return message.role === "user"
        ? [{ ...message, content }]
        : [message, { role: "user", content }];
    });
  return { mentions, build };
}
