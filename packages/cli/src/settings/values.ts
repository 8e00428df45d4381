/**
 * Parses words of the command line strictly: `30s` is a duration, `3x` is an error. Pure. Each
 * parser returns either the value or a problem, so that a caller can report all problems at once.
 */
import {
  type Duration,
  readDuration,
  retentionMs,
  shownAddress,
  withoutLogins,
} from "@triad/protocol/words";

export type Parsed<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly problem: string };

const good = <T>(value: T): Parsed<T> => ({ ok: true, value });
const bad = (problem: string): Parsed<never> => ({ ok: false, problem });

export function parseIntegerInRange(word: string, min: number, max: number): Parsed<number> {
  const value = /^\d{1,15}$/.test(word) ? Number(word) : Number.NaN;
  return value >= min && value <= max
    ? good(value)
    : bad(`must be a whole number from ${min} to ${max}, not "${word}"`);
}

/** A threshold that must be exceeded: at least 0 and below 1. */
export function parseShare(word: string): Parsed<number> {
  const value = /^\d(?:\.\d{1,9})?$/.test(word) ? Number(word) : Number.NaN;
  return value >= 0 && value < 1
    ? good(value)
    : bad(`must be at least 0 and below 1, such as 0.5, not "${word}"`);
}

/** A part of the tasks, as `10%` or `0.1`: above 0 and at most 1. */
export function parseTrafficShare(word: string): Parsed<number> {
  const match = /^(\d{1,3}(?:\.\d{1,6})?)(%?)$/.exec(word);
  const value = match === null ? Number.NaN : Number(match[1]) / (match[2] === "%" ? 100 : 1);
  return value > 0 && value <= 1
    ? good(value)
    : bad(`must be a share of the tasks, such as 10% or 0.1, not "${word}"`);
}

const DAY_MS = 24 * 3_600_000;
/** A longer deadline is probably a wrong unit. */
const DURATION_MS_MAX = 30 * DAY_MS;
/** With a shorter time, a polling client could miss its own answer. */
export const AGE_MS_MIN = 1_000;
/** Ten years. A longer time is probably a wrong unit. */
export const AGE_MS_MAX: number = 3_650 * DAY_MS;

function readInRange(word: string, msMin: number, msMax: number): Duration | undefined {
  const duration = readDuration(word);
  return duration && duration.ms >= msMin && duration.ms <= msMax ? duration : undefined;
}

/** A timeout or an interval: `500ms`, `30s`, `1.5m`, `2h`. */
export function parseDurationMs(word: string, msMin = 1): Parsed<number> {
  const duration = readInRange(word, msMin, DURATION_MS_MAX);
  return duration === undefined
    ? bad(`must be a duration such as 500ms, 30s, 5m or 1h, not "${word}"`)
    : good(duration.ms);
}

/**
 * The age at which data is deleted: `30min`, `90d`, `6mo`, `1y`. A bare `m` is refused, because
 * somebody who means months would lose that much history.
 */
export function parseDeletionAge(word: string): Parsed<Duration> {
  if (/\dm$/.test(word))
    return bad(`must be "${word}in" for minutes or "${word}o" for months, not "${word}"`);
  const age = readInRange(word, AGE_MS_MIN, AGE_MS_MAX);
  return age === undefined || retentionMs(word) === undefined
    ? bad(`must be a duration from 1s to 10y, such as 30min, 24h, 90d, 6mo or 1y, not "${word}"`)
    : good(age);
}

export function parseRetentionMs(word: string): Parsed<number> {
  const age = parseDeletionAge(word);
  return age.ok ? good(age.value.ms) : age;
}

/** An age that deletes nothing: `7d`, `24h`, `10m`, `30s`. */
export function parseAgeMs(word: string): Parsed<number> {
  const age = readInRange(word, AGE_MS_MIN, AGE_MS_MAX);
  return age === undefined
    ? bad(`must be a duration from 1s to 3650d, such as 30s, 10m, 24h or 7d, not "${word}"`)
    : good(age.ms);
}

/** `skill=weight`, or `skill` alone for weight 1. */
export function parseRequirement(word: string): Parsed<readonly [skill: string, weight: number]> {
  const match = /^([^=\s]+)(?:=(\d{1,9}(?:\.\d{1,9})?))?$/.exec(word);
  const skill = match?.[1];
  return skill === undefined
    ? bad(`must be skill=weight with a weight of 0 or more, not "${word}"`)
    : good([skill, Number(match?.[2] ?? "1")]);
}

/** Linux's limit. */
const PATH_BYTES_MAX = 4_095;

/** Checks only that the system accepts the path, not that it exists. */
export function parsePath(word: string): Parsed<string> {
  if (word === "") return bad("must not be empty");
  if (word.includes("\0")) return bad("must not contain a null byte");
  return Buffer.byteLength(word) > PATH_BYTES_MAX
    ? bad(`must be a path of at most ${PATH_BYTES_MAX} bytes`)
    : good(word);
}

/** A bearer token that fits into an HTTP header. */
export function parseToken(word: string): Parsed<string> {
  return /^[\x21-\x7e]{1,1024}$/.test(word)
    ? good(word)
    : bad("must be 1 to 1024 visible ASCII characters without spaces"); // not repeated: it is a secret
}

/**
 * Removes a user and a password from the URL. Coordinators accept only API keys, and their
 * addresses appear in messages.
 */
export function parseHttpUrl(word: string): Parsed<string> {
  const protocol = URL.canParse(word) ? new URL(word).protocol : "";
  return protocol === "http:" || protocol === "https:"
    ? good(withoutLogins(word))
    : bad(`must be an http:// address, not "${shownAddress(word)}"`);
}

export function parseNatsUrl(word: string): Parsed<string> {
  const isValid = word.split(",").every((part) => {
    const url = URL.canParse(part.trim()) ? new URL(part.trim()) : undefined;
    return (
      url !== undefined &&
      (url.protocol === "nats:" || url.protocol === "tls:") &&
      url.hostname !== ""
    );
  });
  return isValid
    ? good(word)
    : bad(
        "must be a nats:// address such as nats://127.0.0.1:4222, or several separated by commas",
      ); // not repeated: it may hold a password
}

/** Every request is compared with the whole list, and a longer one is probably a mistake. */
const ORIGINS_MAX = 16;

/**
 * Origins as browsers write them, without a path and separated by commas:
 * `https://triad.example.com`.
 */
export function parseOrigins(word: string): Parsed<readonly string[]> {
  const origins = word.split(",").map((part) => part.trim());
  const isValid =
    origins.length <= ORIGINS_MAX &&
    origins.every(
      (one) =>
        URL.canParse(one) && /^https?:$/.test(new URL(one).protocol) && new URL(one).origin === one,
    );
  return isValid
    ? good(origins)
    : bad(
        `must be at most ${ORIGINS_MAX} origins such as https://triad.example.com, separated by commas, not "${word}"`,
      );
}

/** pino's log levels. */
export const LOG_LEVELS = ["trace", "debug", "info", "warn", "error", "fatal"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export function parseLogLevel(word: string): Parsed<LogLevel> {
  const level = LOG_LEVELS.find((one) => one === word);
  return level === undefined
    ? bad(`must be one of ${LOG_LEVELS.join(", ")}, not "${word}"`)
    : good(level);
}

/** Collects the values of an option that may be repeated. */
export const collect = (word: string, before: readonly string[] | undefined): readonly string[] => [
  ...(before ?? []),
  word,
];
