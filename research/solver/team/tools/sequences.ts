/** Sorts words, closes brackets. */

/** `Sort the following words alphabetically: List: oven apple` */
export function sortWords(text: string): string | undefined {
  const list = /\balphabetical\w*\b[^:]*:\s*(?:list:)?\s*(.+)$/is.exec(text)?.[1];
  const words = list?.split(/[\s,]+/).filter((word) => word !== "") ?? [];
  // Sorts by code units, which is dictionary order for lower-case words.
  return words.length === 0 ? undefined : words.toSorted().join(" ");
}

const CLOSERS: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}", "<": ">" };

/**
 * `… Input: [ ( ) {`: returns the missing closing brackets, innermost first. Undefined if the
 * sequence already has an error.
 */
export function closeBrackets(text: string): string | undefined {
  const input = /input:\s*(.+)$/is.exec(text)?.[1];
  if (input === undefined) return undefined;
  const open: string[] = [];
  for (const mark of input.replace(/\s+/g, "")) {
    const closer = CLOSERS[mark];
    if (closer !== undefined) open.push(closer);
    else if (open.pop() !== mark) return undefined;
  }
  return open.length === 0 ? undefined : open.toReversed().join(" ");
}
