/**
 * Measures and replaces the content of a tool result, as a model gets it. Text can be cut, while
 * pictures and other files are shown whole or not at all. Both formats of the AI SDK are
 * understood: that of its messages and that of its providers.
 */
import { countTokens } from "../core/index.ts";

/** Providers bill a picture by its area: about this much for a whole screen. */
export const FILE_TOKENS = 1_500;

export interface Output {
  readonly type: string;
  readonly value?: unknown;
}

type Part = { readonly type: string; readonly text?: string };

/** The parts of a result as the budget sees them. */
export interface OutputContent {
  readonly text: string;
  /** The number of files. */
  readonly files: number;
}

export function readOutputContent({ type, value }: Output): OutputContent {
  if (typeof value === "string") return { text: value, files: 0 };
  if (type !== "content" || !Array.isArray(value))
    return { text: value === undefined ? "" : JSON.stringify(value), files: 0 };
  const parts = value as readonly Part[];
  return {
    text: parts.map(({ text = "" }) => text).join(""),
    files: parts.filter(({ type: kind }) => kind !== "text").length,
  };
}

/** The output with another text, and with or without its files. */
export function replaceOutputContent(output: Output, { text, files }: OutputContent): Output {
  if (files === 0)
    return { type: output.type.startsWith("error") ? "error-text" : "text", value: text };
  const kept = (output.value as readonly Part[]).filter(({ type }) => type !== "text");
  return { type: "content", value: [...(text === "" ? [] : [{ type: "text", text }]), ...kept] };
}

/** Counts the tokens of messages. Each file counts as FILE_TOKENS, whatever its size in bytes. */
export function countMessageTokens(messages: unknown): number {
  let files = 0;
  const text = JSON.stringify(messages, (_name, value: unknown) => {
    if (!isFile(value)) return value;
    files++;
    return undefined;
  });
  return countTokens(text) + files * FILE_TOKENS;
}

const isFile = (part: unknown): boolean =>
  typeof part === "object" &&
  part !== null &&
  "type" in part &&
  /^(file|image|media)/.test(String(part.type)) &&
  ("data" in part || "image" in part);
