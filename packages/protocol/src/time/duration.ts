/**
 * Parses durations as people write them: "30m", "1h30m", "in 2 days", "PT2H". Options, flags and
 * URLs all use this parser, and only check their own ranges.
 */

const DAY_MS = 86_400_000;
type Unit = readonly [name: string, ms: number, abbreviations: RegExp];
const UNITS: readonly Unit[] = [
  ["year", 365 * DAY_MS, /^(?:y|yrs?)$/],
  ["month", (365 / 12) * DAY_MS, /^mos?$/],
  ["week", 7 * DAY_MS, /^(?:w|wks?)$/],
  ["day", DAY_MS, /^d$/],
  ["hour", 3_600_000, /^(?:h|hrs?)$/],
  ["minute", 60_000, /^(?:m|mins?)$/],
  ["second", 1_000, /^(?:s|secs?)$/],
  ["millisecond", 1, /^ms$/],
];
const NUMBER_WORDS = "zero one two three four five six seven eight nine ten".split(" ");
const PART = /(\d+(?:\.\d+)?) ?([a-z]+)(?:,? and |, | )?/y;
/** ISO 8601, without years and months. Its letters are the abbreviations of the units. */
const ISO_DURATION = /^p((?:[\d.]+[wd])*)(?:t((?:[\d.]+[hms])+))?$/;
/** Whoever writes "1y6m" or "3M" means months. */
const MONTHS_AS_M = /\d ?[yY]\D*\d+ ?[mM]\b|^\d+ ?M$/;
const TEXT_LENGTH_MAX = 200;

export interface Duration {
  readonly ms: number;
  /** With its units spelled out: "6 minutes". */
  readonly words: string;
}

/**
 * Undefined unless the whole text is a duration. Each number needs a unit, because people read a
 * bare one as seconds and as milliseconds. The units go from large to small.
 */
export function readDuration(text: string): Duration | undefined {
  if (text.length > TEXT_LENGTH_MAX) return undefined;
  const plain = normalize(text);
  if (plain === "" || MONTHS_AS_M.test(text)) return undefined;
  const words: string[] = [];
  let ms = 0;
  let previousUnitMs = Number.POSITIVE_INFINITY;
  for (PART.lastIndex = 0; PART.lastIndex < plain.length; ) {
    const [, digits, unitText = ""] = PART.exec(plain) ?? [];
    const [name, unitMs] = findUnit(unitText) ?? [];
    if (unitMs === undefined || unitMs >= previousUnitMs) return undefined;
    const count = Number(digits);
    previousUnitMs = unitMs;
    ms += count * unitMs;
    words.push(`${count} ${name}${count === 1 ? "" : "s"}`);
  }
  return ms <= Number.MAX_SAFE_INTEGER ? { ms: Math.round(ms), words: words.join(" ") } : undefined;
}

const findUnit = (text: string): Unit | undefined =>
  UNITS.find(([name, , short]) => text === name || text === `${name}s` || short.test(text));

/** Leaves only numbers and their units: "In half an hour" becomes "0.5 hour". */
function normalize(text: string): string {
  return text
    .toLowerCase()
    .trim()
    .replaceAll(/\s+/g, " ")
    .replace(ISO_DURATION, "$1$2")
    .replace(/^(?:0|now)$/, "0s")
    .replace(/^(?:in|after) | from now$/, "")
    .replace(/^half an? /, "0.5 ")
    .replace(/^an? /, "1 ")
    .replaceAll(/\b[a-z]+(?= )/g, (word) =>
      NUMBER_WORDS.includes(word) ? String(NUMBER_WORDS.indexOf(word)) : word,
    );
}

/**
 * Returns a delay in milliseconds, which may be 0, or undefined if it is none. A number is none if
 * it is plainly a timestamp, such as `Date.now() + 1000`: one from 2001 to 2065. Larger numbers
 * stand for "never".
 */
export function durationMs(duration: number | string): number | undefined {
  return typeof duration === "number" && duration >= 1e12 && duration < 3e12
    ? undefined
    : toMs(duration);
}

/** A time after which data is deleted. A bare `m` is refused, because it may mean months. */
export function retentionMs(duration: number | string): number | undefined {
  const ms = /\d\s*m\b/i.test(String(duration)) ? undefined : toMs(duration);
  return ms === 0 ? undefined : ms;
}

function toMs(duration: number | string): number | undefined {
  if (typeof duration === "string") return readDuration(duration)?.ms;
  const isInRange = duration >= 0 && duration <= Number.MAX_SAFE_INTEGER;
  return typeof duration === "number" && isInRange ? Math.round(duration) : undefined;
}
