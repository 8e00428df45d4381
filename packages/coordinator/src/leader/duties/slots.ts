/**
 * Computes the slots of a schedule: the times at which its cron pattern fires in its time zone.
 * Only the leader does this, and it writes the result to the log.
 *
 * The library knows the pattern, but not what people expect when clocks change: of a list or range
 * of times, it drops the skipped ones and repeats those that occur twice. So it finds the local
 * times here, as in a zone whose clocks never change. If clocks are set forward, a slot in the
 * skipped hour moves to the end of that hour. If they are set back, a time that occurs twice is one
 * slot. Only a pattern for every hour follows the hours as they pass.
 */
import { type AddSchedule, localOf, momentOf } from "@triad/protocol";
import { Cron } from "croner";

/** Beyond this, the exact number does not matter, and counting would delay the leader. */
const MISSED_COUNT_MAX = 100;

export interface DueSlots {
  /** The latest slot that is due. */
  readonly slot: number;
  /** Earlier slots that are due as well. */
  readonly passed?: { readonly count: number; readonly last: number };
  readonly nextAt?: number;
}

/** Returns what is wrong with a pattern or a time zone, or undefined. */
export function findCronProblem(
  cron: string,
  zone: string,
): { readonly field: "cron" | "zone"; readonly message: string } | undefined {
  try {
    new Intl.DateTimeFormat("en", { timeZone: zone });
  } catch {
    return {
      field: "zone",
      message: `"${zone}" is not a time zone; use a name such as Europe/Berlin, or UTC`,
    };
  }
  const expectedFormat =
    'five fields (minute, hour, day of the month, month, day of the week) such as "0 8 * * 1-5", or @daily';
  // The library also accepts a date, and fields for seconds and years.
  if (!/^\s*(?:@[a-z]+|\S+(?:\s+\S+){4})\s*$/i.test(cron))
    return { field: "cron", message: `"${cron}" must be ${expectedFormat}` };
  try {
    parseCron(cron, zone);
    return undefined;
  } catch (error) {
    const reason =
      error instanceof Error ? error.message.replace(/^CronPattern: /, "") : String(error);
    return { field: "cron", message: `"${cron}" must be ${expectedFormat}: ${reason}` };
  }
}

const parseCron = (cron: string, zone: string): Cron =>
  new Cron(cron, { mode: "5-part", timezone: zone });

const HOUR_MS = 3_600_000;

function isEveryHour(cron: string): boolean {
  const [, hour] = cron.trim().split(/\s+/);
  if (hour === undefined) return cron.trim().toLowerCase() === "@hourly";
  // The field covers all hours if its 24th run after midnight is the next midnight.
  return (
    parseCron(`0 ${hour} * * *`, "UTC").nextRuns(24, new Date(0)).at(-1)?.getTime() === 24 * HOUR_MS
  );
}

/** Returns the function that finds the first slot after a time. */
function createSlotFinder(cron: string, zone: string): (afterMs: number) => number | undefined {
  if (isEveryHour(cron)) {
    const pattern = parseCron(cron, zone);
    return (afterMs) => pattern.nextRun(new Date(afterMs))?.getTime();
  }
  const pattern = parseCron(cron, "UTC");
  return (afterMs) => {
    // `localOf` gives the zone's wall-clock time as if it were UTC, and `momentOf` converts back.
    let local = pattern.nextRun(new Date(localOf(afterMs, zone)));
    while (local !== null && momentOf(local.getTime(), zone) <= afterMs)
      local = pattern.nextRun(local);
    return local === null ? undefined : momentOf(local.getTime(), zone);
  };
}

/** The first slot after this time. */
export function findNextSlot(cron: string, zone: string, afterMs: number): number | undefined {
  return createSlotFinder(cron, zone)(afterMs);
}

/** The due slots of a schedule whose next slot was `first`, which must not be after `nowMs`. */
export function findDueSlots(cron: string, zone: string, first: number, nowMs: number): DueSlots {
  const findSlotAfter = createSlotFinder(cron, zone);
  let due = [first, ...listSlotsUntil(findSlotAfter, first, nowMs, MISSED_COUNT_MAX)];
  const missedCount = due.length - 1;
  // There are more. The latest two are looked for in a period before now, which becomes longer
  // until it has them.
  if (missedCount === MISSED_COUNT_MAX) {
    for (let periodMs = HOUR_MS / 60; ; periodMs *= 2) {
      const recent = listSlotsUntil(
        findSlotAfter,
        nowMs - periodMs,
        nowMs,
        Number.POSITIVE_INFINITY,
      );
      if (recent.length < 2) continue;
      due = recent;
      break;
    }
  }
  const slot = due.at(-1) ?? first;
  const next = findSlotAfter(slot);
  return {
    slot,
    ...(missedCount === 0 ? {} : { passed: { count: missedCount, last: due.at(-2) ?? first } }),
    ...(next === undefined ? {} : { nextAt: next }),
  };
}

function listSlotsUntil(
  findSlotAfter: (atMs: number) => number | undefined,
  fromMs: number,
  endMs: number,
  countMax: number,
): number[] {
  const slots: number[] = [];
  for (
    let next = findSlotAfter(fromMs);
    next !== undefined && next <= endMs && slots.length < countMax;
    next = findSlotAfter(next)
  )
    slots.push(next);
  return slots;
}

/** Without a slot, `apply` rejects the schedule. */
export function addFirstSlot(command: AddSchedule, nowMs: number): AddSchedule {
  const { cron, zone } = command;
  const nextAt =
    findCronProblem(cron, zone) === undefined ? findNextSlot(cron, zone, nowMs) : undefined;
  return { ...command, ...(nextAt === undefined ? {} : { nextAt }) };
}
