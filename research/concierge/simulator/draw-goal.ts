/**
 * Generates goals: the number of switches, the order of the domains, and the errands that don't
 * concern a place.
 */
import type { Tables } from "../team/data/tables.ts";
import { drawPlace } from "./draw-places.ts";
import {
  byReference,
  clockOf,
  detail,
  minutesIn,
  otherDetail,
  QUARTER_MINUTES,
  quarterBetween,
} from "./draw-wishes.ts";
import {
  type Errand,
  type ErrandDomain,
  type Goal,
  type PlaceDomain,
  type RideEnd,
  Settled,
  type Wish,
} from "./goal.ts";
import type { Random } from "./random.ts";

/** Percentage of goals with 0, 1, … 7 switches. */
const SWITCH_PERCENTS: readonly number[] = [9, 18, 22, 19, 13, 9, 6, 4];

/** Weight of each domain if the goal does not contain it yet. */
const WEIGHTS: Readonly<Record<ErrandDomain, number>> = {
  hotel: 22,
  restaurant: 26,
  attraction: 20,
  train: 20,
  taxi: 14,
  hospital: 3,
  police: 3,
};
/** Weight for returning to an earlier domain. */
const AGAIN_WEIGHT = 9;
const TRAIN_BOOK_PERCENT = 65;
const AMEND_PERCENT = 55;
/**
 * Only trains that start and end during the day. A wish such as "by ten past midnight" would be a
 * different problem.
 */
const MORNING = "06:00";
const EVENING = "22:30";
const SLACK_QUARTERS = 5;

function weighted<T>(random: Random, choices: readonly (readonly [T, number])[]): T {
  let left = random.below(choices.reduce((sum, [, weight]) => sum + weight, 0));
  for (const [choice, weight] of choices) {
    if (left < weight) return choice;
    left -= weight;
  }
  throw new RangeError("nothing to pick from");
}

function drawTrain(random: Random, tables: Tables, settled: Settled): Errand {
  const pointed = byReference(random, settled, "train", "day");
  const train = random.pick(
    tables.train.filter(
      ({ day, leaveAt, arriveBy }) =>
        (pointed === undefined || day === pointed.value) &&
        leaveAt >= MORNING &&
        arriveBy > leaveAt &&
        arriveBy <= EVENING,
    ),
  );
  const slack = random.below(SLACK_QUARTERS) * QUARTER_MINUTES;
  const early = minutesIn(train.leaveAt);
  const late = minutesIn(train.arriveBy);
  const time: Wish = random.chance(50)
    ? { slot: "leaveAt", value: clockOf(early - (early % QUARTER_MINUTES) - slack) }
    : {
        slot: "arriveBy",
        value: clockOf(
          late + ((QUARTER_MINUTES - (late % QUARTER_MINUTES)) % QUARTER_MINUTES) + slack,
        ),
      };
  const books = random.chance(TRAIN_BOOK_PERCENT);
  return {
    kind: "train",
    domain: "train",
    wishes: [
      { slot: "departure", value: train.departure },
      { slot: "destination", value: train.destination },
      pointed ?? { slot: "day", value: train.day },
      time,
    ],
    details: books ? [detail(random, settled, "train", "people")] : [],
    requests: random
      .shuffled(["price", "duration", "trainID"])
      .slice(0, books ? random.below(2) : 1 + random.below(2)),
    witness: train.trainID,
  };
}

function rideEnds(random: Random, tables: Tables, settled: Settled): readonly [RideEnd, RideEnd] {
  const places = settled.places().slice(0, 2);
  const nameOf = (domain: PlaceDomain): string => random.pick(tables[domain]).name;
  const [first, second] = random.shuffled(places);
  if (first === undefined) return [{ name: nameOf("hotel") }, { name: nameOf("restaurant") }];
  const from: RideEnd = { like: first, name: nameOf(first) };
  if (second !== undefined) return [from, { like: second, name: nameOf(second) }];
  const named: RideEnd = { name: nameOf(first === "attraction" ? "restaurant" : "attraction") };
  return random.chance(50) ? [from, named] : [named, from];
}

