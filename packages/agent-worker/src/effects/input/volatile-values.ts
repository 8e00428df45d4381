/**
 * Removes the volatile values from a call's input: those that would differ in another run of the
 * same step. These are the current time, and the random values that the step has drawn. The rest
 * identifies the call. Dates and ids that came from elsewhere stay, because they distinguish calls.
 */
import type { Json } from "@triad/protocol";
import { CLOCK } from "../../clock.ts";
import { wasDrawn, watchRandomness } from "./random-values.ts";

/** The moment at which a run began. Times and random values from after it count as volatile. */
export interface StepBegin {
  /** By the wall clock. */
  readonly atMs: number;
  /** Number of random values drawn before it. */
  readonly drawn: number;
  /**
   * Maps each rendered prompt of the agent's template to the values that the step passed in. Only
   * those values are compared, because the conversation in a prompt may have grown by the next
   * run.
   */
  readonly prompts?: ReadonlyMap<string, string>;
  /** Version of the team's code. */
  readonly version?: string | undefined;
}

/** Maximum time between reading the clock and using the result in an input. */
const READ_MS = 5_000;
const MINUTE_MS = 60_000;

const DAY = "(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)";
const MONTH = "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)";
/**
 * Matches a date with time as written by `toISOString`, `toString` and `toUTCString`, a time since
 * the epoch, a time of day, a UUID, a random text, and a number with many digits.
 */
