/**
 * Handles texts that were damaged on their way: cut in the middle of a surrogate pair, or read in
 * the wrong encoding. Pure.
 */

const HALVES = /[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;
/** Appears when a file in another encoding is read as UTF-8. */
const GARBLED = /[\0\ufffd]/;

/**
 * Removes lone surrogates, which `slice` may leave at the ends of a text. UTF-8 can't hold them.
 */
export const wholeCharacters = (text: string): string =>
  text.isWellFormed() ? text : text.replaceAll(HALVES, "");

/** All texts within a value, one a line. */
export function textsIn(value: unknown): string {
  const texts: string[] = [];
  JSON.stringify(value, (_name, part: unknown) => {
    if (typeof part === "string") texts.push(part);
    return part;
  });
  return texts.join("\n");
}

/** The position of the first garbled character, or -1. */
export const garbledAt = (text: string): number => text.search(GARBLED);

/** Joins pieces of a text of which one may end within a character. */
export class PieceJoiner {
  private half = "";

  /** Returns the piece as far as its characters are whole. The rest comes with the next piece. */
  next(piece: string): string {
    const text = this.half + piece;
    const last = text.charCodeAt(text.length - 1);
    this.half = last >= 0xd800 && last <= 0xdbff ? text.slice(-1) : "";
    return wholeCharacters(this.half === "" ? text : text.slice(0, -1));
  }
}
