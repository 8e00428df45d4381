/**
 * Cuts off a model's text where it imitates one of Triad's own notes, which have the tag `<triad>`.
 * What the model writes from that tag on is neither shown nor kept.
 */

const TAG = /<[\s\p{Cf}]*\/?[\s\p{Cf}]*triad(?:-file)?[\s\p{Cf}]*>/iu;
/** The end of a text that may become the tag when more arrives. */
const TAG_BEGUN =
  /<[\s\p{Cf}]*\/?[\s\p{Cf}]*(?:t(?:r(?:i(?:a(?:d(?:-[file]{0,4})?[\s\p{Cf}]*)?)?)?)?)?$/iu;

export function beforeNote(text: string): string {
  const at = text.search(TAG);
  return at === -1 ? text : text.slice(0, at);
}

/** Does the same as `beforeNote` for a text that arrives in pieces. */
export class NoteFilter {
  private held = "";
  private hasEnded = false;

  /** Returns the part that can be shown and has not been returned yet. */
  pass(piece: string, isLast: boolean): string {
    if (this.hasEnded) return "";
    const text = this.held + piece;
    const shown = beforeNote(text);
    this.hasEnded = shown !== text;
    const at = this.hasEnded || isLast ? -1 : text.search(TAG_BEGUN);
    this.held = at === -1 ? "" : text.slice(at);
    return at === -1 ? shown : text.slice(0, at);
  }
}
