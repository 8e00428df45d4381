/**
 * Joins real dialogues into long sessions: one desk serves guest after guest in the same
 * conversation, and then an earlier guest (the target) comes back. A session has 25 transitions,
 * which are changes of the domain or of the guest. Without recordings, the concierge demo's user
 * simulator speaks, and every row says so.
 *
 * The facts are the recordings' own belief states, stored under the guest's name. So this measures
 * how facts are carried, not how well words are understood.
 */
import { hash } from "node:crypto";
import type { SeededRandom } from "@triad/testkit";
import { loadScripts } from "../../concierge/conversations/conversations.ts";
import { runClosedLoop } from "../../concierge/score/closed-loop.ts";
import { type Dialogue, goldDomains } from "../../concierge/team/data/dialogue.ts";
import { findDataSource, loadTables } from "../../concierge/team/index.ts";
import { ANY } from "../../concierge/team/nlu/frame.ts";
import { type Ontology, ontologyOf } from "../../concierge/team/nlu/ontology.ts";
import type { Said } from "./script.ts";

export const TRANSITIONS = 25;
const TRANSITIONS_BEFORE = 4;
/**
 * The target guest comes back after this many transitions. One more checkpoint is at the session's
 * end.
 */
export const CHECKPOINTS: readonly number[] = [0, 2, 4, 6, 8, 10, 12, 14];
const SIMULATED_DIALOGUES = 120;

export interface Corpus {
  readonly kind: "multiwoz21" | "simulated";
  readonly dialogues: readonly Dialogue[];
  readonly ontology: Ontology;
  /** The hash of the recordings; null without recordings. */
  readonly dataHash: string | null;
}

let corpus: Corpus | undefined;

export function loadCorpus(): Corpus {
  corpus ??= readCorpus();
  return corpus;
}

function readCorpus(): Corpus {
  const source = findDataSource();
  const tables = loadTables(source);
  const isSimulated = source.kind === "simulated";
  const scripts = loadScripts(source, isSimulated ? { most: SIMULATED_DIALOGUES } : {});
  const dialogues = scripts.map((script) =>
    isSimulated ? runClosedLoop(script, tables, "oracle").dialogue : script.begin().dialogue(),
  );
  const dataHash = isSimulated ? null : hash("sha256", JSON.stringify(dialogues), "hex");
  return { kind: source.kind, dialogues, ontology: ontologyOf(tables), dataHash };
}

export interface Required {
  readonly name: string;
  readonly slot: string;
  readonly value: string;
}

export interface Session {
  readonly said: readonly Said[];
  /** The target guest's final wishes. */
  readonly required: readonly Required[];
  /** What the target guest says on coming back. */
  readonly query: string;
  readonly checkpoints: readonly {
    readonly since: number;
    readonly utterances: number;
    readonly transitions: number;
  }[];
  /** The number of utterances before each transition. A summary is rewritten there. */
  readonly handoffsAt: readonly number[];
}

const stateOf = (dialogue: Dialogue): Readonly<Record<string, string>> =>
  dialogue.turns.findLast(({ gold }) => Object.keys(gold.state).length > 0)?.gold.state ?? {};
const wishesOf = (dialogue: Dialogue) =>
  Object.entries(stateOf(dialogue)).filter(([, value]) => value !== ANY && value !== "none");

/** Builds a session turn by turn. */
class Stitching {
  readonly said: Said[] = [];
  readonly handoffsAt: number[] = [];
  #domain: string | undefined;
  #guests = 0;

  get transitions(): number {
    return this.handoffsAt.length;
  }

  /** Adds a dialogue's turns until `isFull` returns true. Returns the guest's name. */
  add(dialogue: Dialogue, isFull: () => boolean = () => false): string {
    const guest = `g${++this.#guests}`;
    let before: Readonly<Record<string, string>> = {};
    for (const [at, turn] of dialogue.turns.entries()) {
      const [domain = this.#domain] = goldDomains(turn);
      if (this.said.length > 0 && (at === 0 || domain !== this.#domain))
        this.handoffsAt.push(this.said.length);
      this.#domain = domain;
      if (isFull()) return guest;
      const { state } = turn.gold;
      const changed = Object.entries(state).filter(([slot, value]) => before[slot] !== value);
      this.said.push({ by: "user", text: turn.user, facts: {} });
      this.said.push({
        by: "system",
        text: turn.system ?? "",
        facts: Object.fromEntries(changed.map(([slot, value]) => [`${guest}.${slot}`, value])),
      });
      before = Object.keys(state).length > 0 ? state : before;
    }
    return guest;
  }
}

export function stitch(dialogues: readonly Dialogue[], random: SeededRandom): Session {
  const draw = (): Dialogue => random.pick(dialogues);
  const target = drawTarget(dialogues, random);
  const session = new Stitching();
  while (session.transitions < TRANSITIONS_BEFORE) session.add(draw());
  const guest = session.add(target);
  const left = session.transitions;
  const checkpoints: { since: number; utterances: number; transitions: number }[] = [];
  const note = (): boolean => {
    const since = session.transitions - left;
    const isKnown = checkpoints.some((one) => one.since === since);
    const isWanted = CHECKPOINTS.includes(since) || session.transitions >= TRANSITIONS;
    if (isWanted && !isKnown)
      checkpoints.push({
        since,
        utterances: session.said.length,
        transitions: session.transitions,
      });
    return session.transitions >= TRANSITIONS;
  };
  note();
  while (session.transitions < TRANSITIONS) session.add(draw(), note);
  const wishes = wishesOf(target);
  const domains = [...new Set(wishes.map(([slot]) => slot.slice(0, slot.indexOf("."))))];
  return {
    said: session.said,
    required: wishes.map(([slot, value]) => ({ name: `${guest}.${slot}`, slot, value })),
    query: `I am back about the ${domains.join(" and the ")} that I asked for before.`,
    checkpoints,
    handoffsAt: session.handoffsAt,
  };
}

/** Picks a dialogue whose guest wanted something. Otherwise nothing could be forgotten. */
function drawTarget(dialogues: readonly Dialogue[], random: SeededRandom): Dialogue {
  for (;;) {
    const dialogue = random.pick(dialogues);
    if (wishesOf(dialogue).length > 0) return dialogue;
  }
}
