/**
 * Control characters except line break and tab, other line separators, and marks that change the
 * text direction.
 * Joiners are allowed, because scripts and emoji need them.
 */
const STEERING = /(?![\n\t])\p{Cc}|[\u2028-\u202e\u2066-\u2069]/gu;

/**
 * Makes text of users and agents safe for a terminal. Characters that could control it are written
 * out: `\x1b`, `\r`, `\u202e`.
 */
export function visibleText(text: string): string {
  return text.replaceAll("\r\n", "\n").replace(STEERING, written);
}

function written(character: string): string {
  if (character === "\r") return "\\r";
  const code = character.charCodeAt(0).toString(16);
  return code.length > 2 ? `\\u${code.padStart(4, "0")}` : `\\x${code.padStart(2, "0")}`;
}
