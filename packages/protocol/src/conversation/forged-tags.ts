/**
 * Escapes Triad's tags in messages that an author's code has put together. Such messages mix Triad's
 * own notes and links with untrusted text, so only the tags that Triad gave to the code stay tags.
 */
import { splitAtFiles } from "./file-lines.ts";
import { escapeNoteTags, mapStrings } from "./notes.ts";

/** A whole note, or the line of a file or a link. `split` puts these at the odd indexes. */
const ELEMENT = /(<triad>[^<]*(?:<(?!\/?triad>)[^<]*)*<\/triad>|<triad-file>[^<]*<\/triad-file>)/;

/** The notes and links of messages that Triad has rendered. Only user messages have any. */
export function listOwnTags(messages: readonly object[]): readonly string[] {
  return (messages as readonly { role?: unknown; content?: unknown }[]).flatMap(
    ({ role, content }) =>
      role === "user" && typeof content === "string"
        ? content.split(ELEMENT).filter((_piece, i) => i % 2 === 1)
        : [],
  );
}

/**
 * Escapes every tag in the strings of `value`, except those of `own`. The line of a stored file
 * stays too, because it only names a file, which is read with the task's permissions.
 */
export function escapeForgedTags<T>(value: T, own: ReadonlySet<string>): T {
  const isOwn = (element: string): boolean =>
    own.has(element) || (element.startsWith("<triad-file>") && splitAtFiles(element).length === 4);
  const escapeText = (text: string): string =>
    text
      .split(ELEMENT)
      .map((piece, i) => (i % 2 === 1 && isOwn(piece) ? piece : escapeNoteTags(piece)))
      .join("");
  // A model's reasoning must stay as its provider has signed it.
  const isReasoning = (part: object): boolean => "type" in part && part.type === "reasoning";
  return mapStrings(value, escapeText, isReasoning);
}
