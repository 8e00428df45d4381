/**
 * Splits a model call's input into the parts that other calls may have too, so that the log stores
 * each part only once (text-sharer.ts). The input is a JSON object, and a part is one of its fields
 * or an item of one of its lists, such as the instructions or a message.
 */
import { modelOf } from "@triad/protocol";
import { INPUT_TEXT_LENGTH_MIN } from "@triad/protocol/internal";

export interface SplitInput {
  /** The input without the parts. */
  readonly rest: string;
  /** `at` is the part's position in `rest`. */
  readonly parts: readonly { readonly at: number; readonly text: string }[];
}

const STRING_OR_PUNCTUATION = /"[^"\\]*(?:\\.[^"\\]*)*"?|[[\]{},]/gs;

/** Also takes JSON whose end is cut off. */
export function splitInput(input: string): SplitInput {
  const parts: SplitInput["parts"][number][] = [];
  let rest = "";
  let from = 0;
  const cutAt = (to: number): void => {
    const text = input.slice(from, to);
    from = to;
    // The model's name must stay in `rest`, where the coordinator's rules read it.
    if (text.length < INPUT_TEXT_LENGTH_MIN || modelOf(text) !== undefined) rest += text;
    else parts.push({ at: rest.length, text });
  };

  let depth = 0;
  let isInList = false;
  for (const { 0: token, index } of input.matchAll(STRING_OR_PUNCTUATION)) {
    if (token.startsWith('"')) continue;
    const opens = token === "{" || token === "[";
    if (opens && ++depth === 2) isInList = token === "[";
    if (depth === 1 || (depth === 2 && isInList)) {
      cutAt(index);
      cutAt(index + 1);
    }
    if (!opens && token !== ",") depth--;
  }
  cutAt(input.length);
  return { rest, parts };
}
