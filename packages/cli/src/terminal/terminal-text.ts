/** Measures and cuts text by terminal columns, and removes control characters. Pure. */

/** Combining marks and format characters take no column of their own. */
const NO_COLUMN = /^[\p{Mn}\p{Me}\p{Cf}]$/u;
/**
 * These take two columns each: East Asian scripts, their punctuation and full-width forms, and
 * emoji. An approximation, because Unicode's own table is not available here.
 */
const TWO_COLUMNS =
  /^[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Script=Bopomofo}\p{Emoji_Presentation}\u3000-\u303e\uff01-\uff60\uffe0-\uffe6]$/u;

function columnsOf(character: string): number {
  // Fast path for most text.
  if (character.length === 1 && character >= " " && character <= "~") return 1;
  return NO_COLUMN.test(character) ? 0 : TWO_COLUMNS.test(character) ? 2 : 1;
}

/** Columns of a text without escape sequences. */
export function widthOf(text: string): number {
  let width = 0;
  for (const character of text) width += columnsOf(character);
  return width;
}

/** The longest beginning that fits, without cutting a character in two. */
export function cut(text: string, columns: number): string {
  let width = 0;
  let length = 0;
  for (const character of text) {
    width += columnsOf(character);
    if (width > columns) return text.slice(0, length);
    length += character.length;
  }
  return text;
}

/**
 * Puts a text on one line and removes control characters, so that users' text can't control the
 * terminal.
 */
export function plain(text: string): string {
  return text.replaceAll(/[\s\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, " ").trim();
}
