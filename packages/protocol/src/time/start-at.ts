/**
 * Parses a time as people write it: a time from now, a timestamp, or a day and a time in a place.
 * A text without a place is rejected, because the time zone of a server says nothing about its users.
 */
import { type Chrono, parseCalendarTime } from "./calendar-time.ts";
import { durationMs } from "./duration.ts";
import { localOf, momentOf } from "./local-time.ts";

export type Start = { readonly at: number } | { readonly inMs: number };

export interface TimePorts {
  /** The time that "tomorrow" counts from. Only called for a text that has a place. */
  nowMs(): number;
  /** Loads `chrono-node/en`. Neither a delay nor a timestamp needs it. */
  loadChrono(): Chrono;
}

/** The accepted forms, for error messages. */
export const START_FORMS =
  'a time from now, such as "2h" or "in 3 days", a date with a time zone, such as 2030-12-24T18:00Z, or a day and a time in a time zone, such as "tomorrow at 9 in America/New_York"';

/** Ten years. A longer time is a mistake in the unit. */
const IN_MS_MAX = 3_650 * 86_400_000;
const TEXT_LENGTH_MAX = 200;
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d)$/i;
/** "Z", "UTC+2" or "-05:00". A minus right after the minutes is none, because "9:00-10:00" is a range. */
const OFFSET =
  /(?:(?<=\d) ?Z|(?<!\/)(?:UTC|GMT) ?([+-])(\d\d?)(?::?(\d\d))?|(?:(?<= )|(?<=:\d\d:[\d.]+)|(?=\+))([+-])(\d\d):?(\d\d))$/i;
/** As in "Ho Chi Minh" and "America/Port of Spain". */
const PLACE_WORDS_MAX = 3;
const REGIONS = [
  "Europe",
  "America",
  "Asia",
  "Africa",
  "Australia",
  "Pacific",
  "Atlantic",
  "Indian",
  "Antarctica",
  "Arctic",
];

/** Undefined if the text is none of these forms, or could mean several times. */
export function parseStart(text: string, ports: TimePorts): Start | undefined {
  const inMs = durationMs(text);
  if (inMs !== undefined) return inMs > IN_MS_MAX ? undefined : { inMs };
  if (text.length > TEXT_LENGTH_MAX) return undefined;
  const [, day] = TIMESTAMP.exec(text) ?? [];
  if (day !== undefined && !isDay(day)) return undefined;
  const at = day === undefined ? parseTimeWithPlace(text, ports) : Date.parse(text);
  return at !== undefined && at >= 0 ? { at } : undefined;
}

/** False for a day such as February 30, which Date.parse would turn into March 2. */
const isDay = (day: string): boolean =>
  new Date(`${day}T00:00Z`).toJSON()?.startsWith(day) === true;

/** Clock changes are handled as for schedules. */
function parseTimeWithPlace(text: string, ports: TimePorts): number | undefined {
  const { time, zone } = splitOffPlace(text.trim().replaceAll(/\s+/g, " ")) ?? {};
  if (time === undefined || zone === undefined) return undefined;
  const localMs = parseCalendarTime(time, localOf(ports.nowMs(), zone), ports.loadChrono());
  return localMs === undefined ? undefined : momentOf(localMs, zone);
}

/** The place ends the text: "in Berlin", "Berlin time", "(Europe/Berlin)" or "UTC+1". */
function splitOffPlace(text: string): { readonly time: string; readonly zone: string } | undefined {
  const trimTime = (time: string): string => time.replace(/,?(?: in)? ?$/i, "");
  const offset = OFFSET.exec(text);
  if (offset !== null) {
    const [sign = "+", hours = "0", minutes = "00"] = offset.slice(1).filter(Boolean);
    const zone = `${sign}${hours.padStart(2, "0")}:${minutes}`;
    return isZone(zone) ? { time: trimTime(text.slice(0, offset.index)), zone } : undefined;
  }
  const words = text
    .replace(/\(([^()]+)\)$/, "$1")
    .replace(/ time$/i, "")
    .split(" ");
  for (let count = Math.min(PLACE_WORDS_MAX, words.length - 1); count > 0; count--) {
    const zone = findTimeZone(words.slice(-count).join("_"));
    if (zone !== undefined) return { time: trimTime(words.slice(0, -count).join(" ")), zone };
  }
  return undefined;
}

/**
 * A time zone by its name or its city. Abbreviations are rejected: CST is a time in Chicago, in
 * Shanghai and in Havana.
 */
function findTimeZone(name: string): string | undefined {
  if (/^(?:UTC|GMT)$/i.test(name)) return "UTC";
  return (name.includes("/") ? [name] : REGIONS.map((region) => `${region}/${name}`)).find(isZone);
}

function isZone(name: string): boolean {
  try {
    return new Intl.DateTimeFormat("en", { timeZone: name }).format(0) !== "";
  } catch {
    return false;
  }
}
