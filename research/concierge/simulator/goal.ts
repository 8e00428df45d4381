/**
 * The goal of a simulated user: a sequence of errands, each with wishes that some row of the tables
 * meets. Goals don't depend on wording, on the team, or on how its agents read. The gold labels of
 * a conversation come from here.
 *
 * G1: every errand can be served. `witness` names a row that meets its wishes.
 * G2: no row meets an impossible wish together with the others. The errand also has a wish for the
 * same slot that replaces it.
 * G3: neighbouring errands have different domains, so a goal with n errands has n - 1 switches.
 */
import type { Domain } from "../team/data/dialogue.ts";

export type PlaceDomain = "hotel" | "restaurant" | "attraction";
export type ErrandDomain = Exclude<Domain, "general">;

export interface Wish {
  readonly slot: string;
  readonly value: string;
  /**
   * The domain that already has this value, if the user refers to it instead of saying the value.
   */
  readonly like?: ErrandDomain | undefined;
  /** No domain since then has another value, so "the same day" is clear without a name. */
  readonly plain?: boolean;
}

/**
 * One end of a taxi ride: the place chosen in an earlier errand, or a place that the user names.
 */
export interface RideEnd {
  readonly like?: PlaceDomain;
  readonly name: string;
}

export interface Errand {
  readonly kind: "place" | "train" | "taxi" | "service" | "again";
  readonly domain: ErrandDomain;
  /** What the user is looking for. */
  readonly wishes: readonly Wish[];
  /** Further data for a booking; empty if nothing is booked. */
  readonly details: readonly Wish[];
  /** Information that the user asks for. */
  readonly requests: readonly string[];
  /** Said first, and replaced by the wish for the same slot when the team finds nothing. */
  readonly impossible?: Wish;
  /** Said first, and replaced by the wish for the same slot when the user changes their mind. */
  readonly fickle?: Wish;
  readonly ride?: { readonly from: RideEnd; readonly to: RideEnd };
  /** Name, train or department of a row that meets the wishes. */
  readonly witness: string;
}

export interface Goal {
  readonly errands: readonly Errand[];
}

/** The values that earlier errands have settled, to which later ones can refer. */
export class Settled {
  readonly #values = new Map<ErrandDomain, Map<string, string>>();

  note(domain: ErrandDomain, wishes: readonly Wish[]): void {
    const values = this.#values.get(domain) ?? new Map<string, string>();
    for (const { slot, value } of wishes) values.set(slot, value);
    this.#values.delete(domain);
    this.#values.set(domain, values);
  }

  /** The domains with a value for the slot, latest first. */
  donors(slot: string): readonly ErrandDomain[] {
    return [...this.#values.keys()]
      .reverse()
      .filter((domain) => this.value(domain, slot) !== undefined);
  }

  value(domain: ErrandDomain, slot: string): string | undefined {
    return this.#values.get(domain)?.get(slot);
  }

  has(domain: ErrandDomain): boolean {
    return this.#values.has(domain);
  }

  /** Domains of places, latest first. */
  places(): readonly PlaceDomain[] {
    const order = [...this.#values.keys()].reverse();
    return order.filter(
      (domain): domain is PlaceDomain =>
        domain === "hotel" || domain === "restaurant" || domain === "attraction",
    );
  }
}
