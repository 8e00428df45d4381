/** Formats values as JSON Lines. */

/** JSON allows these in a string, but Node's `readline` or Python's `splitlines` end a line there. */
const OTHER_LINE_BREAKS = /[\u0085\u2028\u2029]/g;

const escapeCharacter = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** One line of JSON Lines, with its line break. */
export function toJsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`.replace(OTHER_LINE_BREAKS, escapeCharacter);
}
