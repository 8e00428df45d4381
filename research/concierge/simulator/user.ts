/**
 * A simulated user in a conversation: works through a goal's errands, reads each answer, says the
 * next thing, and records the labels of what it meant. It depends only on its seed and on the
 * answers.
 *
 * U1: labels come from the moves, before any words are chosen. The state after a turn contains
 * everything said so far.
 * U2: acts contain only values that the user says. References ("the same day") appear only in the
 * state, as in the recorded labels.
 * U3: every conversation ends, because errands end (agenda A2) and the number of turns is limited.
 */

import type { Script, UserSession, UserTurn } from "../conversations/script.ts";
import type { Dialogue, GoldAct, Turn } from "../team/data/dialogue.ts";
import type { Tables, Venue } from "../team/data/tables.ts";
import { Agenda, type Move } from "./agenda.ts";
import { drawGoal } from "./draw-goal.ts";
import type { Errand, Goal, PlaceDomain, RideEnd, Wish } from "./goal.ts";
import { type Heard, hear } from "./hear.ts";
import { type Random, seededRandom } from "./random.ts";
import { CHATTER, FAREWELL, GREETING, IDLE, NEXT, RESIGNED, SATISFIED } from "./wording/manners.ts";
import { drawPersona, type Persona, phrase, tidy, written } from "./wording/phrase.ts";
import { lowerFirst, sentenceOf } from "./wording/sentences.ts";

/** More turns than any goal needs with a working team. */
const TURNS_MAX = 80;
const GREETING_PERCENT = 35;
const ACKNOWLEDGE_PERCENT = 60;
const ANNOUNCE_PERCENT = 55;
/** How often the user starts the next errand in the same turn. */
const JOINED_PERCENT = 15;
const IDLE_PERCENT = 2;
const FAREWELL_PERCENT = 94;
/** How often a taxi's start or destination is named although a reference would do. */
const NAMED_END_PERCENT = 15;

const PLACES = ["hotel", "restaurant", "attraction"] as const;

interface Said {
  readonly text: string;
  readonly acts: readonly GoldAct[];
}

