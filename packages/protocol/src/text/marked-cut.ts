/**
 * Cuts a text to a hard limit, and appends a mark so that a reader can tell that there was more.
 */

const MARK = "… [the rest is left out]";

/**
 * The result has at most `lengthMax` characters, with the mark.
 * @param isBeginning the text has been cut before
 */
export function cutWithMark(text: string, lengthMax: number, isBeginning = false): string {
  const fits = text.length <= lengthMax && !isBeginning;
  return (fits ? text : text.slice(0, lengthMax - MARK.length) + MARK).toWellFormed();
}
