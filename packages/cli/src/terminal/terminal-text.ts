/** Measures and cuts text by terminal columns, and removes control characters. Pure. */
import measure from "fast-string-truncated-width";

/** The columns that a text takes. Escape sequences take none. */
export const widthOf = (text: string): number => measure(text).width;

/**
 * The longest beginning that fits, without cutting a character in two. The library's own `limit`
 * cuts too late after a character such as a dash.
 */
export function cut(text: string, columns: number): string {
  if (widthOf(text) <= columns) return text;
  let beginning = "";
  for (const character of text) {
    if (widthOf(beginning + character) > columns) break;
    beginning += character;
  }
  return beginning;
}

/**
 * Puts a text on one line and removes control characters, so that users' text can't control the
 * terminal.
 */
export function plain(text: string): string {
  return text.replaceAll(/[\s\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, " ").trim();
}
