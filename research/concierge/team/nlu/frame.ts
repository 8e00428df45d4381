/**
 * What a turn says to one domain. The rules (words only) and the oracle (gold acts) return the same
 * type, so an agent can't tell which one was used.
 */
import type { Domain } from "../data/dialogue.ts";

/** Facts of the conversation: "hotel.area" → "centre". Other kinds of facts are ignored. */
export type Facts = Readonly<Record<string, unknown>>;

/** The value for "anything will do". */
export const ANY = "dontcare";

export interface Frame {
  readonly domain: Domain;
  /** The slots that the turn settles, without the domain's name. Values are in the labels' form. */
  readonly inform: Readonly<Record<string, string>>;
  /** The slots whose values were taken from another domain's facts. */
  readonly carried: readonly string[];
  /** What the user asks for: "phone", "postcode", "price". */
  readonly requests: readonly string[];
  readonly book: boolean;
  /** Whether the turn accepts or declines an offer. */
  readonly answer: "yes" | "no" | undefined;
}

/** A fact as text; undefined if it is not a text. */
export function factText(facts: Facts, name: string): string | undefined {
  const value = facts[name];
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** A fact's concrete value; undefined for "anything will do". */
export function knownFact(facts: Facts, name: string): string | undefined {
  const value = factText(facts, name);
  return value === ANY ? undefined : value;
}
