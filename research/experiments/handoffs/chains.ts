/**
 * Measures how many planted facts each kind of view still shows, by token budget and number of
 * hops. Calls the product's view builder directly, without a cluster.
 */
import { countTokens } from "@triad/agent-worker";
import { SeededRandom } from "@triad/testkit";
import type { Json, Measurement } from "../harness/experiment.ts";
import { readView, scoreReading } from "./reader.ts";
import { type ChainScript, chainScript, factsAfter, questionOf, type Said } from "./script.ts";
import {
  envelopeView,
  productView,
  RollingSummary,
  split,
  textOf,
  wholeTranscript,
  windowView,
} from "./views.ts";

export const BUDGETS = [128, 512, 2048] as const;
/** The probability that the simulated summariser keeps a note at one hop. An assumption. */
export const SUMMARY_KEEP = 0.98;
/** The only arm without a budget. */
export const WHOLE = "whole transcript";
export const CHAIN_ARMS = [
  WHOLE,
  "window",
  "rolling summary",
  "envelope without retrieval",
  "ours",
] as const;
export type ChainArm = (typeof CHAIN_ARMS)[number];

/** One arm at one budget. Each list has one value per checkpoint. */
interface Curve {
  readonly view: number[];
  readonly wrong: number[];
  /** 1 if the view contains the detail that is asked for, which was never recorded as a fact. */
  readonly detail: number[];
  readonly tokens: number[];
}

const rounded = (value: number): number => Math.round(value * 1e4) / 1e4;

export function chainMeasurements(
  seed: number,
  facts: number,
  checkpoints: readonly number[],
): readonly Measurement[] {
  const script = chainScript(seed, facts, Math.max(...checkpoints));
  const exact: Record<string, Record<string, Curve>> = {};
  const measure = (
    arm: ChainArm,
    budget: number,
    said: readonly Said[],
    hop: number,
    text: string,
  ): void => {
    exact[arm] ??= {};
    const byBudget = exact[arm];
    byBudget[String(budget)] ??= { view: [], wrong: [], detail: [], tokens: [] };
    record(byBudget[String(budget)]!, script, said, hop, text);
  };
  for (const hop of checkpoints) {
    const said = [...script.opening, ...script.hops.slice(0, hop)];
    measure(WHOLE, 0, said, hop, wholeTranscript(said));
    for (const budget of BUDGETS) {
      measure("window", budget, said, hop, windowView(said, budget));
      measure("envelope without retrieval", budget, said, hop, envelopeView(said, budget));
      measure(
        "ours",
        budget,
        said,
        hop,
        textOf(productView(said, questionOf(detailAt(script, hop)), split(budget))),
      );
    }
  }
  const summary = Object.fromEntries(
    BUDGETS.map((budget) => [String(budget), summaryCurve(script, seed, budget, checkpoints)]),
  );
  const factJsonTokens = checkpoints.map((hop) => factTokensAt(script, hop));
  return [
    {
      clock: "virtual",
      model: "none",
      where: "core",
      values: { arms: exact as unknown as Json, factJsonTokens },
    },
    {
      clock: "virtual",
      model: "simulated",
      where: "core",
      values: { arms: { "rolling summary": summary } as unknown as Json },
    },
  ];
}

/** The detail that is asked for at a hop. They take turns. */
function detailAt({ details }: ChainScript, hop: number) {
  return details[hop % details.length]!;
}

function record(
  curve: Curve,
  script: ChainScript,
  said: readonly Said[],
  hop: number,
  text: string,
): void {
  const read = readView(text);
  const { right, wrong } = scoreReading(read, factsAfter(said));
  const { thing, place } = detailAt(script, hop);
  curve.view.push(rounded(right));
  curve.wrong.push(rounded(wrong));
  curve.detail.push(read.get(thing) === place ? 1 : 0);
  curve.tokens.push(countTokens(text));
}

function summaryCurve(
  script: ChainScript,
  seed: number,
  budget: number,
  checkpoints: readonly number[],
): Curve {
  const curve: Curve = { view: [], wrong: [], detail: [], tokens: [] };
  // The same random numbers at each budget, until a note is cut.
  const summary = new RollingSummary(new SeededRandom(seed + 1_000_003), SUMMARY_KEEP, budget);
  script.hops.forEach((one, at) => {
    const hop = at + 1;
    summary.rewrite(hop === 1 ? [...script.opening, one] : [one]);
    if (checkpoints.includes(hop))
      record(curve, script, [...script.opening, ...script.hops.slice(0, hop)], hop, summary.text);
  });
  return curve;
}

/**
 * The tokens of all required facts in our view's format. If this exceeds the facts' share of a
 * budget, some must be left out.
 */
function factTokensAt(script: ChainScript, hop: number): number {
  const facts = factsAfter([...script.opening, ...script.hops.slice(0, hop)]);
  return countTokens(
    JSON.stringify(Object.fromEntries([...facts].map(([name, { value }]) => [name, value]))),
  );
}
