/**
 * Orders a few things by statements about them, and finds the choice that holds. It tries every
 * order (5,040 for seven things) and keeps those that meet all statements. If a statement is not
 * understood, or a choice holds in only some of the orders, there is no answer.
 */
import { splitOptions } from "../questions/options.ts";
import { listOf, ordinalOf } from "./words.ts";

/** Whether an order meets a statement. `places` has the place of each thing, from 1. */
type Statement = (places: readonly number[]) => boolean;

const THINGS_MAX = 7;

/**
 * The end of the row that a word points to: −1 for the first place, 1 for the last. Only the
 * contrast between opposites matters.
 */
const ENDS: Readonly<Record<string, -1 | 1>> = {
  left: -1,
  right: 1,
  above: -1,
  below: 1,
  before: -1,
  after: 1,
  ahead: -1,
  behind: 1,
  first: -1,
  last: 1,
  old: -1,
  new: 1,
  young: 1,
  cheap: -1,
  expensive: 1,
  short: -1,
  tall: 1,
  small: -1,
  large: 1,
  big: 1,
  light: -1,
  heavy: 1,
  slow: -1,
  fast: 1,
  low: -1,
  high: 1,
  near: -1,
  far: 1,
};

/**
 * Maps `newer`, `newest`, `heavier`, `bigger` and `leftmost` to the end of `new`, `heavy`, `big`
 * and `left`.
 */
function endOf(word: string): -1 | 1 | undefined {
  const stem = word.replace(/(?:est|er|most)$/, "");
  const forms = [word, stem, `${stem}e`, stem.replace(/i$/, "y"), stem.replace(/(.)\1$/, "$1")];
  const known = forms.find((form) => Object.hasOwn(ENDS, form));
  return known === undefined ? undefined : ENDS[known];
}

/** The n-th place from an end. */
const placeFrom = (end: -1 | 1, nth: number, things: number): number =>
  end < 0 ? nth : things + 1 - nth;

/**
 * The place that a phrase names: `the second-newest`, `third from the left`, `second-to-last`,
 * `the most expensive`.
 */
function placeOf(words: string, things: number): number | undefined {
  const from = /^(?:the )?(\w+) from the (\w+)$/.exec(words);
  const toLast = /^(?:the )?(\w+)[- ]to[- ]last$/.exec(words);
  if (from !== null || toLast !== null) {
    const nth = ordinalOf((from ?? toLast)?.[1] ?? "");
    const end = from === null ? 1 : endOf(from[2] ?? "");
    return nth === undefined || end === undefined ? undefined : placeFrom(end, nth, things);
  }
  const bare = words.replace(/^the /, "");
  if (bare === "last") return things;
  const plain = ordinalOf(bare);
  if (plain !== undefined) return plain;
  const superlative = /^(?:(\w+)[- ])??(?:(most|least) )?(\w+)$/.exec(bare);
  if (superlative === null) return undefined;
  const [, ordinal, degree, word = ""] = superlative;
  if (degree === undefined && !/(?:est|most)$/.test(word)) return undefined;
  const nth = ordinal === undefined ? 1 : ordinalOf(ordinal);
  const end = endOf(word);
  if (nth === undefined || end === undefined) return undefined;
  return placeFrom(degree === "least" ? (end < 0 ? 1 : -1) : end, nth, things);
}

/**
 * The end that a comparison points to, and the thing compared with: `to the left of the owl`,
 * `less expensive than the pears`, `above Ana`.
 */
function comparison(words: string): { readonly end: -1 | 1; readonly other: string } | undefined {
  const than = /^(?:(more|less) )?(\w+) than (.+)$/.exec(words);
  const beside = /^(?:to the )?(\w+)(?: of)? (.+)$/.exec(words);
  const found =
    than === null ? (beside === null ? undefined : [beside[1], beside[2]]) : [than[2], than[3]];
  const end = endOf(found?.[0] ?? "");
  if (end === undefined || found?.[1] === undefined) return undefined;
  return { end: than?.[1] === "less" ? (end < 0 ? 1 : -1) : end, other: found[1] };
}

const bareName = (text: string): string =>
  text
    .trim()
    .replace(/^(?:an?|the)\s+/i, "")
    .toLowerCase();

function statementOf(sentence: string, things: readonly string[]): Statement | undefined {
  const said = /^(.+?) (?:is|are|was|were|finished|finishes|came|placed|stands|sits) (.+?)$/i.exec(
    sentence.trim(),
  );
  const subject = things.indexOf(bareName(said?.[1] ?? ""));
  const words = (said?.[2] ?? "").toLowerCase();
  if (subject < 0) return undefined;
  const place = placeOf(words, things.length);
  if (place !== undefined) return (places) => places[subject] === place;
  const compared = comparison(words);
  const other = compared === undefined ? -1 : things.indexOf(bareName(compared.other));
  if (compared === undefined || other < 0) return undefined;
  return (places) => Math.sign((places[subject] ?? 0) - (places[other] ?? 0)) === compared.end;
}

/**
 * All orders of a number of things. Cached, because there are 5,040 for seven things and only few
 * different numbers.
 */
const rowsByCount = new Map<number, readonly (readonly number[])[]>();

function rowsOf(count: number): readonly (readonly number[])[] {
  const known = rowsByCount.get(count);
  if (known !== undefined) return known;
  // Inserts the last place at every position of the shorter rows.
  const shorter = count === 0 ? [] : rowsOf(count - 1);
  const rows =
    count === 0
      ? [[]]
      : shorter.flatMap((row) =>
          Array.from({ length: count }, (_, at) => row.toSpliced(at, 0, count)),
        );
  rowsByCount.set(count, rows);
  return rows;
}

export function whatHoldsInOrder(text: string): string | undefined {
  const { body, options } = splitOptions(text);
  // "there are five birds: a quail, …", "a stand sells three fruits: …": the things follow the
  // colon, and the statements are in the sentences after.
  const introduced = /: (.+?)\.\s+(.+)$/s.exec(body);
  const things = listOf(introduced?.[1] ?? "").map(bareName);
  const sentences = (introduced?.[2] ?? "")
    .split(/\.(?:\s+|$)/)
    .filter((sentence) => sentence.trim() !== "");
  if (things.length < 2 || things.length > THINGS_MAX || sentences.length === 0) return undefined;
  const statements = sentences.map((sentence) => statementOf(sentence, things));
  if (statements.includes(undefined)) return undefined;
  const orders = rowsOf(things.length).filter((places) =>
    statements.every((holds) => holds?.(places)),
  );
  const certain = options.filter((option) => {
    const holds = statementOf(option.text.replace(/\.$/, ""), things);
    return holds !== undefined && orders.length > 0 && orders.every(holds);
  });
  return certain.length === 1 ? certain[0]?.answer : undefined;
}
