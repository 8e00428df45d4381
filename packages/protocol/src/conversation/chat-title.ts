/** Titles of stored chats. */

/** The scoring agent's task with this name writes a title. No score may have it. */
export const TITLE_TASK = "triad-title";

const WORDS_LENGTH_MAX = 60;

/** The first words of a text, on one line. */
export function chatTitleOf(text: string): string {
  const line = text.trimStart().slice(0, 1_000).replaceAll(/\s+/g, " ").trim();
  if (line.length <= WORDS_LENGTH_MAX) return line.toWellFormed();
  const gap = line.lastIndexOf(" ", WORDS_LENGTH_MAX);
  return `${line.slice(0, gap > 0 ? gap : WORDS_LENGTH_MAX).replace(/[\ud800-\udbff]$/, "")}…`.toWellFormed();
}
