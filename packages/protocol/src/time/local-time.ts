/**
 * Converts between moments and the time that clocks in a time zone show. Such a local time is given
 * in milliseconds, as if the zone were UTC.
 */

const formats = new Map<string, Intl.DateTimeFormat>();

/** What clocks in the zone show at a moment. */
export function localOf(atMs: number, zone: string): number {
  let format = formats.get(zone);
  if (format === undefined) {
    const two = "2-digit";
    format = new Intl.DateTimeFormat("en-US", {
      timeZone: zone,
      calendar: "iso8601",
      numberingSystem: "latn",
      hourCycle: "h23",
      year: "numeric",
      month: two,
      day: two,
      hour: two,
      minute: two,
      second: two,
    });
    formats.set(zone, format);
  }
  const parts = Object.fromEntries(
    format.formatToParts(atMs).map(({ type, value }) => [type, Number(value)]),
  );
  const { year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0 } = parts;
  return Date.UTC(year, month - 1, day, hour, minute, second);
}

const DAY_MS = 86_400_000;

/**
 * The moment at which clocks in the zone show this time. If they show it twice, the first one. If
 * they skip it, the moment at which they are set forward.
 */
export function momentOf(localMs: number, zone: string): number {
  const offsetAt = (atMs: number): number => localOf(atMs, zone) - atMs;
  const earliest = localMs - offsetAt(localMs - DAY_MS);
  const latest = localMs - offsetAt(localMs + DAY_MS);
  for (const moment of [Math.min(earliest, latest), Math.max(earliest, latest)])
    if (localOf(moment, zone) === localMs) return moment;
  let [before, after] = [Math.min(earliest, latest), Math.max(earliest, latest)];
  while (after - before > 1_000) {
    const middle = Math.floor((before + after) / 2_000) * 1_000;
    if (localOf(middle, zone) < localMs) before = middle;
    else after = middle;
  }
  return after;
}
