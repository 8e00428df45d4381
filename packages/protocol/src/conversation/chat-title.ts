/** Titles of stored chats. */

/**
 * A title that a model writes is a task of the scoring agent with this name, so no score may have
 * the name.
 */
export const TITLE_TASK = "triad-title";

const WORDS_LENGTH_MAX = 60;

/** The first words of a text, on one line. */
export function chatTitleOf(text: string): string {
  const line = text.trimStart().slice(0, 1_000).replaceAll(/\s+/g, " ").trim();
  if (line.length <= WORDS_LENGTH_MAX) return line.toWellFormed();
  const gap = line.lastIndexOf(" ", WORDS_LENGTH_MAX);
  return `${line.slice(0, gap > 0 ? gap : WORDS_LENGTH_MAX).replace(/[\ud800-\udbff]$/, "")}…`.toWellFormed();
}
