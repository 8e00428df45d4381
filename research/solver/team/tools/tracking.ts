/**
 * Tracks things that people swap: who had what at the start, who swapped with whom, and who has
 * what at the end.
 */
import { onlyOption, splitOptions } from "../questions/options.ts";

/** Verbs that say what somebody has. A thing follows, with or without an article. */
const HAS =
  "(?:is dancing with|is playing|plays|is holding|holds|is wearing|wears|gets|got|has|had|buys|bought|owns|receives|chooses|picks|carries)";
const SWAP = /\b([A-Z]\w*) and ([A-Z]\w*) (?:\w+ )?(?:swap|switch|trade|exchange)s?\b/g;

/**
 * Removes article and punctuation, so that `a red ball`, `the red ball` and `red ball.` are equal.
 */
const thing = (text: string): string =>
  text
    .trim()
    .replace(/[.,]+$/, "")
    .replace(/^(?:an?|the)\s+/i, "")
    .toLowerCase();

export function lastHolder(text: string): string | undefined {
  const { body, options } = splitOptions(text);
  const begins = body.search(/\bFirst,/);
  const ends = body.search(/\bAt the end of\b/);
  if (begins < 0 || ends < begins) return undefined;
  // A thing's name lasts until the next person, so titles may contain commas and "and".
  const start = body
    .slice(0, begins)
    .split(/\.\s|\.?\n/)
    .find((sentence) => new RegExp(String.raw`\b[A-Z]\w* ${HAS} `).test(sentence));
  const holdings = [
    ...(start ?? "").matchAll(
      new RegExp(
        String.raw`\b([A-Z]\w*) ${HAS} (.+?)(?=,? and [A-Z]\w* ${HAS} |, [A-Z]\w* ${HAS} |[.\n]|$)`,
        "g",
      ),
    ),
  ];
  const holder = new Map(holdings.map(([, person = "", what = ""]) => [person, thing(what)]));
  for (const [, one = "", other = ""] of body.slice(begins, ends).matchAll(SWAP)) {
    const first = holder.get(one);
    const second = holder.get(other);
    if (first === undefined || second === undefined) return undefined;
    holder.set(one, second);
    holder.set(other, first);
  }
  const asked = new RegExp(String.raw`\b([A-Z]\w*) ${HAS}(?: the| an?)?\s*$`).exec(
    body.slice(ends),
  )?.[1];
  const last = asked === undefined ? undefined : holder.get(asked);
  return last === undefined ? undefined : onlyOption(options, (option) => thing(option) === last);
}
