/**
 * Decides what the user says next about one errand, given the team's answer. A move is an act
 * without words; `wording/` turns it into a sentence. The gold labels come from the moves, so the
 * sentences can be as odd as people's.
 *
 * A1: a move only expresses wishes of the errand.
 * A2: patience is limited. After `PATIENCE` useless answers, the user gives up the errand, so every
 * errand ends.
 * A3: nothing here depends on how a sentence was worded.
 */
import type { Tables, Venue } from "../team/data/tables.ts";
import type { Errand, PlaceDomain, Wish } from "./goal.ts";
import { type Heard, misbooked, tells } from "./hear.ts";
import type { Random } from "./random.ts";

export type MoveKind =
  | "open"
  | "refine"
  | "answer"
  | "relent"
  | "rethink"
  | "correct"
  | "repeat"
  | "other"
  | "book"
  | "ask"
  | "amend";

export interface Move {
  readonly kind: MoveKind;
  readonly tell: readonly Wish[];
  readonly requests: readonly string[];
  /** Slots that the team asked for but that don't matter to the user. */
  readonly free: readonly string[];
  /** Repeats something that was not understood. */
  readonly plainly: boolean;
  /** The place that the user chooses with this move. */
  readonly takes: string | undefined;
}

/** Number of useless answers after which the user gives up an errand. */
const PATIENCE = 3;
const REFINE_PERCENT = 55;
const OTHER_PERCENT = 7;
const WITH_QUESTION_PERCENT = 25;
const LEFT_OUT_PERCENT = 30;

const isPlace = (domain: string): domain is PlaceDomain =>
  domain === "hotel" || domain === "restaurant" || domain === "attraction";

export class Agenda {
  readonly errand: Errand;
  readonly #tables: Tables;
  /**
   * The current wish for each slot. It may be an impossible or changeable wish until the user gives
   * it up.
   */
  readonly #wanted = new Map<string, Wish>();
  readonly #told = new Set<string>();
  readonly #open: string[];
  #phase: "new" | "search" | "book" | "ask" | "done" = "new";
  #patience = PATIENCE;
  #taken: Venue | undefined;
  #askedOther = false;
  #hopeless: boolean;
  #fickle: boolean;

  constructor(errand: Errand, tables: Tables, taken: Venue | undefined) {
    this.errand = errand;
    this.#tables = tables;
    this.#open = [...errand.requests];
    this.#taken = taken;
    this.#hopeless = errand.impossible !== undefined;
    this.#fickle = errand.fickle !== undefined;
    for (const wish of errand.wishes) this.#wanted.set(wish.slot, wish);
    for (const wish of [errand.impossible, errand.fickle])
      if (wish) this.#wanted.set(wish.slot, wish);
  }

  /** The place that the user has chosen, if any. */
  get taken(): Venue | undefined {
    return this.#taken;
  }

