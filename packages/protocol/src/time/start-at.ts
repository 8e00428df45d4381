/**
 * Parses the start time of a task as people write it: a date with its time zone, a time from now,
 * or a day, a time and a place.
 */
import { durationMs } from "./duration.ts";
import { localOf, momentOf } from "./local-time.ts";

export type Start = { readonly at: number } | { readonly inMs: number };

/** Exact times and durations. Its type is part of the released surface. */
export const START_EXAMPLES =
  'a date with a time zone, such as 2030-12-24T18:00Z, or a time from now, such as "2h" or "3 days"';
/** All accepted forms, for error messages. */
export const START_FORMS: string = `${START_EXAMPLES}, or a day and a time in a city or time zone, such as "tomorrow at 9 in Berlin"`;

const DAY_MS = 86_400_000;
/** Ten years. A longer time is a mistake in the unit. */
const IN_MS_MAX = 3_650 * DAY_MS;
const DATE = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d)$/i;
const TIME_WITH_PLACE =
  /^\s*(today|tomorrow|\d{4}-\d\d-\d\d)\s+(?:at\s+)?(\d{1,2})(?::([0-5]\d))?\s*(am|pm)?\s+(?:in\s+)?([a-z][\w+/ -]*?)\s*$/i;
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

/** Undefined if the text is none of these. @param nowMs the time that "tomorrow" counts from */
export function parseStart(text: string, nowMs: number = Date.now()): Start | undefined {
  const inMs = durationMs(text);
  if (inMs !== undefined) return inMs > IN_MS_MAX ? undefined : { inMs };
  const [, date] = DATE.exec(text) ?? [];
  const at =
    date === undefined
      ? parseTimeWithPlace(text, nowMs)
      : parseDay(date) === undefined
        ? undefined
        : Date.parse(text);
  return at !== undefined && at >= 0 ? { at } : undefined;
}

/** Parses a text like "tomorrow at 9 in Berlin". Clock changes are handled as for schedules. */
function parseTimeWithPlace(text: string, nowMs: number): number | undefined {
  const [, day = "", hour = "", minute = "0", meridiem, location = ""] =
    TIME_WITH_PLACE.exec(text) ?? [];
  const zone = findTimeZone(location);
  const hours = to24Hours(Number(hour), meridiem?.toLowerCase());
  if (zone === undefined || hours === undefined) return undefined;
  // `localOf` converts an instant to the zone's wall-clock time, and `momentOf` converts it back.
  const today = Math.floor(localOf(nowMs, zone) / DAY_MS) * DAY_MS;
  const dayStartMs = { today, tomorrow: today + DAY_MS }[day.toLowerCase()] ?? parseDay(day);
  return dayStartMs === undefined
    ? undefined
    : momentOf(dayStartMs + hours * 3_600_000 + Number(minute) * 60_000, zone);
}

function to24Hours(hour: number, meridiem: string | undefined): number | undefined {
  if (meridiem === undefined) return hour <= 23 ? hour : undefined;
  return hour >= 1 && hour <= 12 ? (hour % 12) + (meridiem === "pm" ? 12 : 0) : undefined;
}

/** Undefined for a day such as February 30, which Date.parse would turn into March 2. */
function parseDay(date: string): number | undefined {
  const at = Date.parse(`${date}T00:00Z`);
  return !Number.isNaN(at) && new Date(at).toISOString().startsWith(date) ? at : undefined;
}

/**
 * A time zone by its name or its city. Abbreviations are rejected: CST is a time in Chicago, in
 * Shanghai and in Havana.
 */
function findTimeZone(location: string): string | undefined {
  const name = location.replaceAll(" ", "_");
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
