/**
 * Measures how many wishes of a returning guest each view still shows after other guests were
 * served. In text, a value counts wherever it appears and whoever said it, which favours the text
 * views. In facts and notes, it must appear under its name.
 */
import { countTokens } from "@triad/agent-worker";
import { SeededRandom } from "@triad/testkit";
import { promptHolds } from "../../concierge/score/context-kept.ts";
import { textSays } from "../../concierge/score/slots.ts";
import { userTurnView } from "../../concierge/score/views.ts";
import type { Json, Measurement } from "../harness/experiment.ts";
import { BUDGETS, CHAIN_ARMS, SUMMARY_KEEP, WHOLE } from "./chains.ts";
import type { Said } from "./script.ts";
import { type Corpus, loadCorpus, type Required, type Session, stitch } from "./sessions.ts";
import {
  DEFAULT_VIEWS,
  envelopeView,
  productView,
  split,
  textOf,
  wholeTranscript,
  windowView,
} from "./views.ts";

export const STITCHED_ARMS: readonly string[] = [...CHAIN_ARMS, "text by the turn"];

/**
 * Found and wanted values, summed over a cell's sessions, by arm, budget and transitions since the
 * guest left.
 */
type Sums = Record<string, { found: number; wanted: number; tokens: number; views: number }>;

export function stitchedMeasurements(seed: number, sessions: number): readonly Measurement[] {
  const corpus = loadCorpus();
  const random = new SeededRandom(seed + 500_009);
  const [exact, simulated]: [Sums, Sums] = [{}, {}];
  let [utterances, transitions] = [0, 0];
  for (let i = 0; i < sessions; i++) {
    const session = stitch(corpus.dialogues, random);
    utterances += session.said.length;
    transitions += session.checkpoints.at(-1)?.transitions ?? 0;
    scoreSession(corpus, session, exact);
    for (const budget of BUDGETS) scoreSummary(session, budget, random.fork(), simulated);
  }
  const speakers = corpus.kind === "simulated" ? "simulated" : "replayed";
  const about = { data: corpus.kind, sessions, utterances, transitions };
  return [
    {
      clock: "virtual",
      model: speakers,
      where: "core",
      values: { ...about, sums: exact as unknown as Json },
    },
    {
      clock: "virtual",
      model: "simulated",
      where: "core",
      values: { ...about, sums: simulated as unknown as Json },
    },
  ];
}

export const sumKey = (arm: string, budget: number, since: number | "end"): string =>
  `${arm}|${budget}|${since}`;

function add(sums: Sums, key: string, found: number, wanted: number, tokens: number): void {
  sums[key] ??= { found: 0, wanted: 0, tokens: 0, views: 0 };
  const sum = sums[key];
  sum.found += found;
  sum.wanted += wanted;
  sum.tokens += tokens;
  sum.views++;
}

function scoreSession(corpus: Corpus, session: Session, sums: Sums): void {
  const { required, query, checkpoints } = session;
  const says = sayer(corpus);
  const inText =
    (text: string) =>
    (one: Required): boolean =>
      text.split("\n").some((line) => says(one, line));
  for (const [at, { since, utterances }] of checkpoints.entries()) {
    const said = session.said.slice(0, utterances);
    const score = (
      arm: string,
      budget: number,
      text: string,
      holds: (one: Required) => boolean,
    ): void => {
      const found = required.filter(holds).length;
      const tokens = countTokens(text);
      add(sums, sumKey(arm, budget, since), found, required.length, tokens);
      if (at === checkpoints.length - 1)
        add(sums, sumKey(arm, budget, "end"), found, required.length, tokens);
    };
    const inFacts =
      (facts: string) =>
      ({ name, value }: Required): boolean =>
        promptHolds(facts, name, value);
    const whole = wholeTranscript(said);
    score(WHOLE, 0, whole, inText(whole));
    for (const budget of BUDGETS) {
      const window = windowView(said, budget);
      score("window", budget, window, inText(window));
      const byTurn = userTurnView(
        countTokens,
        budget,
      )({ earlier: said, userText: query, facts: {} });
      score("text by the turn", budget, byTurn, inText(byTurn));
      const envelope = envelopeView(said, budget);
      score("envelope without retrieval", budget, envelope, eitherOf(envelope, inFacts, inText));
      const { facts, transcript } = productView(said, query, split(budget));
      const ours = `${facts}\n${transcript}`;
      score("ours", budget, ours, eitherOf(ours, inFacts, inText));
    }
    for (const [arm, { budget, view }] of Object.entries(DEFAULT_VIEWS)) {
      const shown = textOf(view(said, query));
      score(arm, budget, shown, eitherOf(shown, inFacts, inText));
    }
  }
}

/** Searches the facts in the view's first line by name, and the text after it by value. */
function eitherOf(
  view: string,
  inFacts: (text: string) => (one: Required) => boolean,
  inText: (text: string) => (one: Required) => boolean,
): (one: Required) => boolean {
  const end = view.indexOf("\n");
  const [facts, text] = [inFacts(view.slice(0, end)), inText(view.slice(end + 1))];
  return (one) => facts(one) || text(one);
}

/**
 * Whether a line mentions a value. Caches its results, because the views of a session share lines.
 */
function sayer({ ontology }: Corpus): (one: Required, line: string) => boolean {
  const known = new Map<string, boolean>();
  return ({ slot, value }, line) => {
    const key = `${slot}|${value}|${line}`;
    const found = known.get(key) ?? textSays(ontology, slot, value, line);
    known.set(key, found);
    return found;
  };
}

/**
 * Simulates notes of every guest's wishes that are rewritten at each transition. Old notes are kept
 * and new ones added with the same probability.
 */
function scoreSummary(session: Session, budget: number, random: SeededRandom, sums: Sums): void {
  const notes = new Map<string, string>();
  let done = 0;
  const rewrite = (until: number): void => {
    for (const name of [...notes.keys()]) if (!random.chance(SUMMARY_KEEP)) notes.delete(name);
    note(notes, session.said.slice(done, until), random);
    done = until;
    cut(notes, budget);
  };
  const handoffs = [...session.handoffsAt];
  for (const [at, { since, utterances }] of session.checkpoints.entries()) {
    for (let next = handoffs[0]; next !== undefined && next <= utterances; next = handoffs[0]) {
      handoffs.shift();
      if (next > done) rewrite(next);
    }
    // If the guest comes back before anyone else came, the return itself is the transition.
    if (done < utterances) rewrite(utterances);
    const found = session.required.filter(({ name, value }) => notes.get(name) === value).length;
    const tokens = countTokens(linesOf(notes));
    add(sums, sumKey("rolling summary", budget, since), found, session.required.length, tokens);
    if (at === session.checkpoints.length - 1)
      add(sums, sumKey("rolling summary", budget, "end"), found, session.required.length, tokens);
  }
}

function note(notes: Map<string, string>, news: readonly Said[], random: SeededRandom): void {
  for (const { facts } of news) {
    for (const [name, value] of Object.entries(facts)) {
      if (value === null || !random.chance(SUMMARY_KEEP)) continue;
      notes.delete(name);
      notes.set(name, value);
    }
  }
}

const linesOf = (notes: ReadonlyMap<string, string>): string =>
  [...notes].map(([name, value]) => `${name}=${value}`).join("\n");

function cut(notes: Map<string, string>, tokensMax: number): void {
  let tokens = countTokens(`${linesOf(notes)}\n`);
  for (const [name, value] of notes) {
    if (tokens <= tokensMax) return;
    notes.delete(name);
    tokens -= countTokens(`${name}=${value}\n`);
  }
}