function drawTaxi(random: Random, tables: Tables, settled: Settled): Errand {
  const [from, to] = rideEnds(random, tables, settled);
  const table = to.like === "restaurant" ? settled.value("restaurant", "time") : undefined;
  const time: Wish =
    table !== undefined && random.chance(60)
      ? { slot: "arriveBy", value: table, like: "restaurant", plain: true }
      : { slot: random.pick(["leaveAt", "arriveBy"]), value: quarterBetween(random, 7, 23) };
  return {
    kind: "taxi",
    domain: "taxi",
    wishes: [time],
    details: [],
    requests: random.shuffled(["car", "phone"]).slice(0, random.below(3)),
    ride: { from, to },
    witness: "",
  };
}

function drawService(random: Random, tables: Tables, domain: "hospital" | "police"): Errand {
  const ward = domain === "hospital" ? random.pick(tables.hospital).department : undefined;
  return {
    kind: "service",
    domain,
    wishes: ward === undefined ? [] : [{ slot: "department", value: ward }],
    details: [],
    requests: random.shuffled(["phone", "address", "postcode"]).slice(0, 1 + random.below(2)),
    witness: ward ?? tables.police[0]?.name ?? "",
  };
}

/**
 * Returns to an earlier domain, either to change a detail of its booking or to ask for more
 * information.
 */
function drawAgain(random: Random, settled: Settled, domain: ErrandDomain, first: Errand): Errand {
  const slots = first.details.map(({ slot }) => slot as "people" | "day" | "stay" | "time");
  const amends = slots.length > 0 && domain !== "train" && random.chance(AMEND_PERCENT);
  const slot = amends ? random.pick(slots) : undefined;
  const left = ["phone", "address", "postcode"].filter(
    (request) => !first.requests.includes(request),
  );
  return {
    kind: "again",
    domain,
    wishes: [],
    details:
      slot === undefined ? [] : [otherDetail(random, slot, settled.value(domain, slot) ?? "")],
    requests:
      slot === undefined ? [random.pick(domain === "train" ? ["price", "duration"] : left)] : [],
    witness: first.witness,
  };
}

function drawErrand(
  random: Random,
  tables: Tables,
  settled: Settled,
  domain: ErrandDomain,
  before: readonly Errand[],
): Errand {
  const first = before.find((errand) => errand.domain === domain);
  if (first) return drawAgain(random, settled, domain, first);
  if (domain === "train") return drawTrain(random, tables, settled);
  if (domain === "taxi") return drawTaxi(random, tables, settled);
  if (domain === "hospital" || domain === "police") return drawService(random, tables, domain);
  return drawPlace(random, tables, settled, domain);
}

function choices(before: readonly Errand[]): readonly (readonly [ErrandDomain, number])[] {
  const last = before.at(-1)?.domain;
  return (Object.entries(WEIGHTS) as [ErrandDomain, number][]).flatMap(
    ([domain, weight]): [ErrandDomain, number][] => {
      if (domain === last) return [];
      if (!before.some((errand) => errand.domain === domain))
        return [[domain, domain === "taxi" && before.length === 0 ? 3 : weight]];
      return domain === "taxi" || domain === "hospital" || domain === "police"
        ? []
        : [[domain, AGAIN_WEIGHT]];
    },
  );
}

/** Generates a goal. The same generator and tables give the same goal. */
export function drawGoal(random: Random, tables: Tables): Goal {
  const switches = weighted(
    random,
    SWITCH_PERCENTS.map((percent, count) => [count, percent] as const),
  );
  const settled = new Settled();
  const errands: Errand[] = [];
  while (errands.length <= switches) {
    const errand = drawErrand(random, tables, settled, weighted(random, choices(errands)), errands);
    errands.push(errand);
    settled.note(errand.domain, [...errand.wishes, ...errand.details]);
  }
  return { errands };
}