  /**
   * The next move; undefined if the errand is finished or given up. `heard` is undefined at the
   * first move.
   */
  next(heard: Heard | undefined, random: Random): Move | undefined {
    if (this.#phase === "new" || heard === undefined) return this.#begin(random);
    if (this.#phase === "search") return this.#search(heard, random);
    if (this.#phase === "book") return this.#booking(heard, random);
    return this.#phase === "ask" ? this.#asking(heard) : undefined;
  }

  /** Drops unanswered questions, because the user moves on without waiting. */
  leave(): void {
    this.#phase = "done";
  }

  /** Whether everything was said, so that the next errand may start in the same turn. */
  get lastSaid(): boolean {
    if (this.#phase === "ask") return true;
    return (
      this.#phase === "book" &&
      this.#open.length === 0 &&
      this.errand.details.every(({ slot }) => this.#told.has(slot))
    );
  }

  /** Whether the user gave up the errand. */
  get letGo(): boolean {
    return this.#patience <= 0;
  }

  #move(kind: MoveKind, tell: readonly Wish[], more: Partial<Move> = {}): Move {
    const plainly = tell.length > 0 && tell.every(({ slot }) => this.#told.has(slot));
    for (const { slot } of tell) this.#told.add(slot);
    return { kind, tell, requests: [], free: [], plainly, takes: undefined, ...more };
  }

  #begin(random: Random): Move {
    const { kind, details } = this.errand;
    if (kind === "again") {
      this.#phase = details.length > 0 ? "book" : "ask";
      return this.#move(details.length > 0 ? "amend" : "ask", details, {
        requests: details.length > 0 ? ["ref"] : [...this.#open],
      });
    }
    this.#phase = "search";
    const wishes = random.shuffled([...this.#wanted.values()]);
    const due = this.errand.impossible ?? this.errand.fickle;
    // A taxi ride is described all at once, other errands bit by bit.
    const count =
      kind === "taxi" || kind === "service"
        ? wishes.length
        : 1 + random.below(Math.min(3, wishes.length));
    const tell = wishes.slice(0, count);
    const first =
      due && !tell.some(({ slot }) => slot === due.slot) ? [due, ...tell.slice(1)] : tell;
    return this.#move("open", first, { requests: kind === "service" ? [...this.#open] : [] });
  }

  #untold(): readonly Wish[] {
    return [...this.#wanted.values()].filter(({ slot }) => !this.#told.has(slot));
  }

  #settleOn(slot: string): Wish | undefined {
    const wish = this.errand.wishes.find((each) => each.slot === slot);
    if (wish) this.#wanted.set(slot, wish);
    return wish;
  }

  #search(heard: Heard, random: Random): Move | undefined {
    const { domain, impossible, fickle } = this.errand;
    if (this.#hopeless && impossible && heard.nothing) {
      this.#hopeless = false;
      const wish = this.#settleOn(impossible.slot);
      if (wish) return this.#move("relent", [wish]);
    }
    if (this.#fickle && fickle) {
      this.#fickle = false;
      const wish = this.#settleOn(fickle.slot);
      if (wish) return this.#move("rethink", [wish]);
    }
    const served = isPlace(domain) ? heard.places[domain].length > 0 : this.#served(heard);
    if (served) return this.#offered(heard, random);
    if (heard.asks.size > 0 && !heard.nothing) {
      const move = this.#answer(heard, [...this.#wanted.values()]);
      if (move || this.#isDone()) return move;
    }
    const [next] = random.shuffled(this.#untold());
    if (next && !heard.nothing) return this.#move("refine", [next]);
    return this.#again([...this.#wanted.values()]);
  }

  /** Whether the answer contains a train, a car or a service. */
  #served({ text, train, nothing }: Heard): boolean {
    if (this.errand.domain === "train") return train !== undefined;
    if (this.errand.domain === "taxi")
      return this.#tables.taxi.makes.some((make) => text.includes(make));
    return !nothing && (/\b\d{8,}\b/.test(text) || /\bstreet\b/.test(text));
  }

  /** Reacts to an offer: corrects it, refines the search, or accepts it. */
  #offered(heard: Heard, random: Random): Move | undefined {
    const { domain, kind } = this.errand;
    const offer = isPlace(domain) ? heard.places[domain][0] : undefined;
    const wrong = this.#contradicted(offer, heard).filter(({ slot }) => this.#told.has(slot));
    if (wrong.length > 0) {
      if (--this.#patience <= 0) return this.#end();
      return this.#move("correct", wrong.slice(0, 2));
    }
    const untold = this.#untold();
    const needed = untold.filter((wish) => this.#contradicted(offer, heard).includes(wish));
    const extra = needed.length > 0 ? needed : random.chance(REFINE_PERCENT) ? untold : [];
    if (extra.length > 0)
      return this.#move("refine", random.shuffled(extra).slice(0, 1 + random.below(2)));
    if (kind === "place" && !this.#askedOther && random.chance(OTHER_PERCENT)) {
      this.#askedOther = true;
      return this.#move("other", []);
    }
    this.#taken = offer;
    return this.#take(heard, random);
  }

  /** The wishes that an offer does not meet. */
  #contradicted(offer: Venue | undefined, { train }: Heard): readonly Wish[] {
    return [...this.#wanted.values()].filter(({ slot, value }) => {
      if (offer) return offer.fields[slot] !== value;
      if (train === undefined || this.errand.domain !== "train") return false;
      if (slot === "leaveAt") return train.leaveAt < value;
      if (slot === "arriveBy") return train.arriveBy > value;
      return train[slot as "departure" | "destination" | "day"] !== value;
    });
  }

  #take(heard: Heard, random: Random): Move | undefined {
    const { details } = this.errand;
    const takes = this.#taken?.name;
    if (details.length > 0) {
      this.#phase = "book";
      const said = details.filter(() => !random.chance(LEFT_OUT_PERCENT));
      const requests = random.chance(WITH_QUESTION_PERCENT) ? this.#open.splice(0) : [];
      return this.#move("book", random.shuffled(said), { requests: ["ref", ...requests], takes });
    }
    this.#phase = "ask";
    this.#tick(heard);
    return this.#open.length === 0
      ? this.#end()
      : this.#move("ask", [], { requests: [...this.#open], takes });
  }

  #booking(heard: Heard, random: Random): Move | undefined {
    const { details } = this.errand;
    if (heard.reference !== undefined) {
      const elsewhere = this.#bookedElsewhere(heard);
      if (elsewhere && --this.#patience > 0)
        return this.#move("correct", [elsewhere], { requests: ["ref"] });
      const wrong = misbooked(heard, details);
      if (wrong.length > 0 && --this.#patience > 0)
        return this.#move(
          "correct",
          details.filter(({ slot }) => wrong.includes(slot)),
          { requests: ["ref"] },
        );
      this.#phase = "ask";
      this.#tick(heard);
      return this.#open.length === 0
        ? this.#end()
        : this.#move("ask", [], { requests: [...this.#open] });
    }
    const answer = heard.asks.size > 0 ? this.#answer(heard, details) : undefined;
    if (answer) return { ...answer, requests: ["ref"] };
    if (this.#isDone()) return undefined;
    if (--this.#patience <= 0) return this.#end();
    const left = details.filter(({ slot }) => !this.#told.has(slot));
    const tell = left.length > 0 && random.chance(50) ? left : details;
    return this.#move("book", tell, { requests: ["ref"], plainly: true, takes: this.#taken?.name });
  }

  /** The chosen place's name, if the team booked another one instead. */
  #bookedElsewhere({ places }: Heard): Wish | undefined {
    const { domain } = this.errand;
    const named = isPlace(domain) ? places[domain] : [];
    if (this.#taken === undefined || named.length === 0 || named.includes(this.#taken))
      return undefined;
    return { slot: "name", value: this.#taken.name };
  }

  #asking(heard: Heard): Move | undefined {
    const before = this.#open.length;
    this.#tick(heard);
    if (this.#open.length === 0) return this.#end();
    if (this.#open.length === before && --this.#patience <= 0) return this.#end();
    return this.#move("ask", [], {
      requests: [...this.#open],
      plainly: this.#open.length === before,
    });
  }

  /** Removes the questions that the answer has covered. */
  #tick(heard: Heard): void {
    const left = this.#open.filter(
      (request) => !tells(heard, this.errand.domain, request, this.#taken, this.#tables),
    );
    this.#open.splice(0, this.#open.length, ...left);
  }

  /**
   * Answers the team's questions. Slots without a wish don't matter. Undefined if there is nothing
   * to answer.
   */
  #answer({ asks }: Heard, known: readonly Wish[]): Move | undefined {
    const tell = known.filter(
      ({ slot }) =>
        asks.has(slot) ||
        (asks.has("when") && (slot === "leaveAt" || slot === "arriveBy" || slot === "time")),
    );
    const again = tell.length > 0 && tell.every(({ slot }) => this.#told.has(slot));
    if (again && --this.#patience <= 0) return this.#end();
    if (tell.length > 0) return this.#move("answer", tell);
    const free =
      this.#phase === "search"
        ? [...asks].filter((slot) => ["area", "pricerange", "food", "type", "stars"].includes(slot))
        : [];
    return free.length === 0 ? undefined : this.#move("answer", [], { free: free.slice(0, 1) });
  }

  #again(all: readonly Wish[]): Move | undefined {
    if (--this.#patience <= 0) return this.#end();
    return this.#move("repeat", all);
  }

  #isDone(): boolean {
    return this.#phase === "done";
  }

  #end(): undefined {
    this.#phase = "done";
    return undefined;
  }
}
