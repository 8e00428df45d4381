/**
 * Formats numbers and times for people, always with their unit. Pure: the current time is an
 * argument.
 */
import { number } from "@triad/protocol/words";

export { costWords, duration, number, plural, sumUsage, usd, whole } from "@triad/protocol/words";

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

export const percent = (share: number): string => `${number(share * 100)} %`;

/** Rough relative time. A time slightly in the future counts as now, because clocks differ. */
export function ago(at: number, now: number): string {
  const ms = Math.max(0, now - at);
  if (ms < 2 * SECOND) return "just now";
  if (ms < MINUTE) return `${Math.floor(ms / SECOND)} s ago`;
  if (ms < HOUR) return `${Math.floor(ms / MINUTE)} min ago`;
  if (ms < DAY) return `${Math.floor(ms / HOUR)} h ago`;
  return `${Math.floor(ms / DAY)} d ago`;
}

/** Shortens an id to its kind and first characters. Short ids stay unchanged. */
export function shortId(id: string): string {
  return id.length <= 14 ? id : `${id.slice(0, 10)}…`;
}

/** 12:03:11, in the reader's time zone. */
export const clockTime = (at: number): string => new Date(at).toLocaleTimeString("en-GB");

/** 27 Dec 2026, 12:03, in the reader's time zone. */
export const dateTime = (at: string): string =>
  new Date(at).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "short" });

/** The same, with seconds. */
export const exactTime = (at: string | number): string =>
  new Date(at).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "medium" });

export function bytes(value: number): string {
  if (value < 1_024) return `${value} B`;
  return value < 1_048_576 ? `${number(value / 1_024)} KiB` : `${number(value / 1_048_576)} MiB`;
}
