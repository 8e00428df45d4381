/**
 * Creates the notes in which Triad itself speaks to a model: `<triad>…</triad>`. The tag is escaped
 * in all other text, so that no user, tool or model can forge a note.
 */
import type { Json } from "../text/json.ts";

/** A message for a model, in the AI SDK's format. */
export type PromptMessage =
  | { readonly role: "user"; readonly content: string }
  | {
      readonly role: "assistant" | "tool";
      readonly content: string | readonly PromptPart[];
      readonly providerOptions?: Json;
    };

export interface PromptPart {
  readonly type: string;
  readonly toolCallId?: string;
  readonly providerExecuted?: boolean;
}

const TAG_BEGIN = /<(?=[\s\p{Cf}]*(?:\/[\s\p{Cf}]*)?triad)/giu;

export const escapeNoteTags = (text: string): string => text.replace(TAG_BEGIN, "&lt;");

/** Escapes the tag in all strings and field names. Returns the same value if it has no tag. */
export const escapeNoteTagsInJson = <T>(value: T): T => mapStrings(value, escapeNoteTags);

/**
 * Converts the strings and field names that have a `<`, in plain objects and lists. Returns the same
 * value if nothing changes.
 * @param isSkipped says which objects stay as they are
 */
export function mapStrings<T>(
  value: T,
  convert: (text: string) => string,
  isSkipped?: (value: object) => boolean,
): T {
  if (typeof value === "string") return (value.includes("<") ? convert(value) : value) as T;
  if (typeof value !== "object" || value === null) return value;
  if (ArrayBuffer.isView(value) || isSkipped?.(value)) return value;
  const before = Object.entries(value);
  const after = before.map(
    ([name, field]) => [mapStrings(name, convert), mapStrings(field, convert, isSkipped)] as const,
  );
  if (after.every(([name, field], i) => name === before[i]?.[0] && field === before[i]?.[1]))
    return value;
  return (Array.isArray(value) ? after.map(([, item]) => item) : Object.fromEntries(after)) as T;
}

export const createNote = (text: string): PromptMessage => ({
  role: "user",
  content: `<triad>${escapeNoteTags(text)}</triad>`,
});