export class SimulatedUser implements UserSession {
  readonly #id: string;
  readonly #goal: Goal;
  readonly #tables: Tables;
  readonly #persona: Persona;
  readonly #randomOf: (turn: number) => Random;
  readonly #turns: {
    user: string;
    system?: string;
    gold: {
      userActs: readonly GoldAct[];
      systemActs: readonly GoldAct[];
      state: Readonly<Record<string, string>>;
    };
  }[] = [];
  readonly #state: Record<string, string> = {};
  readonly #taken = new Map<PlaceDomain, Venue>();
  #errand = -1;
  #agenda: Agenda | undefined;
  /** The answer before an idle turn, to which the user returns. */
  #kept: Heard | undefined;
  #gone = false;

  constructor(
    id: string,
    goal: Goal,
    tables: Tables,
    persona: Persona,
    randomOf: (turn: number) => Random,
  ) {
    this.#id = id;
    this.#goal = goal;
    this.#tables = tables;
    this.#persona = persona;
    this.#randomOf = randomOf;
  }

  next(answer: string | undefined): UserTurn | undefined {
    const heard = this.#listen(answer);
    if (this.#gone || this.#turns.length >= TURNS_MAX) return undefined;
    const random = this.#randomOf(this.#turns.length);
    const { text, acts } = this.#speak(heard, random);
    if (text === "") {
      this.#gone = true;
      return undefined;
    }
    const user = written(tidy(text), this.#persona);
    this.#turns.push({ user, gold: { userActs: acts, systemActs: [], state: { ...this.#state } } });
    return { user };
  }

  acts(): readonly GoldAct[] {
    return this.#turns.at(-1)?.gold.userActs ?? [];
  }

  dialogue(): Dialogue {
    return { id: this.#id, turns: this.#turns.map((turn): Turn => ({ ...turn })) };
  }

  #listen(answer: string | undefined): Heard | undefined {
    const last = this.#turns.at(-1);
    if (last === undefined || answer === undefined) return undefined;
    const heard = hear(answer, this.#tables);
    last.system = answer;
    const named = PLACES.flatMap((domain) => heard.places[domain]);
    last.gold = {
      ...last.gold,
      systemActs: named.map(({ domain, name }) => ({
        domain,
        intent: "recommend",
        slot: "name",
        value: name,
      })),
    };
    return heard;
  }

  #speak(heard: Heard | undefined, random: Random): Said {
    if (this.#agenda !== undefined && this.#kept === undefined && random.chance(IDLE_PERCENT)) {
      this.#kept = heard;
      return {
        text: phrase(random, IDLE),
        acts: [{ domain: "general", intent: "chat", slot: "none", value: "none" }],
      };
    }
    const before = this.#kept ?? heard;
    this.#kept = undefined;
    const move = this.#agenda?.next(before, random);
    if (move !== undefined && this.#agenda !== undefined)
      return this.#goOn(this.#agenda, move, random);
    return this.#turnTo(random);
  }

  /** Continues the current errand, and sometimes starts the next one in the same turn. */
  #goOn(agenda: Agenda, move: Move, random: Random): Said {
    const said = this.#say(agenda.errand, move, random);
    const together =
      (move.kind === "book" || move.kind === "ask") &&
      agenda.lastSaid &&
      this.#errand + 1 < this.#goal.errands.length;
    if (!together || !random.chance(JOINED_PERCENT)) return this.#withChatter(said, random);
    this.#keepTaken(agenda);
    agenda.leave();
    const opened = this.#open(random);
    return {
      text: `${said.text} ${announced(phrase(random, NEXT), opened.text)}`,
      acts: [...said.acts, ...opened.acts],
    };
  }

  /** Starts the next errand, or says goodbye. */
  #turnTo(random: Random): Said {
    const first = this.#agenda === undefined;
    const resigned = this.#agenda?.letGo ?? false;
    if (this.#agenda) this.#keepTaken(this.#agenda);
    if (this.#errand + 1 >= this.#goal.errands.length) {
      this.#gone = true;
      const thanks: GoldAct = { domain: "general", intent: "thank", slot: "none", value: "none" };
      return random.chance(FAREWELL_PERCENT)
        ? { text: phrase(random, FAREWELL, {}, this.#persona.slips), acts: [thanks] }
        : { text: "", acts: [] };
    }
    const words = first
      ? random.chance(GREETING_PERCENT) && phrase(random, GREETING)
      : random.chance(ACKNOWLEDGE_PERCENT) && phrase(random, resigned ? RESIGNED : SATISFIED);
    const announces = !first && random.chance(ANNOUNCE_PERCENT);
    const opened = this.#open(random);
    const text = announced(announces ? phrase(random, NEXT) : "", opened.text);
    return this.#withChatter({ text: `${words || ""} ${text}`, acts: opened.acts }, random);
  }

  #open(random: Random): Said {
    this.#errand++;
    const errand = this.#resolved(this.#goal.errands[this.#errand] as Errand, random);
    const place = PLACES.find((domain) => domain === errand.domain);
    this.#agenda = new Agenda(
      errand,
      this.#tables,
      place === undefined ? undefined : this.#taken.get(place),
    );
    const move = this.#agenda.next(undefined, random);
    return move === undefined ? { text: "", acts: [] } : this.#say(errand, move, random);
  }

  #keepTaken(agenda: Agenda): void {
    if (agenda.taken) this.#taken.set(agenda.taken.domain, agenda.taken);
  }

  /**
   * The errand with the ends of its ride filled in. References to values that were never said are
   * replaced by the values.
   */
  #resolved(errand: Errand, random: Random): Errand {
    const spelt = ({ slot, value, like, plain }: Wish): Wish =>
      like !== undefined && this.#state[`${like}.${slot === "arriveBy" ? "time" : slot}`] === value
        ? { slot, value, like, plain: plain ?? false }
        : { slot, value };
    const end = (slot: string, { like, name }: RideEnd): Wish => {
      const place = like === undefined ? undefined : this.#taken.get(like);
      if (place === undefined) return { slot, value: name };
      return random.chance(NAMED_END_PERCENT)
        ? { slot, value: place.name }
        : { slot, value: place.name, like };
    };
    const { ride, wishes, details } = errand;
    const ends = ride ? [end("departure", ride.from), end("destination", ride.to)] : [];
    return { ...errand, wishes: [...ends, ...wishes.map(spelt)], details: details.map(spelt) };
  }

  /** Records what a move means, and puts it into words. */
  #say(errand: Errand, move: Move, random: Random): Said {
    const { domain } = errand;
    for (const { slot, value } of move.tell) this.#state[`${domain}.${slot}`] = value;
    for (const slot of move.free) this.#state[`${domain}.${slot}`] = "dontcare";
    if (move.takes !== undefined) this.#state[`${domain}.name`] = move.takes;
    const informs = move.tell
      .filter(({ like }) => like === undefined)
      .map(({ slot, value }): GoldAct => ({ domain, intent: "inform", slot, value }));
    const frees = move.free.map(
      (slot): GoldAct => ({ domain, intent: "inform", slot, value: "dontcare" }),
    );
    const requests = move.requests.map(
      (slot): GoldAct => ({ domain, intent: "request", slot, value: "?" }),
    );
    const acts = [...informs, ...frees, ...requests];
    const bare: GoldAct = { domain, intent: "inform", slot: "none", value: "none" };
    return {
      text: sentenceOf({ persona: this.#persona, random }, errand, move),
      acts: acts.length === 0 ? [bare] : acts,
    };
  }

  #withChatter({ text, acts }: Said, random: Random): Said {
    if (!random.chance(this.#persona.chatter)) return { text, acts };
    const aside = random.pick(CHATTER);
    return { text: random.chance(50) ? `${aside} ${text}` : `${text} ${aside}`, acts };
  }
}

function announced(words: string, text: string): string {
  return words === "" ? text : `${words} ${lowerFirst(text)}`;
}

/** The goal of one conversation of a seed. */
export function goalOf(seed: number, number: number, tables: Tables): Goal {
  return drawGoal(seededRandom(seed, number, "goal"), tables);
}

/** One conversation of a seed. It has the same user and goal each time it is started. */
export function simulatedScript(seed: number, number: number, tables: Tables): Script {
  const id = `sim-${seed}-${String(number).padStart(4, "0")}`;
  return {
    id,
    begin: () =>
      new SimulatedUser(
        id,
        goalOf(seed, number, tables),
        tables,
        drawPersona(seededRandom(seed, number, "persona")),
        (turn) => seededRandom(seed, number, "turn", turn),
      ),
  };
}
