/**
 * The data types of a conversation, recorded or simulated. A `Dialogue` carries gold labels; a
 * `PlainDialogue` carries only words.
 *
 * D1: only `PlainDialogue` may reach a worker under `--nlu rules`. `stripLabels` copies it field by
 * field, so labels that are added to
 *     `Dialogue` later stay out by default.
 */

/**
 * The domains of the concierge, with one agent each. `general` handles greetings, thanks, and
 * anything that no other agent serves.
 */
export const DOMAINS = [
  "hotel",
  "restaurant",
  "attraction",
  "train",
  "taxi",
  "hospital",
  "police",
  "general",
] as const;

export type Domain = (typeof DOMAINS)[number];

export function isDomain(value: string): value is Domain {
  return (DOMAINS as readonly string[]).includes(value);
}

/**
 * One gold dialogue act. `slot` uses the names of the belief state ("pricerange", "leaveAt"). The
 * value "?" is a request.
 */
export interface GoldAct {
  readonly domain: Domain | "booking";
  readonly intent: string;
  readonly slot: string;
  readonly value: string;
}

export interface GoldTurn {
  readonly userActs: readonly GoldAct[];
  readonly systemActs: readonly GoldAct[];
  /** Belief state after the system's answer: "hotel.area" → "centre". */
  readonly state: Readonly<Record<string, string>>;
}

export interface Turn {
  readonly user: string;
  /**
   * The answer to the user: the recorded system's or, in a simulation, the team's. Absent if the
   * conversation ends with the user's words.
   */
  readonly system?: string;
  readonly gold: GoldTurn;
}

export interface Dialogue {
  readonly id: string;
  readonly turns: readonly Turn[];
}

export interface PlainTurn {
  readonly user: string;
  readonly system?: string;
}

export interface PlainDialogue {
  readonly id: string;
  readonly turns: readonly PlainTurn[];
}

/** The part of a dialogue that may leave the runner under `--nlu rules` (D1). */
export function stripLabels(dialogue: Dialogue): PlainDialogue {
  return {
    id: dialogue.id,
    turns: dialogue.turns.map(({ user, system }) =>
      system === undefined ? { user } : { user, system },
    ),
  };
}

/**
 * The domains in a turn's gold user acts, in order of appearance, without `general` and `booking`.
 */
export function goldDomains(turn: Turn): readonly Domain[] {
  const seen = new Set<Domain>();
  for (const act of turn.gold.userActs)
    if (act.domain !== "booking" && act.domain !== "general") seen.add(act.domain);
  return [...seen];
}
