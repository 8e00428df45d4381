/**
 * Reads a day and a time of day in English with chrono-node, such as "Friday at 9". That library
 * searches any text for dates, and fills in what is missing. So its result counts only if it has
 * read the whole text, and has not guessed.
 *
 * All times here are local ones (local-time.ts).
 */
import type * as English from "chrono-node/en";

export type Chrono = Pick<typeof English, "casual" | "GB">;

/**
 * The words with one meaning. The library also knows vague ones, such as "weekend" and "a few", and
 * "midnight", which may begin or end its day.
 */
const EXACT_WORD =
  /^(?:(?:mon|tue|wed|thu|fri|sat|sun|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*|today|tomorrow|tonight|days?|weeks?|after|this|next|noon|morning|afternoon|evening|[ap]\.?m\.?|o'clock|st|nd|rd|th|at|on|in|of|the|t)$/;
/** The library would swap the month and the day of 2030-13-01. */
const MONTH_OUT_OF_RANGE = /\d{4}[-/.](?:1[3-9]|[2-9]\d)/;
/** "Tonight at 1" is on the next day, but the library takes it for 13:00. */
const EVENING_HOUR_MIN = 16;

/** Without a date or its year, it is the next such time. Undefined if the text is not exact. */
export function parseCalendarTime(
  rawText: string,
  nowMs: number,
  { casual, GB }: Chrono,
): number | undefined {
  // The library needs "at" before a bare hour, and no article before a date.
  const text = rawText
    .toLowerCase()
    .replace(/^(?:on )?the (?=\d)/, "")
    .replace(/(day|tomorrow|-\d\d) (\d\d?)$/, "$1 at $2");
  const words = text.match(/[a-z][a-z.']*/g) ?? [];
  if (!words.every((word) => EXACT_WORD.test(word)) || MONTH_OUT_OF_RANGE.test(text))
    return undefined;

  // 3/4 is March 4 or April 3. On a Wednesday, "next Friday" is in two days or in nine.
  const [first, ...others] = [
    readWhole(casual, text, nowMs),
    readWhole(/\d[-/.]\d/.test(text) ? GB : casual, text, nowMs),
    readWhole(casual, text.replace(/\bnext /, ""), nowMs),
  ];
  return others.every((other) => other === first) ? first : undefined;
}

function readWhole(parser: English.Chrono, text: string, nowMs: number): number | undefined {
  // The library computes with the clock of this machine, so it gets a date that shows the local time
  // there. A sleep that has just ended at 9 must not end at that same time again.
  const now = new Date(new Date(nowMs + 1).toISOString().slice(0, -1));
  const [result] = parser.parse(text, now, { forwardDate: true });
  if (result?.text !== text || result.end) return undefined;

  const { start } = result;
  const get = (part: Parameters<typeof start.get>[0]): number => start.get(part) ?? 0;
  const dayMs = Date.UTC(get("year"), get("month") - 1, get("day"));
  const isGuess =
    !start.isCertain("hour") ||
    start.isCertain("timezoneOffset") ||
    (start.isCertain("month") && !start.isCertain("day")) ||
    (start.isCertain("weekday") && get("weekday") !== new Date(dayMs).getUTCDay()) ||
    (/tonight|evening/.test(text) && get("hour") < EVENING_HOUR_MIN);
  const seconds = (get("hour") * 60 + get("minute")) * 60 + get("second");
  return isGuess ? undefined : dayMs + seconds * 1_000;
}
