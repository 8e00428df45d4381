/**
 * Builds the invented town's tables in the format of the recorded ones, so that one parser checks
 * both. Contacts and timetable are calculated, so they are the same on every machine.
 */
import type { RawTables } from "../tables.ts";
import { ATTRACTIONS, DEPARTMENTS, HOTELS, LINES, RESTAURANTS, TOWN } from "./places.ts";

const DAYS = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
const STREETS = [
  "mill",
  "bridge",
  "castle",
  "weaver",
  "chandler",
  "quarry",
  "linden",
  "abbot",
  "cooper",
  "harbour",
  "sparrow",
];
/**
 * Each line's outward trains leave at their own number of minutes past the hour, and its homeward
 * trains half an hour later.
 */
const LINE_OFFSET_MINUTES = 7;
const HOMEWARD_OFFSET_MINUTES = 30;
const FIRST_HOUR = 5;
const LAST_HOUR = 23;

function rowsOf(text: string): readonly (readonly string[])[] {
  return text
    .trim()
    .split("\n")
    .map((line) => line.split("|"));
}

function contact(
  domainCode: number,
  index: number,
): { phone: string; postcode: string; address: string } {
  const number = domainCode * 100 + index;
  return {
    phone: `01999${String(100_000 + number * 37)}`,
    postcode: `ab${domainCode}${index % 10}${"qrstuvwx"[index % 8]}${"ycdefghj"[Math.floor(index / 8)]}`,
    address: `${index * 7 + 3} ${STREETS[index % STREETS.length]} street`,
  };
}

function clock(minutes: number): string {
  return `${String(Math.floor(minutes / 60) % 24).padStart(2, "0")}:${String(minutes % 60).padStart(2, "0")}`;
}

function timetable(): readonly Record<string, string>[] {
  const rows: Record<string, string>[] = [];
  for (const day of DAYS) {
    LINES.forEach(([station, minutes, fare], line) => {
      for (const outward of [true, false]) {
        for (let hour = FIRST_HOUR; hour < LAST_HOUR; hour += 2) {
          const leave =
            hour * 60 + line * LINE_OFFSET_MINUTES + (outward ? 0 : HOMEWARD_OFFSET_MINUTES);
          rows.push({
            trainID: `TR${1000 + rows.length}`,
            day,
            departure: outward ? TOWN : station,
            destination: outward ? station : TOWN,
            leaveAt: clock(leave),
            arriveBy: clock(leave + minutes),
            duration: `${minutes} minutes`,
            price: `${fare} pounds`,
          });
        }
      }
    });
  }
  return rows;
}

/** The town's tables, unparsed, like the files of the recorded ones. */
export function townTables(): RawTables {
  return {
    hotel: rowsOf(HOTELS).map(
      ([name, type, area, pricerange, stars, internet, parking], index) => ({
        name,
        type,
        area,
        pricerange,
        stars,
        internet,
        parking,
        ...contact(1, index),
      }),
    ),
    restaurant: rowsOf(RESTAURANTS).map(([name, area, food, pricerange], index) => ({
      name,
      area,
      food,
      pricerange,
      type: "restaurant",
      ...contact(2, index),
    })),
    attraction: rowsOf(ATTRACTIONS).map(([name, type, area, fee], index) => ({
      name,
      type,
      area,
      "entrance fee": fee,
      ...contact(3, index),
    })),
    train: timetable(),
    hospital: DEPARTMENTS.map((department, index) => ({ department, ...contact(4, index) })),
    police: [{ name: "alderbury police station", ...contact(5, 0) }],
    taxi: {
      taxi_colors: ["black", "white", "green", "blue"],
      taxi_types: ["skoda", "toyota", "volvo", "tesla"],
      taxi_phone: ["^[0-9]{10}$"],
    },
  };
}
