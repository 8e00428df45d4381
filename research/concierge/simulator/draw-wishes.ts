/** Generates single values, and wishes that refer to another domain. */
import type { ErrandDomain, Settled, Wish } from "./goal.ts";
import type { Random } from "./random.ts";

export const DAYS: readonly string[] = [
  "monday",
  "tuesday",
  "wednesday",
  "thursday",
  "friday",
  "saturday",
  "sunday",
];

const PARTY_MAX = 8;
const STAY_MAX = 6;
/** How often the user refers to a value that another domain has settled. */
const REFERENCE_PERCENT = 62;
/** How often the user refers to the latest domain if there are several. */
const LATEST_PERCENT = 75;

export const QUARTER_MINUTES = 15;

export function clockOf(minutes: number): string {
  const day = ((minutes % 1_440) + 1_440) % 1_440;
  return `${String(Math.floor(day / 60)).padStart(2, "0")}:${String(day % 60).padStart(2, "0")}`;
}

export function minutesIn(clock: string): number {
  const [hours = "0", minutes = "0"] = clock.split(":");
  return Number(hours) * 60 + Number(minutes);
}

/** A random quarter-hour between two full hours. */
export function quarterBetween(random: Random, firstHour: number, lastHour: number): string {
  return clockOf(firstHour * 60 + random.below((lastHour - firstHour) * 4 + 1) * QUARTER_MINUTES);
}

/**
 * A wish that refers to a domain with a settled value for the slot. Undefined if there is none, or
 * if the user prefers to say the value.
 */
export function byReference(
  random: Random,
  settled: Settled,
  own: ErrandDomain,
  slot: string,
): Wish | undefined {
  const donors = settled.donors(slot).filter((domain) => domain !== own);
  const [latest] = donors;
  if (latest === undefined || !random.chance(REFERENCE_PERCENT)) return undefined;
  const like = random.chance(LATEST_PERCENT) ? latest : random.pick(donors);
  const value = settled.value(like, slot);
  return value === undefined ? undefined : { slot, value, like, plain: like === latest };
}

const FRESH: Readonly<Record<string, (random: Random) => string>> = {
  people: (random) => String(1 + random.below(PARTY_MAX)),
  day: (random) => random.pick(DAYS),
  stay: (random) => String(1 + random.below(STAY_MAX)),
  time: (random) => quarterBetween(random, 11, 21),
};

/** A detail of a booking: taken from another domain, or new. */
export function detail(
  random: Random,
  settled: Settled,
  own: ErrandDomain,
  slot: "people" | "day" | "stay" | "time",
): Wish {
  const pointed =
    slot === "people" || slot === "day" ? byReference(random, settled, own, slot) : undefined;
  return pointed ?? { slot, value: FRESH[slot]?.(random) ?? "" };
}

/** A different value for a detail. */
export function otherDetail(
  random: Random,
  slot: "people" | "day" | "stay" | "time",
  than: string,
): Wish {
  let value = than;
  while (value === than) value = FRESH[slot]?.(random) ?? "";
  return { slot, value };
}
