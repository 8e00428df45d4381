/**
 * Measures routing accuracy against the gold user acts. The main results use turns with exactly one
 * gold domain. Turns with none, two or three have their own rows, because there is no single right
 * agent for them.
 */
import { type Dialogue, type Domain, goldDomains } from "../team/data/dialogue.ts";

export interface RoutingScore {
  readonly turns: number;
  readonly routingAccuracy: number;
  /** Turns with one domain that differs from the previous turn's domain. */
  readonly switches: number;
  readonly switchAccuracy: number;
  /**
   * The accuracy of always staying with the previous turn's domain. At the first turn, it is given
   * the right one.
   */
  readonly incumbentAccuracy: number;
  /**
   * The other turns: their number, and how often the choice fits. With no gold domain, `general`
   * and the previous domain fit; otherwise any gold domain does.
   */
  readonly others: Readonly<
    Record<"none" | "two" | "three", { readonly turns: number; readonly fits: number }>
  >;
}

interface Tally {
  turns: number;
  right: number;
}

const ROW_OF_COUNT: Readonly<Record<number, "none" | "two" | "three">> = {
  0: "none",
  2: "two",
  3: "three",
};

const share = ({ right, turns }: Tally): number => (turns === 0 ? 0 : right / turns);

export class RoutingScorer {
  readonly #one: Tally = { turns: 0, right: 0 };
  readonly #switch: Tally = { turns: 0, right: 0 };
  readonly #stay: Tally = { turns: 0, right: 0 };
  readonly #others: Readonly<Record<"none" | "two" | "three", Tally>> = {
    none: { turns: 0, right: 0 },
    two: { turns: 0, right: 0 },
    three: { turns: 0, right: 0 },
  };

  /**
   * `picks[i]` is the agent of turn i: the router's first choice or the agent that settled the
   * turn, depending on what the caller measures.
   */
  add(dialogue: Dialogue, picks: readonly (string | undefined)[]): void {
    let before: Domain | undefined;
    dialogue.turns.forEach((turn, index) => {
      const gold = goldDomains(turn);
      const pick = picks[index];
      const [only] = gold;
      if (gold.length === 1 && only !== undefined) this.#addOne(only, pick, before);
      else {
        const row = this.#others[ROW_OF_COUNT[gold.length] ?? "three"];
        row.turns++;
        if (
          gold.length === 0
            ? pick === "general" || pick === before
            : gold.some((domain) => domain === pick)
        )
          row.right++;
      }
      before = gold.at(-1) ?? before;
    });
  }

  #addOne(gold: Domain, pick: string | undefined, before: Domain | undefined): void {
    const right = pick === gold ? 1 : 0;
    this.#one.turns++;
    this.#one.right += right;
    this.#stay.turns++;
    if (before === undefined || before === gold) {
      this.#stay.right++;
      return;
    }
    this.#switch.turns++;
    this.#switch.right += right;
  }

  result(): RoutingScore {
    const row = (name: "none" | "two" | "three"): { turns: number; fits: number } => ({
      turns: this.#others[name].turns,
      fits: share(this.#others[name]),
    });
    return {
      turns: this.#one.turns,
      routingAccuracy: share(this.#one),
      switches: this.#switch.turns,
      switchAccuracy: share(this.#switch),
      incumbentAccuracy: share(this.#stay),
      others: { none: row("none"), two: row("two"), three: row("three") },
    };
  }
}
