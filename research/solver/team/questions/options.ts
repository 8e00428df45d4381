/** A choice of a question: `(A) first` or `- Yes`. The choices follow `Options:`, one per line. */
export interface Option {
  /** How an answer names the choice: `(A)` or `Yes`. */
  readonly answer: string;
  readonly text: string;
}

/** Splits a question into its text and its choices. */
export function splitOptions(text: string): {
  readonly body: string;
  readonly options: readonly Option[];
} {
  const [body = "", list = ""] = text.split(/\n\s*Options:\s*\n/, 2);
  const options = list.split("\n").flatMap((line): readonly Option[] => {
    const lettered = /^\s*(\([A-Z]\))\s*(.*?)\s*$/.exec(line);
    if (lettered?.[1] !== undefined) return [{ answer: lettered[1], text: lettered[2] ?? "" }];
    const plain = /^\s*-\s+(.*?)\s*$/.exec(line)?.[1];
    return plain === undefined ? [] : [{ answer: plain, text: plain }];
  });
  return { body: body.trim(), options };
}

/** The only choice that fits. Undefined if none or several do, because tools must not guess. */
export function onlyOption(
  options: readonly Option[],
  fits: (text: string) => boolean,
): string | undefined {
  const found = options.filter((option) => fits(option.text));
  return found.length === 1 ? found[0]?.answer : undefined;
}