const CANDIDATES = new RegExp(
  `(?<![0-9a-z])(?:${[
    String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d)?`,
    String.raw`${DAY} ${MONTH} \d\d \d{4} \d\d:\d\d:\d\d GMT[+-]\d{4}(?: \([^)]*\))?`,
    String.raw`${DAY}, \d\d ${MONTH} \d{4} \d\d:\d\d:\d\d GMT`,
    "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
    String.raw`\d{1,2}:\d\d(?::\d\d)?(?:[ \u202f]?[AP]M)?`,
    String.raw`\d*\.\d{6,}`,
    "[0-9a-z]{6,}",
  ].join("|")})`,
  "gi",
);
const PLACEHOLDER = "\u0000";

/** Call this before the team's code is loaded. Further calls change nothing. */
export function watchVolatileValues(): void {
  watchRandomness();
  watchFormattedTimes();
}

/** The result is the same for every run whose input differs only in such values. */
export function withoutVolatileValues(input: Json, begin: StepBegin): Json {
  const nowMs = CLOCK.wallMs();
  const times = listFormattedTimes(begin.atMs);
  const isVolatile = (value: string | number): boolean =>
    ((typeof value === "number" || /\d/.test(value)) && isNow(value, begin.atMs, nowMs)) ||
    wasDrawn(value, begin.drawn);
  const clean = (value: Json): Json => {
    if (typeof value === "number") return isVolatile(value) ? PLACEHOLDER : value;
    if (typeof value === "string")
      return cleanText(withoutTimes(withoutPrompts(value, begin), times), nowMs, isVolatile);
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map(clean);
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, clean(item)]));
  };
  return clean(input);
}

function withoutPrompts(text: string, { prompts = new Map() }: StepBegin): string {
  let rest = text;
  for (const [prompt, values] of prompts)
    rest = rest.replaceAll(prompt, () => `${PLACEHOLDER} ${values}`);
  return rest;
}

function withoutTimes(text: string, times: readonly string[]): string {
  let rest = text;
  for (const time of times) rest = rest.replaceAll(time, PLACEHOLDER);
  return rest;
}

function cleanText(text: string, nowMs: number, isVolatile: (value: string) => boolean): string {
  return text
    .replace(CANDIDATES, (found) => (isVolatile(found) ? PLACEHOLDER : found))
    .replace(matchToday(nowMs), PLACEHOLDER);
}

/**
 * Whether the value is the current time, read since the step began, or that time plus whole minutes
 * ("in a quarter of an hour").
 */
function isNow(value: string | number, beganMs: number, nowMs: number): boolean {
  const atMs = parseTime(value, nowMs);
  if (atMs === undefined) return false;
  // Times written to the second or the minute are rounded down by up to that much.
  const precisionMs = typeof value === "string" && /[T ]\d\d:\d\d$/.test(value) ? MINUTE_MS : 1_000;
  const ageMs = nowMs - atMs;
  if (ageMs >= -1_000 && ageMs <= Math.max(nowMs - beganMs, READ_MS) + precisionMs) return true;
  // Accept now plus whole minutes only if the value has milliseconds. A time from a person or a
  // table has whole seconds, and could match by chance.
  return atMs % 1_000 !== 0 && ((ageMs % MINUTE_MS) + MINUTE_MS) % MINUTE_MS <= READ_MS;
}

const WITHOUT_ZONE = /^\d{4}-\d\d-\d\d[T ][\d:.]+$/;
const TIME_OF_DAY = /^(\d{1,2}):(\d\d)(?::(\d\d))?(?:[ \u202f]?([AP])M)?$/i;

function parseTime(value: string | number, nowMs: number): number | undefined {
  const sinceEpoch = typeof value === "number" || /^\d+$/.test(value) ? Number(value) : undefined;
  if (sinceEpoch !== undefined) {
    // A current Unix time has 10 digits in seconds, and 13 in milliseconds.
    if (sinceEpoch >= 1e9 && sinceEpoch < 1e10) return sinceEpoch * 1_000;
    return sinceEpoch >= 1e12 && sinceEpoch < 1e13 ? sinceEpoch : undefined;
  }
  const text = String(value);
  const clock = TIME_OF_DAY.exec(text);
  if (clock !== null) return parseTimeOfDay(clock, nowMs);
  const ms = /\d\d:\d\d/.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(ms)) return undefined;
  // Without a zone it is a local time, or a UTC time whose zone was cut off.
  const utcMs = WITHOUT_ZONE.test(text) ? Date.parse(`${text.replace(" ", "T")}Z`) : ms;
  return Math.abs(nowMs - utcMs) < Math.abs(nowMs - ms) ? utcMs : ms;
}

/**
 * For a time of day without a date: returns now if it means the current time, locally or in UTC.
 * Else undefined.
 */
function parseTimeOfDay(
  [, hours, minutes, seconds, meridiem]: RegExpExecArray,
  nowMs: number,
): number | undefined {
  const hour =
    meridiem === undefined
      ? Number(hours)
      : (Number(hours) % 12) + (meridiem.toUpperCase() === "P" ? 12 : 0);
  const local = new Date(nowMs).setHours(hour, Number(minutes), Number(seconds ?? 0), 0);
  const utc = new Date(nowMs).setUTCHours(hour, Number(minutes), Number(seconds ?? 0), 0);
  // Without seconds it stands for a whole minute.
  const precisionMs = seconds === undefined ? MINUTE_MS : 1_000;
  return [local, utc].some((atMs) => nowMs - atMs >= 0 && nowMs - atMs < precisionMs + READ_MS)
    ? nowMs
    : undefined;
}

/** The unwrapped function, so that these dates are not taken for ones that a step has formatted. */
const formatDate = Date.prototype.toLocaleDateString;
let today: { readonly day: string; readonly written: RegExp } | undefined;

/**
 * Today's date in the usual formats. If a time follows, it does not match: CANDIDATES has handled
 * that as a whole.
 */
function matchToday(nowMs: number): RegExp {
  const now = new Date(nowMs);
  const utc = now.toISOString().slice(0, 10);
  const day = `${now.toDateString()} ${utc}`;
  if (today?.day !== day) {
    const local = [undefined, "en-US", "en-GB", "de-DE", "sv-SE"].flatMap((locale) => [
      formatDate.call(now, locale),
      ...(["medium", "long", "full"] as const).map((dateStyle) =>
        formatDate.call(now, locale, { dateStyle }),
      ),
    ]);
    // Longest first, because a short text may be part of a longer one.
    const all = [...new Set([utc, now.toDateString(), ...local])].sort(
      (a, b) => b.length - a.length,
    );
    const escaped = all.map((text) => text.replaceAll(/[.*+?^${}()|[\]\\/]/g, "\\$&"));
    today = { day, written: new RegExp(`(?<!\\d)(?:${escaped.join("|")})(?![T ]?\\d)`, "g") };
  }
  return today.written;
}

const TEXTS_MAX = 256;
/**
 * Shorter texts, such as the day of the month, are too common to be recognized. Names of weekdays
 * are kept.
 */
const LENGTH_MIN = 6;
const NAME = /^\p{L}{3,}$/u;

/** Maps each text to the time at which it was formatted. */
const formattedAt = new Map<string, number>();
let isWatching = false;

/**
 * Remembers how this thread formats the current time, in any language, format and time zone, such as
 * "vrijdag 18 december om 18:36". It wraps the runtime's own functions, and changes no result.
 */
function watchFormattedTimes(): void {
  if (isWatching) return;
  isWatching = true;
  for (const name of ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"] as const) {
    const originalFormat = Date.prototype[name] as (this: Date, ...args: unknown[]) => string;
    Date.prototype[name] = function (this: Date, ...args: unknown[]): string {
      return rememberIfNow(originalFormat.apply(this, args), this);
    };
  }
  const { prototype } = Intl.DateTimeFormat;
  const descriptor = Object.getOwnPropertyDescriptor(prototype, "format");
  if (descriptor?.get === undefined) return;
  const getFormat = descriptor.get as (
    this: Intl.DateTimeFormat,
  ) => (date?: Date | number) => string;
  Object.defineProperty(prototype, "format", {
    ...descriptor,
    get(this: Intl.DateTimeFormat) {
      const format = getFormat.call(this);
      return (date?: Date | number) => rememberIfNow(format(date), date);
    },
  });
}

/**
 * The texts written since a moment by the wall clock. Longest first, because a short text may be
 * part of a longer one.
 */
function listFormattedTimes(sinceMs: number): readonly string[] {
  // Replays of other days may run in this thread, each with its own clock.
  const nowMs = CLOCK.wallMs();
  return [...formattedAt]
    .filter(([, atMs]) => atMs >= sinceMs && atMs <= nowMs)
    .map(([text]) => text)
    .sort((a, b) => b.length - a.length);
}

function rememberIfNow(text: string, date: Date | number | undefined): string {
  const nowMs = CLOCK.wallMs();
  const isNow = date === undefined || Math.abs(nowMs - Number(date)) <= READ_MS;
  if (!isNow || (text.length < LENGTH_MIN && !NAME.test(text))) return text;
  formattedAt.delete(text);
  formattedAt.set(text, nowMs);
  if (formattedAt.size > TEXTS_MAX) formattedAt.delete(formattedAt.keys().next().value as string);
  return text;
}
