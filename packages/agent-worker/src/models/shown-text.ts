/**
 * Fits tool results into a token budget. The newest results get their share first. Of a text that
 * is too long, the beginning is shown, with a note about the rest. Files are shown as long as there
 * is room, and those of the newest result always. Pure.
 *
 * Feature levels 0 to 2 identify a model call by these texts, and files of recorded answers hold
 * them. So the texts must never change.
 */
import { beginningWithin, countTokens, fits } from "../core/index.ts";
import { FILE_TOKENS, type OutputContent } from "./output-size.ts";

/** Maximum share of the budget for one text. */
const SHARE_MAX = 0.25;
/** This many tokens of each text are shown even when the budget is used up. */
const TOKENS_MIN = 64;

/**
 * @param results oldest first
 * @param tokensMax budget for all of them together.
 * @returns the same object where a result is shown in full
 */
export function truncateResults(
  results: readonly OutputContent[],
  tokensMax: number,
  eachMax: number = tokensMax * SHARE_MAX,
): readonly OutputContent[] {
  let remainingTokens = tokensMax;
  const newestFirst = results.toReversed().map((result, age) => {
    const { text, files } = result;
    const keepsFiles = age === 0 || files * FILE_TOKENS <= remainingTokens;
    if (keepsFiles) remainingTokens = Math.max(0, remainingTokens - files * FILE_TOKENS);
    const textWithNote = keepsFiles
      ? text
      : `${text}\n[Pictures or files of this result (${files}) are no longer shown.]`.trimStart();
    const tokenLimit = Math.max(TOKENS_MIN, Math.floor(Math.min(remainingTokens, eachMax)));
    const truncation =
      textWithNote === text
        ? truncateCached(result, tokenLimit)
        : truncateAndCount(textWithNote, tokenLimit);
    remainingTokens = Math.max(0, remainingTokens - truncation.tokens);
    const truncated =
      keepsFiles && truncation.text === text
        ? result
        : { text: truncation.text, files: keepsFiles ? files : 0 };
    sizes.set(truncated, truncation.tokens);
    return truncated;
  });
  return newestFirst.reverse();
}

interface Truncation {
  readonly tokensMax: number;
  readonly text: string;
  readonly tokens: number;
}

/**
 * Caches the latest truncation of each result. Every round shows the earlier results again, and
 * counting tokens is slow.
 */
const truncations = new WeakMap<OutputContent, Truncation>();

/** The tokens of each result that was shown. */
const sizes = new WeakMap<OutputContent, number>();

/** The size of a result of `truncateResults`, which has counted it already. */
export const countResultTokens = (result: OutputContent): number =>
  (sizes.get(result) ?? countTokens(result.text)) + result.files * FILE_TOKENS;

function truncateCached(result: OutputContent, tokensMax: number): Truncation {
  const last = truncations.get(result);
  if (last?.tokensMax === tokensMax) return last;
  const truncation = truncateAndCount(result.text, tokensMax);
  truncations.set(result, truncation);
  return truncation;
}

function truncateAndCount(fullText: string, tokensMax: number): Truncation {
  const text = truncateText(fullText, tokensMax);
  return { tokensMax, text, tokens: countTokens(text) };
}

/** Cuts each result to the shortest beginning that is ever shown, and drops its files. */
export function truncateToMinimum(results: readonly OutputContent[]): readonly OutputContent[] {
  // The newest result always keeps its files, so an empty one is added to take that role.
  return truncateResults([...results, { text: "", files: 0 }], 0).slice(0, -1);
}

function truncateText(text: string, tokensMax: number): string {
  if (fits(text, tokensMax)) return text;
  const note = (missing: number): string =>
    `\n[The result goes on for ${missing} more characters, which are not shown. Ask for a smaller part of it.]`;
  return beginningWithin(text, tokensMax, note);
}
