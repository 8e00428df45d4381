/**
 * Generates errands for a hotel, a restaurant or an attraction: first it chooses a row, then wishes
 * that this row meets.
 */
import type { Tables, Venue } from "../team/data/tables.ts";
import { byReference, detail } from "./draw-wishes.ts";
import type { Errand, PlaceDomain, Settled, Wish } from "./goal.ts";
import type { Random } from "./random.ts";

const SLOTS: Readonly<Record<PlaceDomain, readonly string[]>> = {
  hotel: ["area", "pricerange", "stars", "type", "internet", "parking"],
  restaurant: ["food", "area", "pricerange"],
  attraction: ["type", "area"],
};
const DETAILS: Readonly<Record<PlaceDomain, readonly ("people" | "stay" | "day" | "time")[]>> = {
  hotel: ["people", "stay", "day"],
  restaurant: ["people", "time", "day"],
  attraction: [],
};
const REQUESTS: Readonly<Record<PlaceDomain, readonly string[]>> = {
  hotel: ["phone", "address", "postcode"],
  restaurant: ["phone", "address", "postcode"],
  attraction: ["phone", "address", "postcode", "fee"],
};
/** Cuisines that the town does not have. */
const KITCHENS_ELSEWHERE: readonly string[] = [
  "hungarian",
  "ethiopian",
  "peruvian",
  "danish",
  "australian",
];
const BOOK_PERCENT = 76;
const IMPOSSIBLE_PERCENT = 20;
const FICKLE_PERCENT = 14;

/** Whether a row meets all wishes. */
export function meets(row: Venue, wishes: readonly Wish[]): boolean {
  return wishes.every(({ slot, value }) => row.fields[slot] === value);
}

function wishesFor(random: Random, row: Venue, pointed: readonly Wish[]): readonly Wish[] {
  const taken = new Set(pointed.map(({ slot }) => slot));
  const open = SLOTS[row.domain].filter(
    (slot) => !taken.has(slot) && row.fields[slot] !== undefined && row.fields[slot] !== "no",
  );
  const least = row.domain === "attraction" ? 1 : 2;
  const count = Math.max(
    least + random.below(row.domain === "hotel" ? 3 : 2) - pointed.length,
    pointed.length === 0 ? 1 : 0,
  );
  const own = random.shuffled(open).slice(0, count);
  return [...own.map((slot): Wish => ({ slot, value: row.fields[slot] ?? "" })), ...pointed];
}

/** The values of a slot in the rows, plus cuisines from other towns. */
function valuesOf(rows: readonly Venue[], slot: string): readonly string[] {
  const values = new Set(rows.flatMap((row) => row.fields[slot] ?? []));
  return [...values, ...(slot === "food" ? KITCHENS_ELSEWHERE : [])];
}

/**
 * Another value for one of the wishes, so that no row meets them all (G2). Undefined if there is
 * none.
 */
function impossibleWish(
  random: Random,
  rows: readonly Venue[],
  wishes: readonly Wish[],
): Wish | undefined {
  const candidates = wishes.filter(
    ({ slot, like }) => like === undefined && slot !== "internet" && slot !== "parking",
  );
  for (const { slot } of random.shuffled(candidates)) {
    const others = wishes.filter((wish) => wish.slot !== slot);
    const none = valuesOf(rows, slot).filter(
      (value) => !rows.some((row) => meets(row, [...others, { slot, value }])),
    );
    if (none.length > 0) return { slot, value: random.pick(none) };
  }
  return undefined;
}

function fickleWish(
  random: Random,
  rows: readonly Venue[],
  wishes: readonly Wish[],
): Wish | undefined {
  const candidates = wishes.filter(
    ({ slot, like }) => like === undefined && ["area", "pricerange", "food", "type"].includes(slot),
  );
  if (candidates.length === 0) return undefined;
  const { slot, value } = random.pick(candidates);
  const others = [...new Set(rows.flatMap((row) => row.fields[slot] ?? []))].filter(
    (other) => other !== value,
  );
  return others.length === 0 ? undefined : { slot, value: random.pick(others) };
}

export function drawPlace(
  random: Random,
  tables: Tables,
  settled: Settled,
  domain: PlaceDomain,
): Errand {
  const rows = tables[domain];
  const pointed: Wish[] = [];
  for (const slot of ["area", ...(domain === "attraction" ? [] : ["pricerange"])]) {
    const wish = byReference(random, settled, domain, slot);
    // A price range is taken over less often than an area.
    if (
      wish &&
      (slot === "area" || random.chance(45)) &&
      rows.some((row) => meets(row, [...pointed, wish]))
    )
      pointed.push(wish);
  }
  const row = random.pick(rows.filter((each) => meets(each, pointed)));
  const wishes = wishesFor(random, row, pointed);
  const books = DETAILS[domain].length > 0 && random.chance(BOOK_PERCENT);
  const impossible =
    domain !== "attraction" && random.chance(IMPOSSIBLE_PERCENT)
      ? impossibleWish(random, rows, wishes)
      : undefined;
  const fickle =
    impossible === undefined && random.chance(FICKLE_PERCENT)
      ? fickleWish(random, rows, wishes)
      : undefined;
  return {
    kind: "place",
    domain,
    wishes,
    details: books ? DETAILS[domain].map((slot) => detail(random, settled, domain, slot)) : [],
    requests: random
      .shuffled(REQUESTS[domain])
      .slice(0, books ? random.below(2) : 1 + random.below(2)),
    ...(impossible ? { impossible } : {}),
    ...(fickle ? { fickle } : {}),
    witness: row.name,
  };
}
