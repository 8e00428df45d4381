/**
 * Reads the team's answer as a person would: which places it names, what it asks, whether it found
 * nothing, booked something, or gave a requested detail. It uses a few simple patterns for any
 * wording, so agents may also be models. It shares no code with the agents' grammar (`nlu/`).
 */
import type { Tables, Train, Venue } from "../team/data/tables.ts";
import type { ErrandDomain, PlaceDomain } from "./goal.ts";

export interface Heard {
  readonly text: string;
  /** The rows that the answer names, in the order of their tables. */
  readonly places: Readonly<Record<PlaceDomain, readonly Venue[]>>;
  /** The train that it describes. */
  readonly train: Train | undefined;
  /** The slots that it asks for. "when" means any time. */
  readonly asks: ReadonlySet<string>;
  /** It says that nothing was found. */
  readonly nothing: boolean;
  readonly reference: string | undefined;
}

const ASKS: readonly (readonly [string, RegExp])[] = [
  ["area", /\barea\b|\bpart of (?:town|the city)\b|\bwhere in town\b|\bside of town\b/],
  ["pricerange", /\bprice\b|\bbudget\b|\bspend\b/],
  ["food", /\bfood\b|\bcuisine\b|\bkitchen\b/],
  ["type", /\bkind of (?:place|attraction|hotel)\b|\btype of\b|\bguest ?house or\b/],
  ["stars", /\bhow many stars\b|\bstar rating\b/],
  ["people", /\bhow many (?:people|guests|persons|seats|tickets|of you)\b|\bparty\b/],
  ["day", /\b(?:what|which) (?:day|date)\b/],
  ["stay", /\bnights\b|\bhow long (?:will|would|do) you\b/],
  [
    "when",
    /\b(?:what|which) time\b|\bwhen (?:would|do|will|shall)\b|\btime\b.*\b(?:leave|arrive|be there|prefer)\b/,
  ],
  ["departure", /\bwhere\b.*\b(?:start|from|pick|leav|depart)|\bdeparture\b/],
  ["destination", /\bwhere\b.*\b(?:go|going|take|to)\b|\bdestination\b/],
  ["department", /\b(?:department|ward)\b/],
];

const NOTHING =
  /\bno (?:\w+ ){1,3}(?:like that|runs|fits?|match\w*|available)\b|\bfound no\b|\bnothing\b|\bnone\b|\bunfortunately\b|\bno \w+ \w*s like that/i;
const REFERENCE = /\b(?:reference|confirmation)\b[^.?!]*?\b([A-Z0-9]{6,10})\b/;

function placesIn(text: string, rows: readonly Venue[]): readonly Venue[] {
  return rows.filter(({ name }) => text.includes(name));
}

export function hear(text: string, tables: Tables): Heard {
  const lower = text.toLowerCase();
  const asks = new Set<string>();
  for (const sentence of lower.split(/(?<=[.!?])\s+/)) {
    if (!sentence.includes("?") && !/\bplease (?:tell|say|give)\b/.test(sentence)) continue;
    for (const [slot, pattern] of ASKS) if (pattern.test(sentence)) asks.add(slot);
  }
  const number = /\bTR\d{4}\b/.exec(text)?.[0];
  return {
    text: lower,
    places: {
      hotel: placesIn(lower, tables.hotel),
      restaurant: placesIn(lower, tables.restaurant),
      attraction: placesIn(lower, tables.attraction),
    },
    train:
      number === undefined ? undefined : tables.train.find(({ trainID }) => trainID === number),
    asks,
    nothing: NOTHING.test(lower),
    reference: REFERENCE.exec(text)?.[1],
  };
}

/** Whether the answer gives the requested detail. */
export function tells(
  heard: Heard,
  domain: ErrandDomain,
  request: string,
  place: Venue | undefined,
  tables: Tables,
): boolean {
  const { text, train } = heard;
  if (request === "car") return tables.taxi.makes.some((make) => text.includes(make));
  if (domain === "train")
    return (
      /\d/.test(text) &&
      (request === "trainID"
        ? train !== undefined
        : train !== undefined && text.includes(train[request as "price" | "duration"]))
    );
  const value = place?.fields[request];
  if (value !== undefined) return text.includes(value.toLowerCase());
  if (request === "phone") return /\b\d{8,}\b/.test(text);
  return request === "postcode" ? /\b[a-z]{2}\d{2}[a-z]{2}\b/.test(text) : /\bstreet\b/.test(text);
}

/** The details that an answer states differently from the user's wish. */
export function misbooked(
  heard: Heard,
  details: readonly { readonly slot: string; readonly value: string }[],
): readonly string[] {
  const { text } = heard;
  return details.flatMap(({ slot, value }) => {
    if (slot === "people")
      return differs(/\b(\d+) (?:people|seats|persons|guests|tickets)/, text, value) ? [slot] : [];
    if (slot === "stay") return differs(/\b(\d+) nights?/, text, value) ? [slot] : [];
    if (slot === "day")
      return differs(/\b(monday|tuesday|wednesday|thursday|friday|saturday|sunday)\b/, text, value)
        ? [slot]
        : [];
    return slot === "time" && differs(/\b(\d\d:\d\d)\b/, text, value) ? [slot] : [];
  });
}

function differs(pattern: RegExp, text: string, value: string): boolean {
  const found = pattern.exec(text)?.[1];
  return found !== undefined && found !== value;
}
